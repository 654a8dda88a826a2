//! Checks the size and the imports of the module that browsers load. `rpc/wasm_modules.py` checks that it matches its source.

/// Maximum size of the module, in bytes.
const ARTEFACT_BYTES_MAX: usize = 760 * 1024;

/// Returns the ids of a WebAssembly module's sections.
fn sections(module: &[u8]) -> Vec<u8> {
    assert_eq!(module[..8], *b"\0asm\x01\0\0\0");
    let mut at = 8;
    let mut found = Vec::new();
    while at < module.len() {
        found.push(module[at]);
        let mut length = 0;
        let mut shift = 0;
        loop {
            at += 1;
            length |= usize::from(module[at] & 0x7f) << shift;
            shift += 7;
            if module[at] < 0x80 {
                break;
            }
        }
        at += 1 + length;
    }
    assert_eq!(at, module.len());
    found
}

#[test]
fn it_is_small_and_imports_nothing() {
    const IMPORTS: u8 = 2;
    const EXPORTS: u8 = 7;
    let module =
        std::fs::read(concat!(env!("CARGO_MANIFEST_DIR"), "/../explorer/assets/verifier.wasm")).unwrap();
    assert!(module.len() <= ARTEFACT_BYTES_MAX, "{} bytes", module.len());
    let sections = sections(&module);
    assert!(!sections.contains(&IMPORTS) && sections.contains(&EXPORTS), "{sections:?}");
}
