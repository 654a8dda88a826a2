"use strict";
// The page that verifies: reads the two files, or takes the proof that the address names, and says what follows.
(() => {
  const { verifier: module, chain: nodeChain } = document.currentScript.dataset;
  const at = (id) => document.getElementById(id);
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

  const VERDICTS = { ok: "✓ Verified", warn: "⚠ Not verified yet", bad: "✗ Verification failed" };

  function show(verdict, why, detail, title = VERDICTS[verdict]) {
    const line = document.createElement("p");
    const word = document.createElement("strong");
    line.className = `badge ${verdict}`;
    word.textContent = title;
    line.append(word, `: ${why}`);
    if (savedName) line.append(element("small", "line", element("bdi", "", visible(savedName))));
    at("verdict").replaceChildren(line);
    for (const section of [at("facts"), at("statement"), at("contract")]) {
      section.hidden = true;
      section.replaceChildren();
    }
    at("raw").hidden = !detail;
    at("value").textContent = detail ?? "";
  }

  function add(tag, properties) {
    at("verdict").append(Object.assign(document.createElement(tag), properties));
  }

  // Strings among the children become text nodes, so nothing from a file is parsed as markup.
  function element(tag, className, ...children) {
    const node = document.createElement(tag);
    if (className) node.className = className;
    node.append(...children);
    return node;
  }

  const factList = (facts) => element("dl", "facts", ...facts.map(([name, ...value]) => element("div", "", element("dt", "", name), element("dd", "", ...value))));
  const utc = (ms) => `${new Date(ms).toISOString().replace("T", " ").replace(/(\.000)?Z/, "")} UTC`;
  const ESCAPES = { "\n": "\\n", "\r": "\\r", "\t": "\\t" };
  // The rule of `quorate_types::text::shown`. Joiners in words and emoji stay, and so do five combining marks in a row.
  const JOINING = /[\u0620-\u065f\u066e-\u06d3\u06d5\u0750-\u077f]|(?![\p{N}\p{P}\p{S}])[\u0900-\u0dff]/u;
  const VIRAMA = /[\u094d\u09cd\u0a4d\u0acd\u0b4d\u0bcd\u0c4d\u0ccd\u0d4d\u0dca]/u;
  const PICTOGRAPH = /[\u2194\u2195\u2600-\u27bf\u2b1b\u{1f300}-\u{1faff}]/u;
  const HIDDEN = /^(?![\ufe00-\ufe0f])[\p{C}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}]/u;
  const FLAG_OR_CHARACTER = /\u{1f3f4}\u{e0067}\u{e0062}(?:\u{e0065}\u{e006e}\u{e0067}|\u{e0073}\u{e0063}\u{e0074}|\u{e0077}\u{e006c}\u{e0073})\u{e007f}|./gsu;

  function isSpelling(before, hidden, after) {
    const inWord = VIRAMA.test(before) || (JOINING.test(before) && JOINING.test(after));
    const inEmoji = (before === "\ufe0f" || PICTOGRAPH.test(before)) && PICTOGRAPH.test(after);
    return (hidden === "\u200c" && inWord) || (hidden === "\u200d" && (inWord || inEmoji));
  }

  function visible(text) {
    let before = "";
    let marks = 0;
    const show = (one, index, all) => {
      const isHidden = HIDDEN.test(one);
      if (!isHidden) marks = /^\p{M}/u.test(one) ? marks + 1 : 0;
      const isKept = isHidden ? marks < 5 && isSpelling(before, one, all[index + 1] ?? "") : marks <= 5;
      before = isKept ? one : "";
      return isKept ? one : (ESCAPES[one] ?? `\\u{${one.codePointAt(0).toString(16)}}`);
    };
    return (text.match(FLAG_OR_CHARACTER) ?? []).map(show).join("");
  }

  // Converts a hexadecimal address to the form that starts with quorate1 (BIP 350).
  function bech32m(hex) {
    const prefix = [..."quorate"].map((letter) => letter.charCodeAt(0));
    const bits = [...hex].map((digit) => parseInt(digit, 16).toString(2).padStart(4, "0")).join("");
    const data = bits.match(/.{1,5}/g).map((group) => parseInt(group.padEnd(5, "0"), 2));
    const generator = [0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3];
    const step = (sum, value) => generator.reduce((next, term, bit) => ((sum >> (25 + bit)) & 1 ? next ^ term : next), ((sum & 0x1ffffff) << 5) ^ value);
    const values = [...prefix.map((code) => code >> 5), 0, ...prefix.map((code) => code & 31), ...data, 0, 0, 0, 0, 0, 0];
    const checksum = values.reduce(step, 1) ^ 0x2bc830a3;
    data.push(...[25, 20, 15, 10, 5, 0].map((shift) => (checksum >> shift) & 31));
    return `quorate1${data.map((value) => "qpzry9x8gf2tvdw0s3jn54khce6mua7l"[value]).join("")}`;
  }

  function memoText(hex) {
    const bytes = Uint8Array.from(hex.match(/../g) ?? [], (pair) => parseInt(pair, 16));
    try {
      return visible(new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes));
    } catch {
      return `0x${hex}`;
    }
  }

  // Amounts stay strings, because they can be too large for JavaScript's numbers.
  function decimal(amount, decimals) {
    const digits = amount.padStart(decimals + 1, "0");
    const point = digits.length - decimals;
    const [first, ...groups] = digits.slice(0, point).split(/(?=(?:\d{3})+$)/);
    return element("span", "", first, ...groups.map((group) => element("span", "group", group)), decimals ? `.${digits.slice(point)}` : "");
  }

  // Shortens a hash or an address as `shortened` in formatting.rs does.
  function short(text) {
    const ends = `${text.slice(0, text.startsWith("quorate1") ? 13 : 8)}…${text.slice(-8)}`;
    return Object.assign(element("code", "hash", ends), { title: text });
  }

  // A net line has no address with a checksum, and the verdict says that its counterparty in a call is inferred.
  function counterparty(line) {
    if (line.counterparty_address) return short(line.counterparty_address);
    if (line.counterparty) return short(bech32m(line.counterparty));
    if (line.remainder) return "Contract call, counterparty not recorded";
    if (line.contract) return "Contract call";
    return line.credit ? "Minted" : "Burned";
  }

  // Shows a forced transfer with its reason, or a change of a hold with its real parties.
  function actionLine(action, decimals) {
    const roles = {
      from: action.hold ? "payer" : "from",
      beneficiary: "beneficiary",
      to: action.type === "hold_created" ? "beneficiary" : "to",
      arbiter: "arbiter",
      by: "forced by",
    };
    const isNative = (party) => party.account && party.ethereum_address.startsWith("0xfffffffe");
    const line = element("div", "action", element("span", "tag", action.type.replace("_", " ")), " ", decimal(action.amount, decimals));
    if (action.hold) line.append(", hold ", short(action.hold));
    for (const [field, role] of Object.entries(roles)) {
      const party = action[field];
      if (party) line.append(`, ${role} `, short(isNative(party) ? bech32m(party.account) : party.ethereum_address));
    }
    if (action.reason) line.append(element("div", "", "Reason: ", element("q", "", element("bdi", "memo", visible(action.reason)))));
    return line;
  }

  function movementTable({ movements, opening, closing, decimals }) {
    const columns = ["Time", "Counterparty", "Memo", "Debit", "Credit", "Balance"];
    const row = (tag, cells) => element("tr", "", ...cells.map((content, index) => {
      const cell = element(tag, index >= 3 ? "number" : "", content);
      if (tag === "td") cell.dataset.column = columns[index];
      return cell;
    }));
    const balance = (name, { balance }) => row("td", [element("strong", "", name), "", "", "", "", element("strong", "", decimal(balance, decimals))]);
    const body = element("tbody", "", balance("Opening balance", opening));
    for (const line of movements) {
      const amount = decimal(line.amount, decimals);
      const actions = line.actions && element("div", "", ...line.actions.map((action) => actionLine(action, decimals)));
      const details = actions ?? (line.memo && element("bdi", "memo", memoText(line.memo)));
      body.append(row("td", [
        element("span", "moment", utc(line.timestamp_ms).slice(0, 19), element("small", "line", short(line.transaction))),
        counterparty(line),
        line.reference ? element("div", "", details, element("small", "line", "Reference: ", element("bdi", "memo", visible(line.reference)))) : details,
        line.credit ? "" : amount,
        line.credit ? amount : "",
        decimal(line.balance, decimals),
      ]));
    }
    body.append(balance("Closing balance", closing));
    const caption = element("caption", "", "Verified movements, oldest first. Times are in UTC.");
    return element("div", "ledger", element("table", "", caption, element("thead", "", row("th", columns)), body));
  }

  // Shows only what the verifier has rebuilt from the proofs. Names are not proven, so accounts appear as addresses.
  function showStatement(statement) {
    const { account, asset, symbol, issuer, from_ms: from, to_ms: to, opening, closing, unproven } = statement;
    const exceptions = unproven.length ? ", except as listed below" : "";
    show("ok", `the balances and every movement shown are valid, and no movement is missing${exceptions}.`);
    if (unproven.length) {
      const list = element("ul", "", ...unproven.map((sentence) => element("li", "", sentence)));
      at("verdict").append(element("div", "badge warn unproven", element("strong", "", "⚠ Not proven"), list));
    }
    const id = (hex) => element("code", "hash", hex);
    const block = ({ height }) => (height ? `block ${height}` : "genesis");
    const closingTime = statement.period_ended || closing.timestamp_ms === null ? "" : ` (${utc(closing.timestamp_ms)})`;
    const facts = [
      ["Account", id(statement.account_address ?? bech32m(account))],
      ["Period", `From ${from === null ? "genesis" : utc(from)} until ${to === null ? block(closing) : `before ${utc(to)}`}`],
      ["Asset", element("bdi", "", visible(symbol)), ...(issuer ? [", issued by ", id(bech32m(issuer))] : [" (native asset)"])],
      ["Asset id", id(asset)],
      ["Balances", `The opening balance is as of ${block(opening)}, and the closing balance as of ${block(closing)}${closingTime}.`],
    ];
    at("statement").append(element("h2", "", "Statement"), factList(facts), movementTable(statement));
    at("statement").hidden = false;
  }

  const code = (text) => element("code", "bytes", text);
  const prefixed = (hex) => `0x${hex.replace(/^0x/, "")}`;

  function addContract(title, ...content) {
    at("contract").append(element("h2", "", title), ...content);
    at("contract").hidden = false;
  }

  // The verifier has computed the variable's slot from the user's layout. The file's own label is never shown unchecked.
  function showStorage({ value: { address, code_hash: hash, slots }, variable, variable_problem: problem }, when) {
    if (problem) show("warn", `the raw slots below are valid, ${when}. ${problem}`, null, "⚠ Variable not verified");
    else if (variable) show("ok", `the variable below had this value, ${when}.`);
    else if (hash === null) show("ok", `there is no contract or linked asset at this address, ${when}.`);
    else show("ok", `the raw slots below are valid, ${when}. To read a variable, name it and select the contract's storage layout.`);
    if (variable) {
      const text = typeof variable.value === "string" && variable.type !== "string" ? variable.value : variable.text;
      const facts = [["Contract", code(address)], ["Variable", code(visible(variable.path))], ["Type", code(visible(variable.type))], ["Value", element("pre", "", text)]];
      addContract("Variable", factList(facts), element("p", "note", variable.assumption));
    }
    const rows = slots.map(({ slot, value }) => ["Slot", code(prefixed(slot)), " holds ", code(prefixed(value))]);
    addContract("Raw storage", factList([["Contract", code(address)], ["Code hash", hash ? code(prefixed(hash)) : "None"], ...rows]));
  }

  function showCode({ value: { address, code_hash: hash, code: digits } }, when) {
    if (hash === null) show("ok", `there is no contract or linked asset at this address, ${when}.`);
    else show("ok", `the contract had the code under “Raw result”, ${when}. Compare it with the compiler's deployed bytecode.`, prefixed(digits));
    const size = `${prefixed(digits).length / 2 - 1} bytes`;
    addContract("Code", factList([["Contract", code(address)], ["Code hash", hash ? code(prefixed(hash)) : "None"], ["Size", size]]));
  }

  // The events of ERC-20 and ERC-721 by their first topic. ERC-721 indexes the third argument, and ERC-20 has it as data.
  const EVENTS = {
    "0xddf252ad1be2c89b69c2b068fc378daa952ba7f163c4a11628f55a4df523b3ef": ["Transfer", "from", "to"],
    "0x8c5be1e5ebec7d5bd14f71427d1e84f3dd0314c0f7b2291e5b200ac8c7c3b925": ["Approval", "owner", "spender"],
  };

  function standardEvent(topics, words) {
    const [signature, first, second, number, ...more] = [...topics, ...words];
    const isAddress = (word) => /^0x0{24}/.test(word);
    if (topics.length < 3 || !EVENTS[signature] || number?.length !== 66 || more.length || !isAddress(first) || !isAddress(second)) return [];
    const [name, one, other] = EVENTS[signature];
    const last = topics.length === 4 ? "tokenId" : "value";
    return [["Event", code(`${name}(${one}: 0x${first.slice(26)}, ${other}: 0x${second.slice(26)}, ${last}: ${BigInt(number)})`)]];
  }

  // A transaction can have thousands of logs. The raw result has them all.
  const LOGS_SHOWN = 100;

  function showLogs({ receipt }) {
    const logs = receipt.events.flatMap((event) => (event.type === "contract_ran" ? event.logs : []));
    logs.slice(0, LOGS_SHOWN).forEach((log, index) => {
      const topics = log.topics.map(prefixed);
      const words = (prefixed(log.data).slice(2).match(/.{1,64}/g) ?? []).map(prefixed);
      const raw = [...topics.map((topic, position) => [`Topic ${position}`, code(topic)]), ["Data", code(prefixed(log.data))]];
      addContract(`Log ${index + 1} of ${logs.length}`, factList([["Emitted by", code(log.address)], ...standardEvent(topics, words), ...raw]));
    });
    if (logs.length) at("contract").append(element("p", "note", "Any contract can emit any event, so check the address that emitted it."));
  }

  // A collection can have many thousands of records. `quorate proof verify` prints them all.
  const RECORDS_PER_PAGE = 100;
  const counted = (count, noun) => `${count} ${noun}${count === 1 ? "" : "s"}`;

  function recordState({ erased, expired, replaced_by: next }) {
    const reasons = [next && `replaced by ${next}`, erased && "erased", expired && "expired"].filter(Boolean);
    return reasons.length ? `Not current (${reasons.join(", ")})` : "Current";
  }

  // Names and values come from the record's writer, so they stand in a table of their own and cannot imitate a proven fact.
  function fieldTable(fields) {
    const cell = (column, ...content) => {
      const node = element("td", "", ...content);
      node.dataset.column = column;
      return node;
    };
    const text = (value) => element("bdi", "memo", visible(value));
    const rows = fields.map(({ name, value }) => element("tr", "", cell("Field", text(name)), typeof value === "string" ? cell("Value", text(value)) : cell("Value", element("em", "", "Binary, in Base64: "), code(value.base64))));
    const head = element("thead", "", element("tr", "", element("th", "", "Field"), element("th", "", "Value")));
    return element("div", "ledger", element("table", "", element("caption", "", "Verified fields"), head, element("tbody", "", ...rows)));
  }

  function disclosedRecord({ entry, height, fields, hidden, transaction }) {
    const facts = [
      ["Commitment", code(entry.commitment)],
      ["Written by", "Organisation ", code(entry.writer)],
      ["Committed", utc(entry.time_ms)],
      ["State", `${recordState(entry)} at block ${height}`],
      ["Fields", hidden === null ? "Withheld" : `${fields.length} disclosed, ${hidden} hidden`],
    ];
    if (transaction) {
      const ended = transaction.ended === null ? "" : `. Its epoch ${transaction.ended} has ended, so stolen validator keys could have forged it`;
      facts.push(["Transaction", code(transaction.id), ` in block ${transaction.height}${ended}`]);
      facts.push(...transaction.receipts.map((organisation) => ["Storage receipt", "Organisation ", code(organisation)]));
    } else if (hidden !== null) facts.push(["Storage receipts", "Not proven by this file"]);
    return [element("h2", "", `Record ${entry.number}`), factList(facts), ...(fields.length ? [fieldTable(fields)] : [])];
  }

  function showDisclosure({ value: { collection, disclosure: { complete, records } }, height }, when) {
    const opened = records.filter(({ hidden }) => hidden !== null).length;
    if (complete) show("ok", `the collection had ${counted(records.length, "record")}, ${when}. The file lists them all, discloses fields of ${opened} and withholds ${records.length - opened}.`);
    else show("ok", `the fields below belong to this record, which was ${records[0].entry.current ? "" : "not "}current ${when}.`);
    const notes = ["The file proves who wrote the fields and when, but not that they are true. A storage receipt does not mean approval. Confirm the ids of the collection and the organisations over another channel."];
    if (records.some((record) => record.height !== height)) notes.push(`Some records are proven at a later block than ${height}. A record that was current then was also current at block ${height}.`);
    const more = Object.assign(element("button", "", "Show more records"), { type: "button" });
    let shown = 0;
    const showMore = () => {
      more.before(...records.slice(shown, (shown += RECORDS_PER_PAGE)).flatMap(disclosedRecord));
      if (shown >= records.length) more.remove();
    };
    more.addEventListener("click", showMore);
    at("statement").append(element("h2", "", "Disclosure"), factList([["Collection", code(collection)]]), ...notes.map((note) => element("p", "note", note)), more);
    showMore();
    at("statement").hidden = false;
  }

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

  function showFork({ reason, evidence }) {
    show("bad", reason, null, evidence ? "✗ Rejected because of a fork" : "✗ Evidence of a fork");
    if (!evidence) return;
    const href = URL.createObjectURL(new Blob([evidence], { type: "application/json" }));
    add("a", { href, download: "quorate-fork.json", textContent: "Download the evidence of the fork, and send it to the network's members" });
  }

  const nestedFacts = (facts) => factList(facts.map(([name, value]) => [name, Array.isArray(value) ? nestedFacts(value) : element("bdi", "", value)]));

  function showFacts({ method, params: { prove, ...asked }, value, facts, failure, text }, when) {
    const subject = method === "tx" ? "transaction" : method.replaceAll("_", " ");
    const question = Object.entries(asked).map(([name, part]) => `${name.replaceAll("_", " ")} ${visible(String(part))}`).join(", ");
    if (value === null) return show("ok", `the requested item does not exist, ${when}. Query: ${subject}, ${question}.`);
    if (failure) show("warn", `${failure}. None of its instructions took effect, ${when}.`, text, "⚠ Verified, but the transaction failed");
    else show("ok", `the facts below are valid, ${when}. Query: ${[subject, question].filter(Boolean).join(", ")}.`, text);
    at("facts").append(nestedFacts(Array.isArray(facts) ? facts : [["Value", facts]]));
    at("facts").hidden = false;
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
    const mayBeOtherChain = !found.valid && isOtherChain() && (savedName === FROM_NODE || found.reason.includes("another chain"));
    if (mayBeOtherChain) return show("bad", `this is no valid proof for the trusted chain. ${OTHER_CHAIN}`, found.reason, "✗ Not verified");
    if (!found.valid) return show("bad", found.reason);
    const when = `as of block ${found.height} (${utc(found.timestamp_ms)})`;
    if (found.method === "statement") showStatement(found.value);
    else if (found.value?.disclosure) showDisclosure(found, when);
    else if (found.method === "contract_storage" && found.value) showStorage(found, when);
    else if (found.method === "contract_code" && found.value) showCode(found, when);
    else showFacts(found, when);
    if (found.method === "tx" && found.value) showLogs(found.value);
    if (found.ended === undefined) return;
    const textContent = `⚠ This proof was signed in epoch ${found.ended}, which has ended. An attacker who has since stolen that epoch's validator keys could have forged it.`;
    add("p", { className: "badge warn", textContent });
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
