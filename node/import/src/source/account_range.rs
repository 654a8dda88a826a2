//! Reads the state from geth or GoQuorum with `debug_accountRange`, one page of accounts with their storage at a time.

use super::block::Block;
use super::formats::{self, Document};
use super::node::Node;
use crate::error::{ImportError, Result, invalid};
use crate::progress::Progress;
use crate::values;
use crate::work::Work;
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use quorate_types::Word;
use quorate_types::text::shown;
use serde_json::json;

const METHOD: &str = "debug_accountRange";
/// The number of accounts in geth's largest page.
const PAGE_ACCOUNTS: u32 = 256;
const ADVICE: &str = "For geth or GoQuorum, enable the `debug` API on a node that has this block's state. Other clients, such as \
                      Besu, cannot list their storage keys, so add --trace-from GENESIS";
/// The name of the position in the work file. Its value is the hash of the next account's address, or `done`.
const POSITION: &str = "account range";

pub(super) fn read(node: &Node, block: &Block, work: &Work, progress: &Progress<'_>) -> Result<()> {
    let saved = work.position(POSITION)?;
    progress.show(if saved.is_some() { "continuing to read the state" } else { "reading the state" });
    let mut next = saved.map_or(Some(Word::ZERO), |saved| values::word(&saved));
    while let Some(start) = next {
        next = page(node, block, start, work, progress)?.next.as_deref().and_then(position_of);
        if next.is_some_and(|next| next <= start) {
            return invalid(format!(
                "the source node repeats a page of {METHOD}. Use --trace-from or a dump"
            ));
        }
        work.save(POSITION, &next.map_or_else(|| "done".to_owned(), |next| next.to_string()))?;
    }
    Ok(())
}

/// Depending on its version, geth reads and writes a page's position in hex or in Base64.
fn position_of(text: &str) -> Option<Word> {
    let from_base64 = || BASE64_STANDARD.decode(text).ok()?.try_into().ok().map(Word);
    values::word(text).filter(|_| !text.is_empty()).or_else(from_base64)
}

fn page(node: &Node, block: &Block, start: Word, work: &Work, progress: &Progress<'_>) -> Result<Document> {
    let read = |start: String| {
        // The three flags are geth's `nocode`, `nostorage` and `incompletes`. They request the code, the storage, and
        // also the accounts whose addresses the node does not know.
        let response =
            node.stream(METHOD, &json!([block.tag(), start, PAGE_ACCOUNTS, false, false, true]))?;
        formats::read(response, work, progress).map_err(|error| {
            let message = shown(&error.to_string()).into_owned();
            // The user cannot see the response, so the line and column are removed.
            let cause = message.rsplit_once(" at line ").map_or(&*message, |(cause, _)| cause).to_owned();
            if error.is_data() { ImportError::Invalid(cause) } else { ImportError::Node(cause) }
        })
    };
    let page = read(start.to_string())?;
    let Some(message) = page.error.clone() else { return Ok(page) };
    let page = read(BASE64_STANDARD.encode(start.0))?;
    if page.error.is_none() {
        Ok(page)
    } else {
        Err(ImportError::Refused { method: METHOD, message, advice: ADVICE })
    }
}
