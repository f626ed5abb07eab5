// The recorded run, as PageData.java writes it, and the questions that the page asks about it.

const isClient = id => /^c\d*(\/|$)/.test(id);

class Run {
  constructor(data) {
    this.data = data;
    const text = position => data.texts[position];
    const stacks = data.stacks.map(stack => stack.map(([place, method, line, first, excerpt]) =>
      ({place, method, line, first, excerpt: excerpt.map(text)})));
    this.messages = data.messages.map(([at, src, dest, type, body, loss, id, inReplyTo, keys]) => ({
      at, id, inReplyTo, keys,
      src: text(src), dest: text(dest), type: text(type), body: text(body), loss: text(loss), deliveries: [],
    }));
    this.steps = data.steps.map((row, index) => {
      const [at, node, kind, label, received, trigger, isPast, isRoutine, until, notable, changes, effects, unsynced]
        = row;
      return {
        number: data.first + index, at, trigger, isPast, isRoutine, notable, unsynced,
        node: text(node), kind: text(kind), label: text(label),
        received: this.messages[received],
        until: until < 0 ? Infinity : until,
        changes: changes.map(([path, before, after]) => ({path: text(path), before: text(before), after: text(after)})),
        effects: effects.map(([type, what, stack, message, madeAt]) => ({
          kind: text(type), text: text(what), stack: stacks[stack], message: this.messages[message], madeAt: stacks[madeAt],
        })),
      };
    });
    this.failure = this.step(data.failure);
    this.noReturn = this.step(data.noReturn);
    this.picks = data.picks
      .map(([number, why]) => Object.assign(this.step(number), {why, isPick: true}))
      .sort((a, b) => a.number - b.number);
    this.faults = this.steps.filter(step => step.kind === 'fault');
    // Built-in services that nobody uses only ever start.
    const active = this.steps.filter(step => step.kind !== 'start' || step.changes.length || step.isPick);
    this.nodes = [...new Set([...active.map(step => step.node), ...this.messages.flatMap(each => [each.src, each.dest])])]
      .filter(id => id && !isClient(id))
      .sort(naturally);
    this.linkSteps();
    this.indexNodes();
    this.giveRepliesTheirKeys();
  }

  step(number) {
    return this.steps[number - this.data.first];
  }

  linkSteps() {
    for (const step of this.steps) {
      step.trigger = this.step(step.trigger);
      step.sent = step.effects.map(effect => effect.message).filter(Boolean);
      step.messages = step.received ? [step.received, ...step.sent] : step.sent;
      step.received?.deliveries.push(step);
      // A heartbeat that has an effect keeps its sender in view, and a key step its receivers.
      if (step.trigger && step.received && (step.isPick || !step.isRoutine)) step.trigger.isRoutine = false;
      if (step.received && step.trigger?.isPick) step.isRoutine = false;
    }
  }

  /** Collects the changes of each field of each node, and the steps between which nodes were down. */
  indexNodes() {
    this.histories = new Map(this.nodes.map(node => [node, new Map()]));
    this.outages = [];
    const down = new Map();
    for (const step of this.steps) {
      const fields = this.histories.get(step.node);
      for (const {path, after} of step.changes) {
        if (!fields.has(path)) fields.set(path, []);
        fields.get(path).push({path, value: after, step});
      }
      if (step.kind === 'crash' && !down.has(step.node)) {
        down.set(step.node, {node: step.node, from: step.number, to: Infinity});
        this.outages.push(down.get(step.node));
      } else if (step.kind !== 'crash' && down.has(step.node)) {
        down.get(step.node).to = step.number;
        down.delete(step.node);
      }
    }
  }

  giveRepliesTheirKeys() {
    const requests = new Map();
    for (const message of this.messages) {
      if (message.id !== '-1') requests.set(`${message.src} ${message.id}`, message);
      if (!message.keys.length) message.keys = requests.get(`${message.dest} ${message.inReplyTo}`)?.keys ?? [];
    }
  }

  /** Returns the last change of a field up to and including the step with the given number. */
  lastChange(node, path, number) {
    const history = this.histories.get(node).get(path);
    return history[firstIndex(history, change => change.step.number > number) - 1];
  }

  /** Returns the fields of a node after a step, each with its value and the step that set it. */
  state(node, step) {
    return [...this.histories.get(node).keys()]
      .map(path => this.lastChange(node, path, step.number))
      .filter(change => change?.value !== undefined && change.value !== '(not shown)')
      .sort((a, b) => naturally(a.path, b.path));
  }

  isDown(node, step) {
    return this.outages.some(outage => outage.node === node && outage.from <= step.number && step.number < outage.to);
  }

  /** Returns the steps that pass the filters. An empty set of nodes or types selects all. */
  filter({scope, showsRoutine, nodes, types, key, search}) {
    const isInScope = step => step.isPick || scope === 'all' || (scope === 'past' && step.isPast);
    const isWanted = step => showsRoutine || types.size || search || step.isPick || !step.isRoutine;
    const hasKey = step => step.messages.some(message => message.keys.includes(key))
      || step.changes.some(change => change.path.includes(`[${key}]`));
    const matches = step => (!nodes.size || nodes.has(step.node))
      && (!types.size || step.messages.some(message => types.has(message.type)))
      && (!key || hasKey(step));
    return this.steps.filter(step => isInScope(step) && isWanted(step)
      && (step.kind === 'fault' || matches(step))
      && (!search || searchText(step).includes(search)));
  }
}

function searchText(step) {
  return step.searchText ??= [
    step.label,
    ...step.messages.map(message => `${message.type} ${message.body}`),
    ...step.changes.map(change => `${change.path} ${change.after ?? ''}`),
    ...step.effects.flatMap(effect => [effect.text, ...[...effect.madeAt, ...effect.stack].map(frame => frame.place)]),
  ].join('\n').toLowerCase();
}

/** Returns the index of the first item that passes a test which all later items pass too, or the length. */
function firstIndex(items, test) {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (test(items[middle])) high = middle;
    else low = middle + 1;
  }
  return low;
}
