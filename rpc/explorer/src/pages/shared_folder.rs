//! The shared folder pages, `/explorer/folders/{address}?path=`.
//!
//! A shared folder is a file tree in the data entries of an account. The pages list directories, show each file's
//! versions and signers, and serve file downloads.

use crate::components::formatting::{block_link, full, moment, oldest_block_note, short, transaction_link};
use crate::components::layout::{self, number, table, text};
use crate::components::pager::Pager;
use crate::context::Explorer;
use crate::error::{ExplorerError, Result};
use crate::extractors::{Segment, UrlQuery, parse_id};
use crate::filters::Filters;
use crate::pages::verify;
use axum::body::Body;
use axum::http::header;
use axum::response::{IntoResponse, Response};
use futures::{StreamExt, stream};
use maud::{Html, html};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use quorate_ledger::{Reader, StateAt};
use quorate_rpc::SEARCH_TIME_MAX;
use quorate_rpc_types::block::TransactionAnswer;
use quorate_rpc_types::folder::{
    Bucket, CHUNK_BYTES, Child, Damage, Entries, FolderPath, InState, Inode, InodeNumber, Key, Kind, Name,
};
use quorate_rpc_types::search::{Cursor, TxSearch};
use quorate_types::text::shown;
use quorate_types::{AccountId, Height, Instruction};
use serde::Deserialize;

/// The number of directory entries per page.
const PER_PAGE: usize = 100;
const VERSIONS: u32 = 25;
/// The maximum number of directory buckets (the data entries that hold a directory's names) that are read for
/// a listing, which is about 25,000 names.
const BUCKETS: usize = 512;

#[derive(Debug, Deserialize)]
pub(crate) struct FolderQuery {
    #[serde(default)]
    path: FolderPath,
    /// The last name on the previous page, after which the listing continues.
    #[serde(default)]
    after: String,
    before: Option<Cursor>,
}

/// Returns whether an account is a shared folder, which stores a file tree in its data entries.
pub(crate) fn is_folder(reader: &Reader, account: AccountId) -> bool {
    read(reader, account, |entries| entries.is_folder()).unwrap_or(false)
}

fn read<T>(
    reader: &Reader,
    folder: AccountId,
    read: impl Fn(&mut InState<'_, StateAt>) -> Result<T, Damage>,
) -> Result<T> {
    let found = reader.at_tip(|state| state.convert_read(InState::read(state, folder, &read)))?;
    found.map_err(|Damage(key)| {
        missing(reader, format!("valid data entry {key:?} in the shared folder {folder}"))
    })
}

fn missing(reader: &Reader, what: String) -> ExplorerError {
    ExplorerError::NotFound { what, height: reader.tip().height }
}

fn find(reader: &Reader, folder: AccountId, path: &FolderPath) -> Result<(InodeNumber, Inode, Height)> {
    let found = read(reader, folder, |entries| {
        let number = if entries.is_folder()? { entries.walk(path.names())? } else { None };
        let Some(number) = number else { return Ok(None) };
        Ok(entries.inode(number)?.map(|(inode, height)| (number, inode, height)))
    })?;
    found.ok_or_else(|| missing(reader, format!("file or directory {path} in the shared folder {folder}")))
}

fn link(folder: AccountId, path: &str) -> String {
    Filters::default().with("path", path).url(&format!("/explorer/folders/{folder}"))
}

pub(crate) async fn page(
    explorer: Explorer,
    Segment(text): Segment,
    UrlQuery(FolderQuery { path, after, before }): UrlQuery<FolderQuery>,
    filters: Filters,
) -> Result<Html> {
    let for_listing = filters.clone();
    let folder = parse_id("folder", &text)?;
    let asked = path.clone();
    let look = move |reader: &Reader| {
        let (number, inode, height) = find(reader, folder, &asked)?;
        let is_directory = inode.kind == Kind::Directory;
        let top = if is_directory {
            listing(reader, folder, number, &asked, &after, &for_listing)?
        } else {
            file(reader, folder, &asked, &inode, height)?
        };
        Ok((top, (!is_directory).then_some(number)))
    };
    let (top, file) = explorer.read(look).await?;
    let past = match file {
        Some(number) => history(&explorer, folder, number, before, &filters).await,
        None => html! {},
    };
    let mut way = String::new();
    let above = path.names().iter().map(|name| {
        way = format!("{way}/{}", name.as_str());
        html! { " / " a href=(link(folder, &way)) { (shown(name.as_str())) } }
    });
    let title = if file.is_some() { "File" } else { "Directory" };
    Ok(layout::page(
        title,
        &html! {
            h1 { (title) " " q { (shown(path.names().last().map_or("/", Name::as_str))) } }
            p { a href=(link(folder, "/")) { "Shared folder" } " of the account " (explorer.labels().account(folder)) @for one in above { (one) } }
            (top) (past)
        },
    ))
}

/// Returns the entries of a directory, or `None` if there are too many to sort.
fn children(
    entries: &mut InState<'_, StateAt>,
    directory: InodeNumber,
) -> Result<Option<Vec<Child>>, Damage> {
    // The buckets form a binary trie whose root has the number 1. Count them before reading their names.
    let mut waiting = vec![1];
    for _ in 0..BUCKETS {
        let Some(number) = waiting.pop() else { return entries.children(directory).map(Some) };
        if entries.bucket(directory, number)? == Bucket::Split {
            waiting.extend([2 * number, 2 * number + 1]);
        }
    }
    Ok(None)
}

fn listing(
    reader: &Reader,
    folder: AccountId,
    directory: InodeNumber,
    path: &FolderPath,
    after: &str,
    filters: &Filters,
) -> Result<Html> {
    let page = read(reader, folder, |entries| {
        let Some(all) = children(entries, directory)? else { return Ok(None) };
        let some = all.into_iter().filter(|child| child.name.as_str() > after).take(PER_PAGE + 1);
        Ok(Some(
            some.map(|child| (entries.inode(child.inode).ok().flatten(), child.name)).collect::<Vec<_>>(),
        ))
    })?;
    let Some(page) = page else {
        return Ok(html! { p {
            "This directory has too many entries to list here. Mount the folder with "
            code { "quorate files mount" } " to browse it."
        } });
    };
    let mut rows = Vec::new();
    for (found, name) in page.iter().take(PER_PAGE) {
        let slash =
            if found.as_ref().is_some_and(|(inode, _)| inode.kind == Kind::Directory) { "/" } else { "" };
        let name = html! { a href=(link(folder, &format!("{path}/{}", name.as_str()))) { (shown(name.as_str())) (slash) } };
        rows.push(match found {
            Some(_) if !slash.is_empty() => [name, html! {}, html! {}],
            Some((inode, height)) => [name, html! { (inode.contents.length()) }, written(reader, *height)?],
            None => [name, html! {}, html! { span.bad { "✗ damaged" } }],
        });
    }
    let last = page.get(PER_PAGE).and(page.get(PER_PAGE - 1)).map(|(_, name)| name.as_str());
    Ok(html! {
        @if rows.is_empty() { p { "This directory is empty." } } @else {
            (table("Directory contents", [text("Name"), number("Size (bytes)"), text("Last written")], rows))
        }
        (Pager::by_key(&format!("/explorer/folders/{folder}"), filters, last))
    })
}

fn written(reader: &Reader, height: Height) -> Result<Html> {
    let block = if height >= reader.first_block() { reader.certified(height)? } else { None };
    Ok(
        html! { @if let Some(block) = block { (moment(block.header.timestamp_ms)) ", " } "block " (block_link(height)) },
    )
}

fn file(
    reader: &Reader,
    folder: AccountId,
    path: &FolderPath,
    inode: &Inode,
    height: Height,
) -> Result<Html> {
    let contents = &inode.contents;
    let query = Filters::default().with("path", path);
    let rows = [
        (
            "Size",
            html! { (contents.size) " bytes" @if contents.plain_size.is_some() { ", encrypted with age" } },
        ),
        ("BLAKE3 digest", full(&contents.digest.to_string())),
        ("Last written", written(reader, height)?),
        (
            "File mode",
            html! { (format!("{:03o}", inode.mode & 0o777)) @if inode.kind == Kind::Link { " (symbolic link)" } },
        ),
    ];
    Ok(html! {
        (layout::facts(&rows))
        p.neighbours {
            a href={ "/explorer/folders/" (folder) "/download?" (query.query_string()) } { "Download" }
            (verify::links("file", &query.clone().with("folder", folder).query_string()))
        }
        p.note {
            "The Proof link downloads evidence of this file's path, digest, time of writing and signers. Anyone who has the "
            "genesis document can verify it offline."
        }
    })
}

async fn history(
    explorer: &Explorer,
    folder: AccountId,
    inode: InodeNumber,
    before: Option<Cursor>,
    filters: &Filters,
) -> Html {
    let key = Key::Inode(inode).bytes();
    let wanted = format!("account = {folder} AND data = {}", hex::encode(&*key));
    let call = TxSearch { query: wanted, page: 1, per_page: VERSIONS, before };
    let found = match explorer.api.clone().search_within(call, SEARCH_TIME_MAX).await {
        Ok(found) => found,
        Err(error) => {
            return html! { h2 { "Version history" } p { "Cannot load the version history: " (ExplorerError::from(error)) } };
        }
    };
    let row = |one: &TransactionAnswer| {
        let put = one.transaction.instructions.iter().rev().find_map(|step| match &step.instruction {
            Instruction::PutData { namespace, key: put, value } if (*namespace, put) == (folder, &key) => {
                Inode::from_bytes(value)
            }
            _ => None,
        })?;
        // An inode names the block of its contents only if an earlier transaction wrote them.
        let what = match put.contents_height {
            None => {
                html! { "Wrote " (put.contents.size) " bytes with the digest " (short(&put.contents.digest.to_string())) }
            }
            Some(_) => html! { "Changed the mode, time or properties" },
        };
        let signers = html! { @for key in &one.transaction.signers { div { (short(&key.to_string())) } } };
        Some([moment(one.timestamp_ms), what, signers, transaction_link(one.committed.id)])
    };
    let columns = [text("Time"), text("Change"), text("Signed by"), text("Transaction")];
    html! {
        h2 { "Version history" }
        (table("Versions, newest first", columns, found.transactions.iter().filter_map(row)))
        @if let Some(note) = oldest_block_note(explorer.reader()) { p.note { (note) } }
        @let next = found.next.map(|next| next.to_string());
        (Pager::by_time(&format!("/explorer/folders/{folder}"), &filters.clone().with("order", ""), next.as_deref(), true))
    }
}

/// Streams a file's stored bytes one chunk at a time. The download is aborted if a chunk that is still to be
/// sent is replaced or removed in the meantime.
pub(crate) async fn download(
    explorer: Explorer,
    Segment(text): Segment,
    UrlQuery(FolderQuery { path, .. }): UrlQuery<FolderQuery>,
) -> Result<Response> {
    let folder = parse_id("folder", &text)?;
    let name =
        utf8_percent_encode(path.names().last().map_or("", Name::as_str), NON_ALPHANUMERIC).to_string();
    let look = move |reader: &Reader| {
        let (inode, Inode { kind, contents, .. }, _) = find(reader, folder, &path)?;
        if kind == Kind::Directory {
            return Err(ExplorerError::BadParameters(format!(
                "cannot download {path}, because it is a directory"
            )));
        }
        Ok((inode, read(reader, folder, |entries| entries.chunks(inode, &contents))?, contents))
    };
    let (inode, chunks, contents) = explorer.read(look).await?;
    let size = contents.size as usize;
    let body = stream::iter(chunks.into_iter().enumerate()).map(move |(place, chunk)| {
        let bytes =
            read(explorer.reader(), folder, |entries| entries.piece(chunk.as_chunk(inode, place), chunk));
        let bytes = bytes.ok().filter(|bytes| bytes.len() == CHUNK_BYTES.min(size - place * CHUNK_BYTES));
        bytes.ok_or_else(|| std::io::Error::other("the file was changed or removed during the download"))
    });
    let end = if contents.plain_size.is_some() { ".age" } else { "" };
    let headers = [
        (header::CONTENT_TYPE, "application/octet-stream".to_owned()),
        (header::CONTENT_LENGTH, size.to_string()),
        (header::CONTENT_DISPOSITION, format!("attachment; filename*=UTF-8''{name}{end}")),
    ];
    Ok((headers, Body::from_stream(body)).into_response())
}
