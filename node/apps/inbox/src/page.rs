//! Serves the inbox page, on which people approve payment requests: the files in `page/`, the explorer's stylesheet,
//! and the SDK's WebAssembly module.
//!
//! The page uses only relative URLs, so a reverse proxy can serve it below any path.

use axum::Router;
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::get;

/// The content security policy. It allows only files from the page's own server, and no inline script or framing.
const POLICY: &str = "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; style-src 'self'; connect-src 'self'; \
                      img-src data:; form-action 'none'; base-uri 'none'; frame-ancestors 'none'";

const SCRIPT: &str = "text/javascript; charset=utf-8";
const STYLE: &str = "text/css; charset=utf-8";

/// The path, the content type and the content of each file.
static FILES: [(&str, &str, &[u8]); 12] = [
    ("/", "text/html; charset=utf-8", include_bytes!("../page/index.html")),
    ("/style.css", STYLE, include_bytes!("../../../../rpc/explorer/assets/style.css")),
    ("/inbox.css", STYLE, include_bytes!("../page/inbox.css")),
    ("/board.js", SCRIPT, include_bytes!("../page/board.js")),
    ("/cards.js", SCRIPT, include_bytes!("../page/cards.js")),
    ("/core.js", SCRIPT, include_bytes!("../page/core.js")),
    ("/dialog.js", SCRIPT, include_bytes!("../page/dialog.js")),
    ("/dom.js", SCRIPT, include_bytes!("../page/dom.js")),
    ("/main.js", SCRIPT, include_bytes!("../page/main.js")),
    ("/queue.js", SCRIPT, include_bytes!("../page/queue.js")),
    ("/signers.js", SCRIPT, include_bytes!("../page/signers.js")),
    ("/core.wasm", "application/wasm", include_bytes!("../../../../rpc/sdk/python/src/quorate/core.wasm")),
];

/// Returns the routes of the page's static files. They need no token, because they are the same on every server.
pub(crate) fn routes() -> Router {
    FILES.iter().fold(Router::new(), |router, &(path, content_type, content)| {
        let tag = format!("\"{}\"", blake3::hash(content).to_hex());
        let handler =
            move |request: HeaderMap| std::future::ready(respond(&request, &tag, content_type, content));
        router.route(path, get(handler))
    })
}

/// Returns a file, or only its headers if the browser already has the version with this entity tag.
fn respond(request: &HeaderMap, tag: &str, content_type: &str, content: &'static [u8]) -> Response {
    let headers = [
        (header::CONTENT_TYPE, content_type),
        (header::ETAG, tag),
        (header::CACHE_CONTROL, "no-cache"),
        (header::CONTENT_SECURITY_POLICY, POLICY),
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
        (header::REFERRER_POLICY, "no-referrer"),
    ];
    if request.get(header::IF_NONE_MATCH).is_some_and(|known| known == tag) {
        return (StatusCode::NOT_MODIFIED, headers).into_response();
    }
    (headers, content).into_response()
}
