// The part of the page about a node: its links, and the replicas of its Raft group.

import { bytes, element, number, request, showTable } from "./page-common.js";

const RATE_SAMPLES = 60;

const rates = [];
let lastCommit = null;

/** Returns the table's rows, sorted by node id: the state of each node's replica, and of this node's link to it. */
function rows(status, group) {
  const commit = group && Math.max(...group.replicas.map((one) => one.commitIndex));
  const nodes = new Map([[status.node, { node: status.node }]]);
  const row = (node) => nodes.get(node) ?? nodes.set(node, { node }).get(node);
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
  return [...nodes.values()].sort((one, other) => one.node.localeCompare(other.node, "en", { numeric: true }));
}

function showNodes(status, group) {
  const column = (name, more) => ({ title: name, value: (row) => row[name], ...more });
  const role = { isText: true, style: (row) => ({ leader: "good", "no response": "bad" })[row.role] };
  const link = { title: `link from ${status.node}`, isText: true, style: (row) => (row.link === "down" ? "bad" : "") };
  const replica = [column("role", role), ...["term", "committed", "applied", "behind"].map((name) => column(name))];
  showTable("nodes", rows(status, group), [
    column("node"),
    ...(group ? replica : []),
    column("link", link),
    column("queued"),
    column("dropped"),
  ]);
}

function showRate(group) {
  const now = { at: performance.now(), index: Math.max(...group.replicas.map((one) => one.commitIndex)) };
  if (lastCommit) {
    rates.push(Math.max(0, (now.index - lastCommit.index) / ((now.at - lastCommit.at) / 1000)));
    rates.splice(0, rates.length - RATE_SAMPLES);
    const top = Math.max(1, ...rates);
    const points = rates.map((rate, i) => `${RATE_SAMPLES - rates.length + i},${19 - (18 * rate) / top}`);
    document.querySelector("polyline").setAttribute("points", points.join(" "));
    document.querySelector("#rate b").textContent = number(rates.at(-1));
    element("rate").hidden = false;
  }
  lastCommit = now;
}

/** Describes the group by the leader of the highest term that any replica reports. */
function summary(group) {
  const latest = group.replicas.reduce((one, other) => (other.term > one.term ? other : one));
  const all = group.replicas.length + group.silent.length;
  const leader = latest.leader ? `${latest.leader} is the leader in term ${number(latest.term)}` : "no leader";
  const state = `${leader}, ${group.replicas.length} of ${all} nodes responding`;
  return { state, isBad: !latest.leader || group.silent.length > 0 };
}

/** Returns what is wrong with a node. Its status has that even while its thread is stuck. */
export function nodeWarnings(status) {
  return status.findings.map(({ code, text }) => `${status.notReady.includes(text) ? "not ready: " : ""}${text} [${code}]`);
}

/** Shows a node, and returns its state in words. */
export async function showNode(status) {
  const group = status.isReplicated ? await request("/", { type: "raft_replicas" }) : null;
  showNodes(status, group);
  if (group) showRate(group);
  element("clients").textContent =
    `Node ${status.node}. Connected clients: ${number(status.clients)}. Refused messages: ${number(status.refusedMessages)}.`;
  return group ? summary(group) : { state: "running", isBad: false };
}
