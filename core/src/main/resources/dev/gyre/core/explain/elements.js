// Builds elements. Texts of the run only ever become text nodes and attribute values, never markup.

const byId = id => document.getElementById(id);

function fill(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === 'function') element.addEventListener(name, value);
    else element.setAttribute(name, value);
  }
  setChildren(element, children);
  return element;
}

/** Replaces the children of an element. Arrays are flattened, and absent children are skipped. */
function setChildren(element, ...children) {
  element.replaceChildren(...children.flat(Infinity).filter(Boolean));
}

const html = (tag, attributes, ...children) => fill(document.createElement(tag), attributes, children);
const svg = (tag, attributes, ...children) =>
  fill(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);
const span = (classes, ...children) => html('span', {class: classes}, children);

const seconds = micros => `${(micros / 1e6).toFixed(3)} s`;
const duration = micros => (micros < 1e6 ? `${+(micros / 1e3).toFixed(1)} ms` : seconds(micros));
const naturally = new Intl.Collator('en', {numeric: true}).compare;
