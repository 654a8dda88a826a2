"use strict";
// The page that verifies: reads the two files, or takes the proof that the address names, and says what follows.
(() => {
  const { verifier: module, chain: nodeChain } = document.currentScript.dataset;
  const { visible } = quorateText;
  const { at, element, show, showFork, showProven } = quorateViews(() => savedName);
  const FROM_NODE = "Proof from this node";
  const PINNED = "quorate-genesis";
  // The time for which a download may bring nothing.
  const SILENCE_MS = 20000;
  // The most assets whose proofs are downloaded for one file.
  const ASSETS_MAX = 20;
  let genesis = null;
  let chain = null;
  // The proof at hand, and the name of its file.
  let saved = null;
  let savedName = "";
  // The proof files of assets, and the assets that the node has been asked for.
  const assets = [];
  const askedAssets = new Set();
  let layout = "";
  // What the browser does not keep lasts as long as the page.
  const unkept = new Map();

  // Verifies by all that is known of the chain, and keeps what that teaches.
  function verify() {
    const name = `quorate-known-${chain}`;
    const variable = at("variable").value.trim();
    const found = quorateVerifier.verify(saved ?? "", genesis, { pin: at("epoch").value.trim(), known: recall(name), layout, variable, assets });
    at("units").hidden = !found.unknown_assets?.length;
    at("solidity").hidden = found.method !== "contract_storage";
    if (found.known) remember(name, found.known);
    const kept = unkept.has(name) ? "This browser will not remember it, so write it down and enter it next time." : "This browser has saved it for your next visit.";
    const known = recall(name) ? `The latest verified checkpoint is ${found.trusted}. ${kept}` : "No validator set change has been verified yet.";
    at("known").textContent = found.trusted ? known : found.reason;
    at("forget").hidden = !recall(name);
    return found;
  }

  // Recognises the files that are easily mistaken for a proof.
  function mistake(text) {
    const advice = "Download a statement as “JSON with proofs”, or save it with “quorate statement --proof FILE”.";
    if (!text.trimStart().startsWith("{")) return `this is no proof file, which would be JSON. ${advice}`;
    try {
      const json = JSON.parse(text);
      const body = json.result ?? json;
      if (Array.isArray(body.movements) && body.evidence === undefined) return `this statement has no proofs. ${advice}`;
      return json.parameters && json.accounts ? "this is a genesis document. Select it in the first field." : null;
    } catch {
      return null;
    }
  }

  const isOtherChain = () => module && chain !== null && chain !== nodeChain;
  const OTHER_CHAIN = "The browser remembers the genesis document of another chain than the one that this node runs. If the network was created anew, as by “quorate devnet --fresh”, select its genesis document.";

  function check() {
    const found = genesis === null ? null : verify();
    if (saved === null) return;
    showVerdict(found);
    // A verdict that asks for something leaves the form in view.
    at("verdict").scrollIntoView({ block: found?.valid ? "start" : "nearest" });
    if (module) downloadAssets(found?.unknown_assets ?? []);
  }

  // An amount stays in smallest units if its asset's proof cannot be had.
  async function downloadAssets(unknown) {
    const wanted = unknown.filter((id) => !askedAssets.has(id)).slice(0, ASSETS_MAX - askedAssets.size);
    const before = assets.length;
    const fetchOne = async (id) => {
      askedAssets.add(id);
      assets.push(await (await download(`/explorer/proofs/asset?id=${id}`)).text());
    };
    await Promise.allSettled(wanted.map(fetchOne));
    if (assets.length > before) check();
  }

  function showVerdict(found) {
    if (found === null) return show("warn", "select a genesis document that you trust.");
    if (found.forked) return showFork(found);
    const mistaken = !found.valid && mistake(saved);
    if (mistaken) return show("bad", mistaken, null, "✗ Not verified");
    const mayBeOtherChain = !found.valid && isOtherChain() && (savedName === FROM_NODE || found.unsigned);
    if (mayBeOtherChain) return show("bad", `this is no valid proof for the trusted chain. ${OTHER_CHAIN}`, found.reason, "✗ Not verified");
    if (!found.valid) return show("bad", found.reason);
    showProven(found);
  }

  // All pages that are opened from a disk share one memory: there any of them could plant a document. So they use none.
  function recall(name) {
    if (unkept.has(name) || !module) return unkept.get(name);
    try {
      return localStorage.getItem(name);
    } catch {
      return null;
    }
  }

  // `null` forgets.
  function remember(name, text) {
    unkept.set(name, text);
    if (!module) return;
    try {
      if (text === null) localStorage.removeItem(name);
      else localStorage.setItem(name, text);
      unkept.delete(name);
    } catch {
      // The storage is forbidden or full; the page says so.
    }
  }

  function pin(text) {
    const { chain_id: chosen, reason } = quorateVerifier.verify("", text);
    // An epoch that was typed before any document is meant for this one.
    const typed = chain ? "" : at("epoch").value.trim();
    chain = chosen;
    // Whoever has chosen another document no longer trusts the one before.
    genesis = chain ? text : null;
    remember(PINNED, genesis);
    if (chain && typed) remember(`quorate-epoch-${chain}`, typed);
    at("epoch").value = typed || (recall(`quorate-epoch-${chain}`) ?? "");
    at("pinned").textContent = chain ? `Trusted chain id: ${chain}. Check that it matches the chain id that your organisation was given.` : `${text.includes('"quorate_proof"') ? "That is a proof file." : reason} No genesis document is selected.`;
    if (isOtherChain()) at("pinned").append(element("strong", "line warn", `⚠ ${OTHER_CHAIN}`));
    at("known").textContent = "";
    at("forget").hidden = true;
    check();
  }

  // Windows saves text in two ways that begin with a mark; everything else is UTF-8.
  async function read(file) {
    const bytes = new Uint8Array(await file.arrayBuffer());
    const [first, second] = bytes;
    const form = first === 0xff && second === 0xfe ? "utf-16le" : first === 0xfe && second === 0xff ? "utf-16be" : "utf-8";
    return new TextDecoder(form).decode(bytes);
  }

  // Returns a file of this node as a blob. It fails if the download is cut, or stalls.
  async function download(url) {
    const stalled = new AbortController();
    let timer;
    const wait = () => {
      clearTimeout(timer);
      timer = setTimeout(() => stalled.abort(), SILENCE_MS);
    };
    try {
      wait();
      const response = await fetch(url, { signal: stalled.signal });
      if (!response.ok) throw new Error(`the node responded with status ${response.status}`, { cause: response.status });
      const watched = new TransformStream({ transform: (chunk, next) => (wait(), next.enqueue(chunk)) });
      return await new Response(response.body.pipeThrough(watched)).blob();
    } catch (error) {
      throw error.cause ? error : new Error("the connection to the node was lost");
    } finally {
      clearTimeout(timer);
    }
  }

  const loaded = (async () => {
    const bytes = module ? await (await download(module)).arrayBuffer() : Uint8Array.from(atob(quorateModule), (c) => c.charCodeAt(0));
    await quorateVerifier.load(bytes);
  })();

  // The last input of each kind. An earlier one that takes longer to arrive must not replace it.
  const latest = {};
  // The verdict on a proof that could not be loaded, which other inputs must not erase.
  let proofError = [];

  // Reads an input of the verification and passes it to `use`. Until then no earlier verdict is shown, and a failure is.
  async function take(kind, source, use) {
    const turn = (latest[kind] = Symbol());
    let missing = "the verifier";
    show("warn", "loading…");
    try {
      await loaded;
      missing = kind;
      const text = await read(await source());
      if (latest[kind] !== turn) return;
      if (saved === null && !savedName) at("verdict").replaceChildren(...proofError);
      use(text);
    } catch (error) {
      if (latest[kind] !== turn) return;
      show("bad", `cannot load ${missing}, because ${error.message.replace(/\.$/, "")}. Reload the page, and try again.`, null, "✗ Not verified");
      at("verdict").scrollIntoView({ block: "nearest" });
      if (kind !== "the proof") return;
      savedName = "";
      proofError = [...at("verdict").children];
    }
  }

  function takeProof(name, source) {
    saved = null;
    savedName = name;
    proofError = [];
    askedAssets.clear();
    return take("the proof", source, (text) => {
      saved = text;
      check();
    });
  }

  // A browser reports no change if the same file is chosen again, so the field forgets each file at once.
  function onFile(id, action) {
    at(id).addEventListener("change", ({ target }) => {
      const [file] = target.files;
      target.value = "";
      if (file) action(file);
    });
  }

  function takeGenesis(source) {
    // If the new document cannot be read, nothing may be verified with the old one.
    genesis = null;
    at("pinned").textContent = "No genesis document is selected.";
    take("the genesis document", source, pin);
  }

  onFile("genesis", (file) => takeGenesis(() => file));
  onFile("proof", (file) => takeProof(`File: ${file.name}`, () => file));
  onFile("layout", (file) => take("the layout", () => file, (text) => {
    layout = text;
    at("layout-name").textContent = `File: ${visible(file.name)}`;
    check();
  }));
  onFile("asset", (file) => take("the asset's proof", () => file, (text) => {
    assets.push(text);
    check();
  }));
  at("variable").addEventListener("change", check);
  at("verify").addEventListener("submit", (event) => event.preventDefault());
  at("epoch").addEventListener("change", () => {
    if (chain) remember(`quorate-epoch-${chain}`, at("epoch").value.trim() || null);
    check();
  });
  at("forget").addEventListener("click", () => {
    remember(`quorate-known-${chain}`, null);
    // The file at hand may be the very one that what was known has refused.
    saved = null;
    savedName = "";
    proofError = [];
    show("warn", "select a proof file.");
    check();
  });

  if (!module) return;
  const trust = Object.assign(element("button", "", "Trust this node's genesis document"), { type: "button", id: "trust" });
  trust.addEventListener("click", () => takeGenesis(() => download("/v1/genesis")));
  at("pinned").after(trust);
  const pinned = recall(PINNED);
  take("the genesis document", () => new Blob([pinned ?? ""]), (text) => text && pin(text));
  const named = new URLSearchParams(location.search).get("proof");
  if (!named?.startsWith("/explorer/proofs/")) return;
  takeProof(FROM_NODE, () => download(named).catch((error) => {
    // That page offers the parts of a statement that is too large for one proof, or explains the error.
    if (error.cause === 400 && named.startsWith("/explorer/proofs/statement?")) location.replace(named);
    throw error;
  }));
})();
