"use strict";
// What pages gain where scripts run: ages beside times, buttons that copy, and facts that follow the chain.
// Everything can be read without it.

// The pause between two loads of a live page, the age at which its facts are withdrawn, and the time limit of a load.
const POLL_MS = 1000;
const STALE_MS = 5000;
const LOAD_MS = 15000;

let skew = Date.now() - Number(document.documentElement.dataset.now);

function age(ms) {
  const seconds = Math.round(Math.abs(ms) / 1000);
  const [size, unit] = [[86400, "days"], [3600, "h"], [60, "min"]].find(([size]) => seconds >= 2 * size) ?? [1, "s"];
  const span = `${Math.round(seconds / size)} ${unit}`;
  // A block can be dated a little ahead of this node's clock.
  return ms > 0 ? `${span} ago` : seconds > 2 ? `in ${span}` : "0 s ago";
}

function renewAges(root) {
  for (const time of root.querySelectorAll("main time")) {
    let shown = time.nextElementSibling;
    if (!shown?.classList.contains("age")) {
      shown = document.createElement("span");
      shown.className = "age";
      time.after(" ", shown);
    }
    const text = age(Date.now() - skew - Date.parse(time.dateTime));
    if (shown.textContent !== text) shown.textContent = text;
  }
}

async function copy(text) {
  if (navigator.clipboard) return navigator.clipboard.writeText(text);
  // Without TLS browsers have no clipboard for pages, only the old way.
  const field = document.createElement("textarea");
  field.value = text;
  document.body.append(field);
  field.select();
  document.execCommand("copy");
  field.remove();
}

function addCopyButtons(root) {
  for (const hash of root.querySelectorAll("code.hash")) {
    const button = document.createElement("button");
    button.type = "button";
    button.className = "copy";
    button.value = hash.title || hash.textContent;
    button.setAttribute("aria-label", `Copy ${button.value.slice(0, 13)}`);
    button.title = "Copy to clipboard";
    (hash.closest("a") ?? hash).after(button);
  }
}

// A row is recognised by its first cell, so that it keeps its element while newer rows push it down.
const isRow = (node) => node.matches?.("tr, .transactions tbody");
const identity = (node) => `${node.nodeName} ${isRow(node) ? node.querySelector("td")?.firstChild?.textContent : node.id}`;

// Removes a node and returns the next one. A row with the focus or a selection stays, and is marked as gone.
function retire(node) {
  const next = node.nextSibling;
  const { anchorNode, isCollapsed } = getSelection();
  const isInUse = node.contains(document.activeElement) || (!isCollapsed && node.contains(anchorNode));
  if (isRow(node) && isInUse) node.classList.add("gone");
  else node.remove();
  return next;
}

// Makes `old` look like `fresh`. It touches only what differs, which keeps the focus and the selection.
function morph(old, fresh) {
  if (old.nodeType !== Node.ELEMENT_NODE) {
    if (old.data !== fresh.data) old.data = fresh.data;
    return;
  }
  for (const name of new Set([...old.getAttributeNames(), ...fresh.getAttributeNames()])) {
    const value = fresh.getAttribute(name);
    if (name === "open" || value === old.getAttribute(name)) continue;
    if (value === null) old.removeAttribute(name);
    else old.setAttribute(name, value);
  }
  let next = old.firstChild;
  for (const child of [...fresh.childNodes]) {
    let match = next;
    while (match && identity(match) !== identity(child)) match = match.nextSibling;
    if (!match) {
      old.insertBefore(child, next);
      continue;
    }
    while (next !== match) next = retire(next);
    morph(match, child);
    next = match.nextSibling;
  }
  while (next) next = retire(next);
}

// Loads this page again. If the session has ended, or the page is no longer a live one, the browser shows what replaces it.
async function loadAgain() {
  const response = await fetch(location.href, { cache: "no-store", signal: AbortSignal.timeout(LOAD_MS) });
  const page = new DOMParser().parseFromString(await response.text(), "text/html");
  if (page.querySelector("[data-live]")) return page;
  const isFinal = page.documentElement.dataset.now && [200, 404].includes(response.status);
  if (isFinal || response.redirected || [401, 403].includes(response.status)) location.reload();
  return null;
}

// Keeps a live page up to date, and hides its facts while they are too old to be trusted.
function follow(live) {
  const notice = Object.assign(document.createElement("p"), { id: "freshness", role: "status" });
  const pause = Object.assign(document.createElement("button"), { type: "button", className: "pause", textContent: "Pause" });
  live.before(pause, notice);
  const clock = (ms) => `${new Date(ms - skew).toISOString().slice(11, 19)} UTC`;
  // The start of the last load that succeeded. A response that was long under way is as old as its request.
  let confirmed = Date.now();
  let pausedAt = null;
  let isLoading = false;

  function showFreshness() {
    const isStale = Date.now() - confirmed > STALE_MS;
    let text = pausedAt ? `⚠ Paused at ${clock(pausedAt)}. Only the next line is current.` : "";
    if (isStale) text = `✗ The state of this node has not been confirmed since ${clock(confirmed)}, so it is hidden. Reconnecting…`;
    live.parentNode.classList.toggle("stale", isStale);
    notice.className = text && `badge ${isStale ? "bad" : "warn"}`;
    if (notice.textContent !== text) notice.textContent = text;
  }

  async function poll() {
    showFreshness();
    if (isLoading || document.hidden) return;
    isLoading = true;
    const started = Date.now();
    const page = await loadAgain().catch(() => null);
    isLoading = false;
    if (!page) return;
    skew = started - Number(page.documentElement.dataset.now);
    renewAges(page);
    addCopyButtons(page);
    // A click needs the same element under the pointer from its beginning to its end.
    const part = pausedAt || live.matches(":active") ? "#health" : "[data-live]";
    morph(document.querySelector(part), page.querySelector(part));
    confirmed = started;
    showFreshness();
  }

  pause.addEventListener("click", () => {
    pausedAt = pausedAt ? null : confirmed;
    pause.textContent = pausedAt ? "Resume" : "Pause";
    poll();
  });
  document.addEventListener("visibilitychange", poll);
  setInterval(poll, POLL_MS);
}

document.addEventListener("click", async ({ target }) => {
  if (!target.matches(".copy")) return;
  await copy(target.value);
  target.classList.add("done");
  setTimeout(() => target.classList.remove("done"), 1000);
});
for (const button of document.querySelectorAll("[data-print]")) {
  button.hidden = false;
  button.addEventListener("click", () => print());
}
// A form that the back button restores would only lead to its earlier payment.
addEventListener("pageshow", ({ persisted }) => persisted && document.querySelector("input[name=form]") && location.reload());
addCopyButtons(document);
renewAges(document);
setInterval(renewAges, 1000, document);
const live = document.querySelector("[data-live]");
if (live) follow(live);
