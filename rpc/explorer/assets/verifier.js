// Verifies saved proofs in the browser: the node's own code, compiled to WebAssembly (rpc/verifier).
//
//   await quorateVerifier.load(bytesOfTheModule);
//   quorateVerifier.verify(savedText, genesisText);
//   // { valid: true, chain_id, method, params, value, text, height, timestamp_ms } or { valid: false, chain_id, reason }
//   quorateVerifier.verify(savedText, genesisText, { pin: "EPOCH:HASH", known });     // `known` of an earlier answer
//   quorateVerifier.verify(savedText, genesisText, { layout: layoutText, variable: "balances[0x…]" });
//   // A proof of contract storage then also has `variable` or `variable_problem`.
//   quorateVerifier.verify(savedText, genesisText, { assets: [assetProofText] });      // adds `facts`, the value in words
const quorateVerifier = (() => {
  let module = null;

  // The module takes and gives single bytes, so nobody here needs to know its memory.
  function run(inputs) {
    // A new instance each time: the last one's memory is given back, and whatever went wrong in it is forgotten.
    const { put, verify, take } = new WebAssembly.Instance(module).exports;
    inputs.forEach((text, input) => {
      for (const byte of new TextEncoder().encode(text)) put(input, byte);
    });
    const answer = Uint8Array.from({ length: verify() }, (_, index) => take(index));
    return JSON.parse(new TextDecoder().decode(answer));
  }

  return {
    async load(bytes) {
      module = await WebAssembly.compile(bytes);
    },

    verify(savedText, genesisText, { pin, known, layout, variable, assets } = {}) {
      if (!module) throw new Error("the verifier is not loaded");
      try {
        return run([savedText, genesisText, pin ?? "", known ?? "", layout ?? "", variable ?? "", JSON.stringify(assets) ?? ""]);
      } catch (error) {
        return { valid: false, chain_id: null, reason: `The verifier failed in this browser: ${error.message}. The file may be too large. Try "quorate proof verify" instead.` };
      }
    },
  };
})();
