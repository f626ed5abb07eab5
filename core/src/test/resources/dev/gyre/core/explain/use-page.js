// Uses the page of ScriptedRun.staleRead through its controls, and replaces it with a list of what was seen.
addEventListener('load', () => {
  const seen = [];
  const see = (what, value) => seen.push(`${what}: ${value}`);
  const one = selector => document.querySelector(selector);
  const all = selector => [...document.querySelectorAll(selector)];
  const press = (...keys) =>
    keys.forEach(key => document.body.dispatchEvent(new KeyboardEvent('keydown', {key, bubbles: true})));
  const choose = (selector, value) => {
    one(selector).value = value;
    one(selector).dispatchEvent(new Event('input', {bubbles: true}));
  };
  const labels = () => all('.row:not(.fault) .label').map(label => label.textContent).join(' ');
  const current = () => {
    const row = one('.row[aria-current=true]');
    const {left, top} = row.getBoundingClientRect();
    return row.contains(document.elementFromPoint(left + 10, top + 10)) ? row.dataset.step : 'out of view';
  };
  try {
    see('opens at', current());
    see('command', one('#commands code').textContent);
    see('source', one('.line.current').lastChild.textContent.trim());
    see('heartbeats are hidden', /^\d\d? of/.test(one('#count').value));
    all('#state .link').find(field => field.textContent === 'values[7]').click();
    see('last change of the field', current());
    press('ArrowLeft');
    see('its cause', current());
    see('markup is text', !one('img')
      && ['#title', '#verdict', '#changes', '.effect.log'].every(part => one(part).textContent.includes('<img src=x>$1')));
    press('b');
    see('back', current());
    choose('#scope', 'all');
    one('#routine').click();
    press('f', 'ArrowUp');
    see('backwards', current());
    press('ArrowDown', 'ArrowDown');
    see('forwards', current());
    press('End');
    see('end', current());
    see('few rows exist', all('.row').length < 60);
    one('#types [value=update]').click();
    see('by type', labels());
    choose('#key', '7');
    see('and by key', labels());
    one('#nodes [value=n1]').click();
    see('and by node', labels());
    see('fits the window', document.documentElement.scrollWidth <= innerWidth);
  } catch (error) {
    see('error', error.stack);
  }
  document.documentElement.textContent = `\n${seen.join('\n')}\n`;
});
