"use strict";

const REFRESH_MILLIS = 1000;
const RATE_SAMPLES = 60;
const LINK = ["link", "queued", "dropped"];
const REPLICA = ["role", "term", "committed", "applied", "behind"];

const rates = [];
let lastCommit = null;
let lastResponse = Date.now();

const element = (id) => document.getElementById(id);
const number = (value) => value.toLocaleString("en");

function bytes(count) {
  const units = ["B", "KiB", "MiB"];
  let unit = 0;
  for (; count >= 1024 && unit < units.length - 1; unit++) count /= 1024;
  return `${number(Math.round(count * 10) / 10)} ${units[unit]}`;
}

/** The node requires a token, or has rejected the one that was sent. */
class Unauthenticated extends Error {}

/** Fetches JSON from the node. The token is sent in a header, not in a cookie that other pages could exploit. */
async function request(path, message) {
  const token = sessionStorage.getItem("token");
  const headers = token ? { Authorization: `Bearer ${token}` } : {};
  const response = await fetch(path, message ? { method: "POST", headers, body: JSON.stringify(message) } : { headers });
  const body = await response.json();
  if (response.status === 401) throw new Unauthenticated(token ? body.text : "sign in with a token to see this node");
  if (!response.ok) throw new Error(body.text);
  return body;
}

function items(texts) {
  return texts.map((text) => {
    const created = document.createElement("li");
    created.textContent = text;
    return created;
  });
}

/** Returns the table's rows, sorted by node id: the state of each node's replica, and of this node's link to it. */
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
  for (const node of group?.silent ?? []) row(node).role = "no response";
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
  const created = document.createElement(kind);
  created.textContent = text ?? "";
  created.className = ["role", "link"].includes(name) ? "word" : "";
  if (["no response", "down"].includes(text)) created.className += " bad";
  if (kind === "td") created.dataset.name = name;
  return created;
}

function line(...cells) {
  const created = document.createElement("tr");
  created.append(...cells);
  return created;
}

function showTable(status, group) {
  const columns = group ? [...REPLICA, ...LINK] : LINK;
  const titles = { link: `link from ${status.node}` };
  const titled = columns.map((name) => cell("th", titles[name] ?? name, name));
  document.querySelector("thead").replaceChildren(line(cell("th", "node"), ...titled));
  document.querySelector("tbody").replaceChildren(
    ...rows(status, group).map(([node, values]) => {
      const created = line(cell("th", node), ...columns.map((name) => cell("td", values[name], name)));
      created.className = values.role === "leader" ? "leader" : "";
      return created;
    }),
  );
}

function showRate(group) {
  const now = { at: performance.now(), index: Math.max(...group.replicas.map((one) => one.commitIndex)) };
  if (lastCommit) {
    rates.push(Math.max(0, (now.index - lastCommit.index) / ((now.at - lastCommit.at) / 1000)));
    rates.splice(0, rates.length - RATE_SAMPLES);
    const top = Math.max(1, ...rates);
    const points = rates.map((rate, i) => `${RATE_SAMPLES - rates.length + i},${19 - (18 * rate) / top}`);
    document.querySelector("polyline").setAttribute("points", points.join(" "));
    document.querySelector("#rate b").textContent = number(Math.round(rates.at(-1)));
    element("rate").hidden = false;
  }
  lastCommit = now;
}

/** Shows the status of the job and its metrics, as this node knows them. */
async function showJob(node) {
  const job = await request("/", { type: "job_status" });
  const [text, sources, figures, notices, graph] = element("job").children;
  const leader = job.leader ? `leader ${job.leader}` : "no leader";
  const snapshot = job.snapshot == null ? "no snapshot yet" : `snapshot ${number(job.snapshot)}`;
  const at = job.workers.length ? ` on ${job.workers.join(" ")}` : "";
  text.textContent = `job ${job.phase}${at}: ${leader}, ${snapshot}, ${number(job.records)} records read at ${node}`;
  sources.textContent = (job.sources ?? []).map(describeSource).join("; ");
  notices.replaceChildren(...items(job.notices ?? []));
  const { metrics, svg } = await request("/", { type: "job_metrics", withGraph: true });
  figures.textContent = describeMetrics(metrics);
  graph.src = `data:image/svg+xml,${encodeURIComponent(svg)}`; // as an image, it can run no script
  element("job").hidden = false;
}

/** Describes the workers, the last snapshot, the recoveries and the autoscaler's advice, one per line. */
function describeMetrics({ workers, snapshots, recoveries, recommendation }) {
  const busy = workers.map((worker) => `${worker.node} ${Math.round(100 * worker.busy)}%`).join(", ");
  const age = number(Math.round(snapshots.ageMillis / 1000));
  return [
    busy && `busy: ${busy}`,
    snapshots.lastDurationMillis != null &&
      `last snapshot: ${age} s ago, ${bytes(snapshots.lastBytes)} in ${number(snapshots.lastDurationMillis)} ms`,
    `recoveries: ${number(recoveries)}`,
    recommendation && `recommended workers: ${recommendation.workers}, because ${recommendation.reason}`,
  ]
    .filter(Boolean)
    .join("\n");
}

/** Describes the throughput and the lag of a source at all workers. */
function describeSource(source) {
  const lag = [[source.lagRecords, 1, "records"], [source.lagBytes, 1, "bytes"], [source.lagMillis, 1000, "s"]]
    .filter(([value]) => value != null)
    .map(([value, divisor, unit]) => `${number(Math.round(value / divisor))} ${unit}`);
  const rate = number(Math.round(source.recordsPerSecond));
  return `source ${source.source}: ${rate} records per second, lag ${lag.join(", ") || "unknown"}`;
}

/** Describes the group by the leader of the highest term that any replica reports. */
function summary(group) {
  const latest = group.replicas.reduce((one, other) => (other.term > one.term ? other : one));
  const all = group.replicas.length + group.silent.length;
  const leader = latest.leader ? `${latest.leader} is the leader in term ${number(latest.term)}` : "no leader";
  const text = `${leader}, ${group.replicas.length} of ${all} nodes responding`;
  return { text, isBad: !latest.leader || group.silent.length > 0 };
}

function showState(text, isBad) {
  const state = element("state");
  if (state.textContent !== text) state.textContent = text; // a screen reader announces every change
  state.className = isBad ? "bad" : "";
}

async function refresh() {
  try {
    const status = await request("status");
    const group = status.isReplicated ? await request("/", { type: "raft_replicas" }) : null;
    element("login").hidden = true;
    const notReady = status.notReady.map((reason) => `not ready: ${reason}`);
    const problems = status.problems.filter((problem) => !status.notReady.includes(problem));
    element("warnings").replaceChildren(...items([...notReady, ...problems, ...status.warnings]));
    document.title = `${status.node} – Gyre`;
    element("node").textContent = status.node;
    showTable(status, group);
    if (group) showRate(group);
    if (status.hasJob) await showJob(status.node);
    const { text, isBad } = group ? summary(group) : { text: "running", isBad: false };
    showState(text, isBad);
    element("clients").textContent =
      `Connected clients: ${number(status.clients)}. Refused messages: ${number(status.refusedMessages)}.`;
    document.body.className = "";
    lastResponse = Date.now();
  } catch (failure) {
    document.body.className = "old";
    const seconds = Math.round((Date.now() - lastResponse) / 1000);
    const isLocked = failure instanceof Unauthenticated;
    if (isLocked) element("login").hidden = false;
    showState(isLocked ? failure.message : `no response for ${seconds} s: ${failure.message}`, true);
  }
  element("logout").hidden = !sessionStorage.getItem("token");
  setTimeout(refresh, REFRESH_MILLIS);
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

refresh();
