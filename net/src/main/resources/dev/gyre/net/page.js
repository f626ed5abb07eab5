"use strict";

const PAUSE_MILLIS = 1000;
const LOOKS_SHOWN = 60;
const LINK = ["link", "queued", "dropped"];
const REPLICA = ["role", "term", "committed", "applied", "behind"];

const rates = [];
let lastCommit = null;
let lastAnswer = Date.now();

const element = (id) => document.getElementById(id);
const number = (value) => value.toLocaleString("en");

function bytes(count) {
  const units = ["B", "KiB", "MiB"];
  let unit = 0;
  for (; count >= 1024 && unit < units.length - 1; unit++) count /= 1024;
  return `${number(Math.round(count * 10) / 10)} ${units[unit]}`;
}

/** The node wants a token, or another one. */
class Unauthenticated extends Error {}

/** The token lasts as long as the tab. It is sent in a header, never in a cookie that other pages could make use of. */
async function ask(path, message) {
  const token = sessionStorage.getItem("token");
  const headers = token ? { Authorization: `Bearer ${token}` } : {};
  const answer = await fetch(path, message ? { method: "POST", headers, body: JSON.stringify(message) } : { headers });
  const body = await answer.json();
  if (answer.status === 401) throw new Unauthenticated(token ? body.text : "sign in with a token to see this node");
  if (!answer.ok) throw new Error(body.text);
  return body;
}

function items(texts) {
  return texts.map((text) => {
    const made = document.createElement("li");
    made.textContent = text;
    return made;
  });
}

/** What there is to show of each node, by its id: of its replica, and of the connection that the asked node has to it. */
function rows(status, group) {
  const commit = group && Math.max(...group.replicas.map((one) => one.commitIndex));
  const nodes = new Map([[status.node, {}]]);
  const row = (node) => nodes.get(node) ?? nodes.set(node, {}).get(node);
  for (const one of group?.replicas ?? []) {
    Object.assign(row(one.node), {
      role: one.role.replace("_", "-"),
      term: number(one.term),
      committed: number(one.commitIndex),
      applied: number(one.appliedIndex),
      behind: number(commit - one.appliedIndex),
    });
  }
  for (const node of group?.silent ?? []) row(node).role = "no answer";
  for (const peer of status.peers) {
    Object.assign(row(peer.node), {
      link: peer.isConnected ? "up" : "down",
      queued: bytes(peer.waitingBytes),
      dropped: number(peer.droppedMessages),
    });
  }
  return [...nodes].sort(([one], [other]) => one.localeCompare(other, "en", { numeric: true }));
}

function cell(kind, text, name) {
  const made = document.createElement(kind);
  made.textContent = text ?? "";
  made.className = ["role", "link"].includes(name) ? "word" : "";
  if (["no answer", "down"].includes(text)) made.className += " bad";
  if (kind === "td") made.dataset.name = name;
  return made;
}

function line(...cells) {
  const made = document.createElement("tr");
  made.append(...cells);
  return made;
}

function showTable(status, group) {
  const columns = group ? [...REPLICA, ...LINK] : LINK;
  const titles = { link: `link from ${status.node}` };
  const titled = columns.map((name) => cell("th", titles[name] ?? name, name));
  document.querySelector("thead").replaceChildren(line(cell("th", "node"), ...titled));
  document.querySelector("tbody").replaceChildren(
    ...rows(status, group).map(([node, values]) => {
      const made = line(cell("th", node), ...columns.map((name) => cell("td", values[name], name)));
      made.className = values.role === "leader" ? "leader" : "";
      return made;
    }),
  );
}

function showRate(group) {
  const now = { at: performance.now(), index: Math.max(...group.replicas.map((one) => one.commitIndex)) };
  if (lastCommit) {
    rates.push(Math.max(0, (now.index - lastCommit.index) / ((now.at - lastCommit.at) / 1000)));
    rates.splice(0, rates.length - LOOKS_SHOWN);
    const top = Math.max(1, ...rates);
    const points = rates.map((rate, i) => `${LOOKS_SHOWN - rates.length + i},${19 - (18 * rate) / top}`);
    document.querySelector("polyline").setAttribute("points", points.join(" "));
    document.querySelector("#rate b").textContent = number(Math.round(rates.at(-1)));
    element("rate").hidden = false;
  }
  lastCommit = now;
}

/** How the job of the nodes stands, as far as the asked one knows. Its graph does not change. */
async function showJob(node) {
  const job = await ask("/", { type: "job_status" });
  const [text, notices, graph] = element("job").children;
  const decides = job.leader ? `${job.leader} decides` : "nobody decides";
  const snapshot = job.snapshot == null ? "no snapshot yet" : `snapshot ${number(job.snapshot)}`;
  const at = job.workers.length ? ` on ${job.workers.join(" ")}` : "";
  text.textContent = `job ${job.phase}${at}: ${decides}, ${snapshot}, ${number(job.records)} records read at ${node}`;
  notices.replaceChildren(...items(job.notices ?? []));
  if (!graph.src) {
    const { svg } = await ask("/", { type: "job_graph" });
    graph.src = `data:image/svg+xml,${encodeURIComponent(svg)}`;
  }
  element("job").hidden = false;
}

/** Who leads, by the latest term that anybody knows. */
function summary(group) {
  const latest = group.replicas.reduce((one, other) => (other.term > one.term ? other : one));
  const all = group.replicas.length + group.silent.length;
  const leader = latest.leader ? `${latest.leader} leads term ${number(latest.term)}` : "nobody leads";
  return { text: `${leader}, ${group.replicas.length} of ${all} nodes answer`, isBad: !latest.leader || group.silent.length > 0 };
}

function tell(text, isBad) {
  const state = element("state");
  if (state.textContent !== text) state.textContent = text; // what is read aloud is read once
  state.className = isBad ? "bad" : "";
}

async function look() {
  try {
    const status = await ask("status");
    const group = status.isReplicated ? await ask("/", { type: "raft_replicas" }) : null;
    element("login").hidden = true;
    element("warnings").replaceChildren(...items([...status.notReady.map((reason) => `not ready: ${reason}`), ...status.warnings]));
    document.title = `${status.node} – Gyre`;
    element("node").textContent = status.node;
    showTable(status, group);
    if (group) showRate(group);
    if (status.hasJob) await showJob(status.node);
    const { text, isBad } = group ? summary(group) : { text: "is up", isBad: false };
    tell(text, isBad);
    element("clients").textContent = `${number(status.clients)} clients of ${status.node}, ${number(status.refusedMessages)} messages refused`;
    document.body.className = "";
    lastAnswer = Date.now();
  } catch (failure) {
    document.body.className = "old";
    const seconds = Math.round((Date.now() - lastAnswer) / 1000);
    const isLocked = failure instanceof Unauthenticated;
    if (isLocked) element("login").hidden = false;
    tell(isLocked ? failure.message : `no answer for ${seconds} s: ${failure.message}`, true);
  }
  element("logout").hidden = !sessionStorage.getItem("token");
  setTimeout(look, PAUSE_MILLIS);
}

element("login").addEventListener("submit", (event) => {
  event.preventDefault();
  sessionStorage.setItem("token", element("token").value.trim());
  location.reload();
});

element("logout").addEventListener("click", () => {
  sessionStorage.removeItem("token");
  location.reload();
});

look();
