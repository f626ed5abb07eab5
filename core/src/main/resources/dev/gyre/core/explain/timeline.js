// The list of steps, with a lane for each node. Only the rows in view exist, so a long run scrolls like a short one.

const ROW_HEIGHT = 28;
const SPARE_ROWS = 6;
const GUTTER = 124;
const CLIENTS = 'clients';

class Timeline {
  constructor(run, onSelect) {
    this.run = run;
    this.onSelect = onSelect;
    this.view = byId('timeline');
    this.view.addEventListener('scroll', () => this.draw());
  }

  /** Shows the given steps and lanes, and scrolls the selected step into view. */
  show(steps, nodes, selected) {
    this.steps = steps;
    this.selected = selected;
    this.layOutLanes([CLIENTS, ...nodes]);
    byId('track').style.height = `${(steps.length + 1) * ROW_HEIGHT}px`;
    const top = this.rowOf(selected.number) * ROW_HEIGHT;
    const room = this.view.clientHeight - byId('lanes').offsetHeight - 2 * ROW_HEIGHT;
    const nearest = Math.min(Math.max(this.view.scrollTop, top - room), top - ROW_HEIGHT);
    const isJump = Math.abs(nearest - this.view.scrollTop) > 2 * ROW_HEIGHT;
    this.view.scrollTop = isJump ? top - room * 0.7 : nearest;
    this.draw();
  }

  layOutLanes(names) {
    const width = Math.max(12, Math.min(56, Math.floor((this.view.clientWidth - GUTTER) * 0.36 / names.length)));
    this.lanes = new Map(names.map((name, index) => [name, (index + 0.5) * width]));
    this.view.style.setProperty('--lane', `${width}px`);
    this.view.style.setProperty('--graph', `${width * names.length}px`);
    byId('lanes').classList.toggle('tight', width < 36);
    setChildren(byId('lanes'), names.map(name => span(name === this.selected.node ? 'current' : '', name)));
  }

  /** Returns the row of a step, or a position between two rows if the step is filtered out. */
  rowOf(number) {
    const row = firstIndex(this.steps, step => step.number >= number);
    return this.steps[row]?.number === number ? row : row - 0.5;
  }

  x(id) {
    return this.lanes.get(isClient(id) ? CLIENTS : id);
  }

  y(number) {
    return (this.rowOf(number) - this.firstRow + 0.5) * ROW_HEIGHT;
  }

  draw() {
    this.firstRow = Math.max(0, Math.floor(this.view.scrollTop / ROW_HEIGHT) - SPARE_ROWS);
    const rows = Math.ceil(this.view.clientHeight / ROW_HEIGHT) + 2 * SPARE_ROWS;
    const visible = this.steps.slice(this.firstRow, this.firstRow + rows);
    const height = (visible.length + 1) * ROW_HEIGHT;
    byId('window').style.top = `${this.firstRow * ROW_HEIGHT}px`;
    byId('graph').style.height = `${height}px`;
    setChildren(byId('rows'), visible.map(step => this.row(step)));
    setChildren(byId('graph'),
      [...this.lanes.values()].map(x => svg('path', {class: 'lane', d: `M${x} 0V${height}`})),
      this.run.outages.map(outage => this.outage(outage, height)),
      visible.map(step => this.arrows(step, visible)),
      visible.map(step => this.marker(step)));
  }

  row(step) {
    const isInFault = this.run.faults.some(fault => fault.number <= step.number && step.at < fault.until);
    const classes = ['row', step.kind, step.isPick && 'pick', isInFault && 'in-fault'].filter(Boolean).join(' ');
    return html('div',
      {class: classes, 'data-step': step.number, 'aria-current': step === this.selected, click: () => this.onSelect(step)},
      span('number', `#${step.number}`),
      span('time', seconds(step.at)),
      span('what', badges(this.run, step), headline(step), ' ', outcome(step)));
  }

  outage({node, from, to}, height) {
    const top = Math.max(0, this.y(from));
    const bottom = Math.min(height, this.y(to));
    return this.lanes.has(node) && top < bottom && svg('path', {class: 'down', d: `M${this.x(node)} ${top}V${bottom}`});
  }

  /** Draws the message that a step received, and those that it sent to a step that is not in view. */
  arrows(step, visible) {
    const y = this.y(step.number);
    const isActive = step === this.selected;
    const incoming = step.received && this.arrow(
      step.received, step.trigger ? this.y(step.trigger.number) : y, y, isActive || step.trigger === this.selected);
    return [incoming, step.sent.map(message => {
      if (isClient(message.dest)) return this.arrow(message, y + 3, y + 10, isActive);
      if (!message.deliveries.length) return this.arrow(message, y, y + ROW_HEIGHT / 2, isActive);
      return message.deliveries
        .filter(to => !visible.includes(to) && (isActive || step.isPick || Number.isInteger(this.rowOf(to.number))))
        .map(to => this.arrow(message, y, this.y(to.number), isActive));
    })];
  }

  arrow(message, y1, y2, isActive) {
    const x1 = this.x(message.src);
    const x2 = this.x(message.dest);
    if (x1 === undefined || x2 === undefined) return null;
    const fate = fateOf(this.run, message);
    const length = Math.max(0, Math.hypot(x2 - x1, y2 - y1) - (fate === 'lost' ? 10 : 6));
    const degrees = Math.atan2(y2 - y1, x2 - x1) * 180 / Math.PI;
    const tip = fate === 'lost' ? 'm-3 -3l6 6m0 -6l-6 6' : 'm-5 -3l5 3l-5 3';
    return svg('g',
      {class: `arrow ${fate} ${isActive ? 'active' : ''}`, transform: `translate(${x1} ${y1}) rotate(${degrees})`},
      svg('path', {class: 'shaft', d: `M0 0H${length}`}),
      svg('path', {d: `M${length} 0${tip}`}));
  }

  marker(step) {
    if (!this.lanes.has(step.node)) return null;
    const writes = step.effects.some(effect => effect.kind === 'write');
    const square = 'M-4 -4h8v8h-8z';
    const triangle = 'M-5 -4h10l-5 9z';
    const shapes = {crash: 'M-5 -5l10 10m0 -10l-10 10', start: triangle, restart: triangle, sync: square};
    const shape = shapes[step.kind] ?? (writes && square);
    const transform = `translate(${this.x(step.node)} ${this.y(step.number)})`;
    return svg('g', {class: `marker ${step.kind} ${step === this.run.failure ? 'failure' : ''}`, transform},
      step === this.selected && svg('circle', {class: 'halo', r: 10}),
      shape ? svg('path', {d: shape}) : svg('circle', {r: 4}));
  }
}

/** Draws the faults and key steps on a time axis. Faults that overlap get rows of their own. */
function drawOverview(run, last, selected, onSelect) {
  const ROWS_MAX = 4;
  const start = run.steps[0].at;
  const end = Math.max(last.at, run.failure.at, start + 1);
  const share = at => 2 + 96 * (Math.min(at, end) - start) / (end - start);
  const rowEnds = [];
  const bars = run.faults.filter(fault => fault.at <= end).map(fault => {
    const left = share(fault.at);
    const width = Math.max(0.5, share(fault.until) - left);
    const free = rowEnds.findIndex(right => right <= left);
    const row = free < 0 ? Math.min(rowEnds.length, ROWS_MAX - 1) : free;
    rowEnds[row] = left + width;
    return svg('svg',
      {class: 'bar', x: `${left}%`, width: `${width}%`, y: 30 + 17 * row, height: 15, click: () => onSelect(fault)},
      svg('rect', {width: '100%', height: 15, rx: 3}, svg('title', {}, fault.label)),
      svg('text', {x: 4, y: 11}, fault.label));
  });
  const cursor = `${share(selected.at)}%`;
  byId('overview').style.height = `${32 + 17 * rowEnds.length}px`;
  setChildren(byId('overview'),
    svg('line', {class: 'lane', x1: '2%', x2: '98%', y1: 20, y2: 20}),
    svg('text', {x: '2.5%', y: 11}, seconds(start)),
    svg('text', {x: '97.5%', y: 11, 'text-anchor': 'end'}, seconds(end)),
    bars,
    svg('line', {class: 'cursor', x1: cursor, x2: cursor, y1: 13, y2: '100%'}),
    run.picks.map(step => svg('circle', {
      class: `marker ${step === run.failure ? 'failure' : step === run.noReturn ? 'no-return' : ''}`,
      cx: `${share(step.at)}%`, cy: 20, r: 3.5, click: () => onSelect(step),
    }, svg('title', {}, `#${step.number} ${step.node} ${step.label}`))));
}
