"use strict";
// Shows the verdict of the page Verify, and the facts that the verifier has proven.

/* global quorateText */

/** @typedef {Node | string} Content */
/** @typedef {Content[]} Fact A label, followed by its value. */
/** @typedef {[string, string | FactInWords[]]} FactInWords */
/** @typedef {{ account?: string, ethereum_address: string }} Party */
/** @typedef {{ type: string, amount: string, hold?: string, reason?: string } & Record<string, any>} Action */
/** @typedef {{ height: number, timestamp_ms: number | null, balance: string }} Balance */
/** @typedef {{ amount: string, credit: boolean, balance: string, actions?: Action[] } & Record<string, any>} Line */
/** @typedef {{ movements: Line[], opening: Balance, closing: Balance, unproven: string[] } & Record<string, any>} Statement */
/** @typedef {{ address: string, topics: string[], data: string }} Log */
/** @typedef {{ name: string, value: string | { base64: string } }} Field */
/** @typedef {{ id: string, height: number, ended: number | null, receipts: string[] }} RecordTransaction */
/** @typedef {{ number: number, commitment: string, writer: string, time_ms: number } & Record<string, any>} RecordEntry */
/** @typedef {{ entry: RecordEntry, height: number, fields: Field[], hidden: number | null, transaction?: RecordTransaction }} Disclosed */
/**
 * The verifier's result for a valid proof. `verify` in `rpc/verifier` documents its fields.
 *
 * @template [Value=any]
 * @typedef {{ method: string, value: Value, height: number, timestamp_ms: number } & Record<string, any>} Proven
 */

/** @param {() => string} fileName Returns the name of the file that a verdict concerns, or an empty text. */
// eslint-disable-next-line @typescript-eslint/no-unused-vars -- `static_files.rs` appends the scripts that use it.
function quorateViews(fileName) {
  const { bech32m, memoText, utc, visible } = quorateText;
  /** @param {string} id */
  const at = (id) => /** @type {HTMLElement} */ (document.getElementById(id));
  const VERDICTS = { ok: "✓ Verified", warn: "⚠ Not verified yet", bad: "✗ Verification failed" };

  /**
   * @param {keyof VERDICTS} verdict
   * @param {string} why
   * @param {string | null} [detail]
   */
  function show(verdict, why, detail, title = VERDICTS[verdict]) {
    const line = document.createElement("p");
    const word = document.createElement("strong");
    line.className = `badge ${verdict}`;
    word.textContent = title;
    line.append(word, `: ${why}`);
    if (fileName()) line.append(element("small", "line", element("bdi", "", visible(fileName()))));
    at("verdict").replaceChildren(line);
    for (const section of [at("facts"), at("statement"), at("contract")]) {
      section.hidden = true;
      section.replaceChildren();
    }
    at("raw").hidden = !detail;
    at("value").textContent = detail ?? "";
  }

  /**
   * @param {string} tag
   * @param {object} properties
   */
  function add(tag, properties) {
    at("verdict").append(Object.assign(document.createElement(tag), properties));
  }

  /**
   * Strings among the children become text nodes, so nothing from a file is parsed as markup.
   *
   * @param {string} tag
   * @param {string} className
   * @param {Content[]} children
   */
  function element(tag, className, ...children) {
    const node = document.createElement(tag);
    if (className) node.className = className;
    node.append(...children);
    return node;
  }

  /** @param {Fact[]} facts */
  const factList = (facts) => element("dl", "facts", ...facts.map(([name, ...value]) => element("div", "", element("dt", "", name), element("dd", "", ...value))));

  /**
   * Amounts stay strings, because they can be too large for JavaScript's numbers.
   *
   * @param {string} amount
   * @param {number} decimals
   */
  function decimal(amount, decimals) {
    const digits = amount.padStart(decimals + 1, "0");
    const point = digits.length - decimals;
    const [first, ...groups] = digits.slice(0, point).split(/(?=(?:\d{3})+$)/);
    return element("span", "", first, ...groups.map((group) => element("span", "group", group)), decimals ? `.${digits.slice(point)}` : "");
  }

  /**
   * Shortens a hash or an address as `shortened` in formatting.rs does.
   *
   * @param {string} text
   */
  function short(text) {
    const ends = `${text.slice(0, text.startsWith("quorate1") ? 13 : 8)}…${text.slice(-8)}`;
    return Object.assign(element("code", "hash", ends), { title: text });
  }

  /**
   * A net line has no address with a checksum, and the verdict says that its counterparty in a call is inferred.
   *
   * @param {Line} line
   */
  function counterparty(line) {
    if (line.counterparty_address) return short(line.counterparty_address);
    if (line.counterparty) return short(bech32m(line.counterparty));
    if (line.remainder) return "Contract call, counterparty not recorded";
    if (line.contract) return "Contract call";
    return line.credit ? "Minted" : "Burned";
  }

  /**
   * Shows a forced transfer with its reason, or a change of a hold with its real parties.
   *
   * @param {Action} action
   * @param {number} decimals
   */
  function actionLine(action, decimals) {
    const roles = {
      from: action.hold ? "payer" : "from",
      beneficiary: "beneficiary",
      to: action.type === "hold_created" ? "beneficiary" : "to",
      arbiter: "arbiter",
      by: "forced by",
    };
    /** @param {Party} party */
    const addressOf = ({ account, ethereum_address: address }) => (account && address.startsWith("0xfffffffe") ? bech32m(account) : address);
    const line = element("div", "action", element("span", "tag", action.type.replace("_", " ")), " ", decimal(action.amount, decimals));
    if (action.hold) line.append(", hold ", short(action.hold));
    for (const [field, role] of Object.entries(roles)) {
      const party = action[field];
      if (party) line.append(`, ${role} `, short(addressOf(party)));
    }
    if (action.reason) line.append(element("div", "", "Reason: ", element("q", "", element("bdi", "memo", visible(action.reason)))));
    return line;
  }

  /** @param {Statement} statement */
  function movementTable({ movements, opening, closing, decimals }) {
    const columns = ["Time", "Counterparty", "Memo", "Debit", "Credit", "Balance"];
    /** @type {(tag: string, cells: Content[]) => HTMLElement} */
    const row = (tag, cells) => element("tr", "", ...cells.map((content, index) => {
      const cell = element(tag, index >= 3 ? "number" : "", content);
      if (tag === "td") cell.dataset.column = columns[index];
      return cell;
    }));
    /** @type {(name: string, balance: Balance) => HTMLElement} */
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

  /**
   * Shows only what the verifier has rebuilt from the proofs. Names are not proven, so accounts appear as addresses.
   *
   * @param {Statement} statement
   */
  function showStatement(statement) {
    const { account, asset, symbol, issuer, from_ms: from, to_ms: to, opening, closing, unproven } = statement;
    const exceptions = unproven.length ? ", except as listed below" : "";
    show("ok", `the balances and every movement shown are valid, and no movement is missing${exceptions}.`);
    if (unproven.length) {
      const list = element("ul", "", ...unproven.map((sentence) => element("li", "", sentence)));
      at("verdict").append(element("div", "badge warn unproven", element("strong", "", "⚠ Not proven"), list));
    }
    /** @param {string} hex */
    const id = (hex) => element("code", "hash", hex);
    /** @param {Balance} balance */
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

  /** @param {string} text */
  const code = (text) => element("code", "bytes", text);
  /** @param {string} hex */
  const prefixed = (hex) => `0x${hex.replace(/^0x/, "")}`;

  /**
   * @param {string} title
   * @param {Content[]} content
   */
  function addContract(title, ...content) {
    at("contract").append(element("h2", "", title), ...content);
    at("contract").hidden = false;
  }

  /**
   * The verifier has computed the variable's slot from the user's layout. The file's own label is never shown unchecked.
   *
   * @param {Proven<{ address: string, code_hash: string | null, slots: { slot: string, value: string }[] }>} found
   * @param {string} when
   */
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

  /**
   * @param {Proven<{ address: string, code_hash: string | null, code: string }>} found
   * @param {string} when
   */
  function showCode({ value: { address, code_hash: hash, code: digits } }, when) {
    if (hash === null) show("ok", `there is no contract or linked asset at this address, ${when}.`);
    else show("ok", `the contract had the code under “Raw result”, ${when}. Compare it with the compiler's deployed bytecode.`, prefixed(digits));
    const size = `${prefixed(digits).length / 2 - 1} bytes`;
    addContract("Code", factList([["Contract", code(address)], ["Code hash", hash ? code(prefixed(hash)) : "None"], ["Size", size]]));
  }

  /**
   * The events of ERC-20 and ERC-721 by their first topic. ERC-721 indexes the third argument, and ERC-20 has it as data.
   *
   * @type {Record<string, string[]>}
   */
  const EVENTS = {
    "0xddf252ad1be2c89b69c2b068fc378daa952ba7f163c4a11628f55a4df523b3ef": ["Transfer", "from", "to"],
    "0x8c5be1e5ebec7d5bd14f71427d1e84f3dd0314c0f7b2291e5b200ac8c7c3b925": ["Approval", "owner", "spender"],
  };

  /**
   * @param {string[]} topics
   * @param {string[]} words
   */
  function standardEvent(topics, words) {
    const [signature, first, second, number, ...more] = [...topics, ...words];
    /** @param {string} word */
    const isAddress = (word) => /^0x0{24}/.test(word);
    if (topics.length < 3 || !EVENTS[signature] || number?.length !== 66 || more.length || !isAddress(first) || !isAddress(second)) return [];
    const [name, one, other] = EVENTS[signature];
    const last = topics.length === 4 ? "tokenId" : "value";
    return [["Event", code(`${name}(${one}: 0x${first.slice(26)}, ${other}: 0x${second.slice(26)}, ${last}: ${BigInt(number)})`)]];
  }

  // A transaction can have thousands of logs. The raw result has them all.
  const LOGS_SHOWN = 100;

  /** @param {{ receipt: { events: { type: string, logs: Log[] }[] } }} transaction */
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
  /** @type {(count: number, noun: string) => string} */
  const counted = (count, noun) => `${count} ${noun}${count === 1 ? "" : "s"}`;

  /** @param {RecordEntry} entry */
  function recordState({ erased, expired, replaced_by: next }) {
    const reasons = [next && `replaced by ${next}`, erased && "erased", expired && "expired"].filter(Boolean);
    return reasons.length ? `Not current (${reasons.join(", ")})` : "Current";
  }

  /**
   * Names and values come from the record's writer, so they stand in a table of their own and cannot imitate a proven fact.
   *
   * @param {Field[]} fields
   */
  function fieldTable(fields) {
    /** @type {(column: string, ...content: Content[]) => HTMLElement} */
    const cell = (column, ...content) => {
      const node = element("td", "", ...content);
      node.dataset.column = column;
      return node;
    };
    /** @param {string} value */
    const text = (value) => element("bdi", "memo", visible(value));
    const rows = fields.map(({ name, value }) => element("tr", "", cell("Field", text(name)), typeof value === "string" ? cell("Value", text(value)) : cell("Value", element("em", "", "Binary, in Base64: "), code(value.base64))));
    const head = element("thead", "", element("tr", "", element("th", "", "Field"), element("th", "", "Value")));
    return element("div", "ledger", element("table", "", element("caption", "", "Verified fields"), head, element("tbody", "", ...rows)));
  }

  /** @param {Disclosed} record */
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

  /**
   * @param {Proven<{ collection: string, disclosure: { complete: boolean, records: Disclosed[] } }>} found
   * @param {string} when
   */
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

  /** @param {{ reason: string, evidence?: string }} fork */
  function showFork({ reason, evidence }) {
    show("bad", reason, null, evidence ? "✗ Rejected because of a fork" : "✗ Evidence of a fork");
    if (!evidence) return;
    const href = URL.createObjectURL(new Blob([evidence], { type: "application/json" }));
    add("a", { href, download: "quorate-fork.json", textContent: "Download the evidence of the fork, and send it to the network's members" });
  }

  /** @type {(facts: FactInWords[]) => HTMLElement} */
  const nestedFacts = (facts) => factList(facts.map(([name, value]) => [name, Array.isArray(value) ? nestedFacts(value) : element("bdi", "", value)]));

  /**
   * @param {Proven} found
   * @param {string} when
   */
  function showFacts({ method, params, value, facts, failure, text }, when) {
    const subject = method === "tx" ? "transaction" : method.replaceAll("_", " ");
    const asked = Object.entries(params).filter(([name]) => name !== "prove");
    const question = asked.map(([name, part]) => `${name.replaceAll("_", " ")} ${visible(String(part))}`).join(", ");
    if (value === null) return show("ok", `the requested item does not exist, ${when}. Query: ${subject}, ${question}.`);
    if (failure) show("warn", `${failure}. None of its instructions took effect, ${when}.`, text, "⚠ Verified, but the transaction failed");
    else show("ok", `the facts below are valid, ${when}. Query: ${[subject, question].filter(Boolean).join(", ")}.`, text);
    at("facts").append(nestedFacts(Array.isArray(facts) ? facts : [["Value", facts]]));
    at("facts").hidden = false;
  }

  /** @param {Proven} found */
  function showProven(found) {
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

  return { at, element, show, showFork, showProven };
}
