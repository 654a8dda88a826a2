//! The files of the state store that Quorate decodes itself: index runs, and sled's log and snapshot.

/// Decodes any bytes without a panic or an endless search.
pub fn store_files(data: &[u8]) {
    // Most inputs are no valid file.
    let _ = quorate_ledger::decode_store_files(data);
}

/// Returns a leaf page, a leaf with a root above it, and a snapshot with one blob.
pub(super) fn seeds() -> Vec<Vec<u8>> {
    let page = |depth: u8, value: u8| {
        let mut page = [&[depth, 1, 0, 0][..], &[7; 32], &[value; 8]].concat();
        page.resize(256, 0);
        page
    };
    let snapshot = [&[9, 0, 0, 0, 0, 0, 0, 0, 1, 1][..], &[0; 8], &[1, 20], &[0; 8], &[30]].concat();
    vec![page(0, 1), [page(0, 1), page(1, 0)].concat(), snapshot]
}
