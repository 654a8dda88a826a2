"use strict";
// Writes times, addresses and untrusted text as the node's pages do.

// eslint-disable-next-line @typescript-eslint/no-unused-vars -- `static_files.rs` appends the scripts that use it.
const quorateText = (() => {
  /** @param {number} ms */
  const utc = (ms) => `${new Date(ms).toISOString().replace("T", " ").replace(/(\.000)?Z/, "")} UTC`;
  /** @type {Record<string, string>} */
  const ESCAPES = { "\n": "\\n", "\r": "\\r", "\t": "\\t" };
  // The rule of `quorate_types::text::shown`. Joiners in words and emoji stay, and so do five combining marks in a row.
  const JOINING = /[\u0620-\u065f\u066e-\u06d3\u06d5\u0750-\u077f]|(?![\p{N}\p{P}\p{S}])[\u0900-\u0dff]/u;
  const VIRAMA = /[\u094d\u09cd\u0a4d\u0acd\u0b4d\u0bcd\u0c4d\u0ccd\u0d4d\u0dca]/u;
  const PICTOGRAPH = /[\u2194\u2195\u2600-\u27bf\u2b1b\u{1f300}-\u{1faff}]/u;
  const HIDDEN = /^(?![\ufe00-\ufe0f])[\p{C}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}]/u;
  const FLAG_OR_CHARACTER = /\u{1f3f4}\u{e0067}\u{e0062}(?:\u{e0065}\u{e006e}\u{e0067}|\u{e0073}\u{e0063}\u{e0074}|\u{e0077}\u{e006c}\u{e0073})\u{e007f}|./gsu;

  /**
   * @param {string} before
   * @param {string} hidden
   * @param {string} after
   */
  function isSpelling(before, hidden, after) {
    const inWord = VIRAMA.test(before) || (JOINING.test(before) && JOINING.test(after));
    const inEmoji = (before === "\ufe0f" || PICTOGRAPH.test(before)) && PICTOGRAPH.test(after);
    return (hidden === "\u200c" && inWord) || (hidden === "\u200d" && (inWord || inEmoji));
  }

  /** @param {string} text */
  function visible(text) {
    let before = "";
    let marks = 0;
    /** @type {(one: string, index: number, all: string[]) => string} */
    const show = (one, index, all) => {
      const isHidden = HIDDEN.test(one);
      if (!isHidden) marks = /^\p{M}/u.test(one) ? marks + 1 : 0;
      const isKept = isHidden ? marks < 5 && isSpelling(before, one, all[index + 1] ?? "") : marks <= 5;
      before = isKept ? one : "";
      return isKept ? one : (ESCAPES[one] ?? `\\u{${one.codePointAt(0)?.toString(16)}}`);
    };
    return (text.match(FLAG_OR_CHARACTER) ?? []).map(show).join("");
  }

  /**
   * Converts a hexadecimal address to the form that starts with quorate1 (BIP 350).
   *
   * @param {string} hex
   */
  function bech32m(hex) {
    const prefix = [..."quorate"].map((letter) => letter.charCodeAt(0));
    const bits = [...hex].map((digit) => parseInt(digit, 16).toString(2).padStart(4, "0")).join("");
    const data = (bits.match(/.{1,5}/g) ?? []).map((group) => parseInt(group.padEnd(5, "0"), 2));
    const generator = [0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3];
    /** @type {(sum: number, value: number) => number} */
    const step = (sum, value) => generator.reduce((next, term, bit) => ((sum >> (25 + bit)) & 1 ? next ^ term : next), ((sum & 0x1ffffff) << 5) ^ value);
    const values = [...prefix.map((code) => code >> 5), 0, ...prefix.map((code) => code & 31), ...data, 0, 0, 0, 0, 0, 0];
    const checksum = values.reduce(step, 1) ^ 0x2bc830a3;
    data.push(...[25, 20, 15, 10, 5, 0].map((shift) => (checksum >> shift) & 31));
    return `quorate1${data.map((value) => "qpzry9x8gf2tvdw0s3jn54khce6mua7l"[value]).join("")}`;
  }

  /** @param {string} hex */
  function memoText(hex) {
    const bytes = Uint8Array.from(hex.match(/../g) ?? [], (pair) => parseInt(pair, 16));
    try {
      return visible(new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes));
    } catch {
      return `0x${hex}`;
    }
  }

  return { bech32m, memoText, utc, visible };
})();
