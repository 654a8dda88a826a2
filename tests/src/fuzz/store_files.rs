//! Fuzz target for the files of the state store that Quorate decodes itself: sorted index files (runs), and
//! the log and snapshot of the sled database.

/// Fuzzes the decoders of the state store's files. No input may cause a panic or an endless search.
pub fn store_files(data: &[u8]) {
    // Most inputs are no valid file.
    let _ = quorate_ledger::decode_store_files(data);
}

/// Returns fuzz seeds: an index file with one leaf page, one with a root page above the leaf, and a sled
/// snapshot with one blob.
pub(super) fn seeds() -> Vec<Vec<u8>> {
    let page = |depth: u8, value: u8| {
        let mut page = [&[depth, 1, 0, 0][..], &[7; 32], &[value; 8]].concat();
        page.resize(256, 0);
        page
    };
    let snapshot = [&[9, 0, 0, 0, 0, 0, 0, 0, 1, 1][..], &[0; 8], &[1, 20], &[0; 8], &[30]].concat();
    vec![page(0, 1), [page(0, 1), page(1, 0)].concat(), snapshot]
}
