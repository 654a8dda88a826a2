//! Embeds the stylesheet, scripts and WebAssembly verifier from the `assets/` directory.
//!
//! Each URL contains a hash of the file's content, so browsers can cache a file indefinitely.

use axum::http::header;
use axum::response::{IntoResponse, Response};
use std::sync::LazyLock;

/// A static file that is embedded in the program, such as a script or the stylesheet.
pub(crate) struct Asset {
    /// A prefix of the content's hash in hex, which is part of the file's URL.
    version: String,
    name: &'static str,
    kind: &'static str,
    pub(crate) content: &'static [u8],
}

const SCRIPTS: &str = "text/javascript; charset=utf-8";

pub(crate) static STYLE: LazyLock<Asset> = LazyLock::new(|| {
    Asset::new("style.css", "text/css; charset=utf-8", include_bytes!("../assets/style.css"))
});
pub(crate) static LIVE: LazyLock<Asset> =
    LazyLock::new(|| Asset::new("live.js", SCRIPTS, include_bytes!("../assets/live.js")));
/// The script of the verification page, after the views that it calls.
pub(crate) static VERIFY: LazyLock<Asset> = LazyLock::new(|| {
    let script = concat!(
        include_str!("../assets/views/text.js"),
        include_str!("../assets/views/verdicts.js"),
        include_str!("../assets/verify.js"),
    );
    Asset::new("verify.js", SCRIPTS, script.as_bytes())
});
/// The JavaScript wrapper through which the verification page calls the WebAssembly verifier.
pub(crate) static VERIFIER: LazyLock<Asset> =
    LazyLock::new(|| Asset::new("verifier.js", SCRIPTS, include_bytes!("../assets/verifier.js")));
/// The WebAssembly verifier, which `rpc/wasm_modules.py` compiles.
pub(crate) static MODULE: LazyLock<Asset> = LazyLock::new(|| {
    Asset::new("verifier.wasm", "application/wasm", include_bytes!("../assets/verifier.wasm"))
});

impl Asset {
    fn new(name: &'static str, kind: &'static str, content: &'static [u8]) -> Self {
        let hash = blake3::hash(content).to_hex();
        Self { version: hash.chars().take(16).collect(), name, kind, content }
    }

    /// Returns the file's URL path, which includes its version.
    pub(crate) fn path(&self) -> String {
        format!("/explorer/assets/{}/{}", self.version, self.name)
    }

    /// Returns the route of the file below `/explorer`. The version's segment is named `id`, because the router
    /// requires the same name as in `/assets/{id}`, the page of a ledger asset.
    pub(crate) fn route(&self) -> String {
        format!("/assets/{{id}}/{}", self.name)
    }

    /// Returns the file. A request for another version comes from a page of an older or newer node. It receives this
    /// version, marked as not cacheable.
    pub(crate) fn response(&self, version: &str) -> Response {
        let keep = if version == self.version { "public, max-age=31536000, immutable" } else { "no-store" };
        ([(header::CONTENT_TYPE, self.kind), (header::CACHE_CONTROL, keep)], self.content).into_response()
    }
}
