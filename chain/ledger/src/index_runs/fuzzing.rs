//! The entry point through which fuzzers and tests pass arbitrary bytes to the store's decoders.

use super::file::RunFile;
use super::page::{Address, PAGE_BYTES};
use crate::error::StoreError;
use crate::store::{Index, MemoryStore, Run, RunDirectory, decode_sled_files};
use quorate_types::ids::Height;

/// Number of fuzzer input bytes that start each page of the index file. The rest of the page is zeros.
const INPUT_PAGE_BYTES: usize = 256;

/// Decodes `bytes` as sled's log, as sled's snapshot, and as the pages of an index run file with valid
/// checksums. No input may cause a panic or an endless search.
///
/// # Errors
/// Fails if the bytes are no valid run file, which is true of most inputs.
pub fn decode_store_files(bytes: &[u8]) -> Result<(), StoreError> {
    decode_sled_files(bytes);
    let index = Index::ALL[bytes.len() % Index::ALL.len()];
    let run = Run { index, first: Height(1), last: Height(1), level: 0, entries: 1 };
    let directory = RunDirectory::of(&MemoryStore::default())?;
    let failed = |error| directory.failed(&run, error);
    let mut output = directory.create(&run);
    let pages = bytes.len().div_ceil(INPUT_PAGE_BYTES) as u64;
    for (number, start) in (0..).zip(bytes.chunks(INPUT_PAGE_BYTES)) {
        let mut body = start.to_vec();
        body.resize(PAGE_BYTES - size_of::<u32>(), 0);
        let checksum = Address { run: &run, number, is_root: number + 1 == pages }.checksum(&body);
        output.append(&[&checksum[..], &body].concat()).map_err(failed)?;
    }
    let file = RunFile::new(&directory, run, output.flush().map_err(failed)?)?;
    let highest = vec![u8::MAX; index.widths().0];
    let searched = file.latest((&[], &highest), 1_000, &mut Vec::new()).and(file.get(&highest));
    file.walk(&mut |_, _| Ok(()))?;
    searched.map(drop).map_err(StoreError::from)
}
