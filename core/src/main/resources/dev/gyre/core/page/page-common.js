// Requests, formats and tables. Whatever a server has sent is inserted as text, and never as markup.

export const element = (id) => document.getElementById(id);
export const number = (value) => Math.round(value).toLocaleString("en");
export const percent = (share) => `${number(100 * share)}%`;

export function bytes(count) {
  const units = ["B", "KiB", "MiB", "GiB"];
  let unit = 0;
  for (; count >= 1024 && unit < units.length - 1; unit++) count /= 1024;
  return `${(Math.round(count * 10) / 10).toLocaleString("en")} ${units[unit]}`;
}

export function duration(millis) {
  const units = [[86_400_000, "days"], [3_600_000, "h"], [60_000, "min"], [1000, "s"]];
  const [size, name] = units.find(([one]) => millis >= 2 * one) ?? [1, "ms"];
  return `${number(millis / size)} ${name}`;
}

/** A response other than 200. */
export class HttpError extends Error {
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

/** Fetches from the server. The token is sent in a header, not in a cookie that other pages could exploit. */
export async function request(path, message) {
  const token = sessionStorage.getItem("token");
  const headers = token ? { Authorization: `Bearer ${token}` } : {};
  const response = await fetch(path, message ? { method: "POST", headers, body: JSON.stringify(message) } : { headers });
  const body = await (response.headers.get("Content-Type") === "application/json" ? response.json() : response.text());
  if (!response.ok) throw new HttpError(response.status, body.text ?? body.reason ?? `HTTP ${response.status}`);
  return body;
}

/** Creates an element with texts and other elements in it. */
export function create(kind, className, ...content) {
  const created = document.createElement(kind);
  created.className = className;
  created.append(...content);
  return created;
}

/** Replaces the content of an element only if it differs, so that a selection of text survives a refresh. */
export function update(parent, children) {
  const isSame = parent.children.length === children.length && children.every((one, i) => one.isEqualNode(parent.children[i]));
  if (!isSame) parent.replaceChildren(...children);
}

/**
 * Fills the table of a section, and hides a section that has no rows. Each column has a `title` and a `value` for a row. It
 * may be marked as `isText`, and may have a `style` for a row. The first column names the rows.
 */
export function showTable(id, rows, columns) {
  const alignment = (column) => (column.isText ? "word" : "");
  const cell = (row, column, index) => {
    const created = create(index ? "td" : "th", `${alignment(column)} ${column.style?.(row) ?? ""}`, column.value(row) ?? "");
    created.dataset.name = column.title;
    return created;
  };
  element(id).hidden = rows.length === 0;
  update(element(id).querySelector("table"), [
    create("thead", "", create("tr", "", ...columns.map((column) => create("th", alignment(column), column.title)))),
    create("tbody", "", ...rows.map((row) => create("tr", "", ...columns.map((column, i) => cell(row, column, i))))),
  ]);
}
