//! The web page of a directory, with links to download its files and a field to upload more.

use super::filesystem::listing;
use super::request::Request;
use crate::folder::Attributes;
use crate::system_time;
use axum::http::{StatusCode, Uri, header};
use axum::response::{IntoResponse, Response};
use base64::prelude::{BASE64_STANDARD, Engine};
use dav_server::davpath::DavPath;
use maud::{DOCTYPE, Html, html};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use quorate_rpc_types::folder::{Kind, Name};
use quorate_types::text::shown;

pub(super) async fn answer(request: &Request, uri: &Uri) -> Response {
    let Ok(path) = DavPath::from_uri(uri) else { return StatusCode::BAD_REQUEST.into_response() };
    let read = request.at(&path, |request, number| {
        Ok((listing(&request.relay, number)?, request.relay.folder().may_write()))
    });
    let Ok((children, may_write)) = read.await else {
        return (StatusCode::NOT_FOUND, "no such directory\n").into_response();
    };
    // Every URL path belongs to the folder, so the script and the style are inline.
    let nonce = BASE64_STANDARD.encode(rand::random::<[u8; 18]>());
    let policy = format!(
        "default-src 'none'; script-src 'nonce-{nonce}'; style-src 'nonce-{nonce}'; connect-src 'self'; img-src data:; \
         base-uri 'none'; frame-ancestors 'none'"
    );
    let title = shown(&String::from_utf8_lossy(path.as_bytes())).into_owned();
    let page = html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta name="viewport" content="width=device-width, initial-scale=1";
                meta name="color-scheme" content="light dark";
                title { (title) " · Quorate" }
                link rel="icon" href="data:,";
                style nonce=(nonce) { (Html::from_already_escaped_const(include_str!("page.css"))) }
            }
            body { main {
                h1 { "Shared folder " (title) }
                @if title != "/" { p { a href="../" { "↑ Parent directory" } } }
                @if children.is_empty() { p { "This directory is empty." } } @else { (table(&children)) }
                @match may_write {
                    Ok(()) => {
                        p { label for="files" { "Upload files " } input #files type="file" multiple; }
                        p #progress role="status" {}
                        script nonce=(nonce) { (Html::from_already_escaped_const(include_str!("page.js"))) }
                    }
                    Err(why) => p { "Uploads are disabled: " (why) "." },
                }
                footer { "The relay verifies all data from the chain against the validators' signatures. All times are in UTC." }
            } }
        }
    };
    ([(header::CONTENT_SECURITY_POLICY, policy)], page).into_response()
}

fn table(children: &[(Name, Attributes)]) -> Html {
    let is_file = |attributes: &Attributes| attributes.kind != Kind::Directory;
    let directories_first =
        [false, true].map(|wanted| children.iter().filter(move |(_, one)| is_file(one) == wanted));
    html! { table {
        thead { tr { th { "Name" } th.number { "Size (bytes)" } th { "Last written" } } }
        tbody { @for (name, attributes) in directories_first.into_iter().flatten() { tr {
            @let link = utf8_percent_encode(name.as_str(), NON_ALPHANUMERIC);
            @let text = shown(name.as_str());
            td { @if is_file(attributes) { a href=(link) download { (text) } } @else { a href={ (link) "/" } { (text) "/" } } }
            td.number { @if is_file(attributes) { (attributes.size) } }
            td { (humantime::format_rfc3339_seconds(system_time(attributes.changed_ms)).to_string().replace(['T', 'Z'], " ")) }
        } } }
    } }
}
