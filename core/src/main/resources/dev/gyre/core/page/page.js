// The live page of a node or of a local job. It refreshes itself every second.

import { create, element, request, update } from "./page-common.js";
import { showJob } from "./page-job.js";
import { nodeWarnings, showNode } from "./page-node.js";

const REFRESH_MILLIS = 1000;

let lastResponse = Date.now();

function showTitle(title) {
  document.title = `${title} – Gyre`;
  element("title").textContent = title;
}

function showState({ state, isBad }) {
  if (element("state").textContent !== state) element("state").textContent = state; // a screen reader announces every change
  element("state").className = isBad ? "bad" : "";
}

function showWarnings(texts) {
  update(element("warnings"), texts.map((text) => create("li", "", text)));
}

async function refresh() {
  let warnings = [];
  try {
    const status = await request("status");
    element("login").hidden = true;
    const isNode = "node" in status;
    if (isNode) warnings = nodeWarnings(status);
    if (warnings.length > 0 && element("job").hidden) showWarnings(warnings); // a node that is stuck answers nothing else
    const node = isNode ? await showNode(status) : null;
    const job = !isNode || status.hasJob ? await showJob() : null;

    showTitle(job?.title ?? status.node);
    showState(job && !node?.isBad ? job : node);
    showWarnings([...(job?.notices ?? []).filter((notice) => !warnings.some((one) => one.endsWith(notice))), ...warnings]);
    document.body.className = "";
    lastResponse = Date.now();
  } catch (failure) {
    document.body.className = "old";
    if (warnings.length > 0) showWarnings(warnings);
    const isLocked = failure.status === 401;
    if (isLocked) element("login").hidden = false;
    const seconds = Math.round((Date.now() - lastResponse) / 1000);
    const refusal = sessionStorage.getItem("token") ? failure.message : "sign in with a token to see this page";
    showState({ state: isLocked ? refusal : `no response for ${seconds} s: ${failure.message}`, isBad: true });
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
