//! Serves a shared folder over WebDAV to the file managers of Windows, macOS and Linux, and as web pages to
//! browsers.
//!
//! | File | Contents |
//! | --- | --- |
//! | `mod.rs` | the listener, authentication and error responses |
//! | `request.rs` | the state that a request has seen, which becomes the conditions of its transaction |
//! | `filesystem.rs` | paths and properties, for `dav-server` |
//! | `file.rs` | a download or an upload |
//! | `transfer.rs` | COPY and MOVE |
//! | `locks.rs` | locks, as leases on the chain |
//! | `page.rs`, `page.js`, `page.css` | the directory listing for browsers |

mod file;
mod filesystem;
mod locks;
mod page;
mod request;
mod transfer;

use crate::error::FileError;
use crate::relay::Relay;
use axum::Router;
use axum::body::Body;
use axum::extract::{Request, State};
use axum::http::uri::Authority;
use axum::http::{HeaderMap, HeaderValue, Method, StatusCode, header};
use axum::response::{IntoResponse, Response};
use base64::prelude::{BASE64_STANDARD, Engine};
use dav_server::{DavConfig, DavHandler};
use std::io;
use std::net::{IpAddr, SocketAddr};
use tokio::net::TcpListener;

/// The number of bytes that a download reads at a time.
const READ_BYTES: usize = 256 * 1024;
/// The maximum size of a response that is not a download. Such a response is buffered, so that a late error
/// can replace it.
const RESPONSE_BYTES_MAX: usize = 256 * 1024 * 1024;

#[derive(Clone)]
struct Server {
    relay: Relay,
    handler: DavHandler,
    /// The hash of the password, which is kept because hashes are compared in constant time.
    password: Option<blake3::Hash>,
}

/// Binds the WebDAV server. Returns its address and the future that serves until `stop` completes. Every
/// accepted client writes with the file relay's keys.
///
/// # Errors
/// Fails if the address cannot be bound, or if it is not a loopback address and there is no password.
pub async fn bind(
    relay: Relay,
    address: SocketAddr,
    password: Option<&str>,
    stop: impl Future<Output = ()> + Send + 'static,
) -> io::Result<(SocketAddr, impl Future<Output = io::Result<()>>)> {
    if password.is_none() && !address.ip().is_loopback() {
        return Err(io::Error::other(
            "other machines could access the folder at this address without a password. Set --password-file, \
             or listen on a loopback address such as 127.0.0.1",
        ));
    }
    let handler = DavHandler::builder().read_buf_size(READ_BYTES).hide_symlinks(true);
    let password = password.map(|text| blake3::hash(text.as_bytes()));
    let routes = Router::new().fallback(answer).with_state(Server {
        relay,
        handler: handler.build_handler(),
        password,
    });
    let listener = TcpListener::bind(address).await?;
    let address = listener.local_addr()?;
    let listener = axum::serve::ListenerExt::tap_io(listener, |stream| drop(stream.set_nodelay(true)));
    Ok((address, axum::serve(listener, routes).with_graceful_shutdown(stop).into_future()))
}

impl Server {
    /// Returns the response for a client that may not use the server, or `None` if it may.
    fn refusal(&self, headers: &HeaderMap) -> Option<Response> {
        let text = |name| headers.get(name).and_then(|value: &HeaderValue| value.to_str().ok());
        let Some(password) = self.password else {
            // Check the host name to prevent DNS rebinding.
            let host = text(header::HOST).and_then(|host| host.parse::<Authority>().ok());
            let is_own =
                |host: &str| host == "localhost" || host.trim_matches(['[', ']']).parse::<IpAddr>().is_ok();
            let refused = (
                StatusCode::FORBIDDEN,
                "a relay without a password accepts only `localhost` or an IP address as the host name. \
                 Connect to localhost or 127.0.0.1, or start the relay with --password-file\n",
            );
            return (!host.is_some_and(|host| is_own(host.host()))).then(|| refused.into_response());
        };
        let given = text(header::AUTHORIZATION)
            .and_then(|text| BASE64_STANDARD.decode(text.strip_prefix("Basic ")?).ok());
        let given = given.and_then(|both| both.splitn(2, |byte| *byte == b':').nth(1).map(blake3::hash));
        let asked = [(header::WWW_AUTHENTICATE, "Basic realm=\"Quorate\", charset=\"UTF-8\"")];
        (given != Some(password)).then(|| {
            let message = "the password is missing or wrong. Enter any user name, and the password from the \
                           relay's --password-file\n";
            (StatusCode::UNAUTHORIZED, asked, message).into_response()
        })
    }
}

/// Buffers a whole response body.
async fn complete(body: Body) -> Result<Body, FileError> {
    let bytes = axum::body::to_bytes(body, RESPONSE_BYTES_MAX).await;
    bytes.map(Body::from).map_err(|error| FileError::Node(format!("cannot complete the response: {error}")))
}

async fn answer(State(server): State<Server>, request: Request) -> Response {
    if let Some(refusal) = server.refusal(request.headers()) {
        return refusal;
    }
    let state = request::Request::new(server.relay, request.method(), request.uri(), request.headers());
    let mut response = match state.run(|request| request.relay.folder().catch_up()).await {
        Err(_) => StatusCode::INTERNAL_SERVER_ERROR.into_response(),
        Ok(()) if request.method() == Method::GET && request.uri().path().ends_with('/') => {
            page::answer(&state, request.uri()).await
        }
        Ok(()) => {
            let config =
                DavConfig::new().filesystem(Box::new(state.clone())).locksystem(Box::new(state.clone()));
            server.handler.handle_with(config, request).await.map(Body::new)
        }
    };
    if state.method != Method::GET {
        let (head, body) = response.into_parts();
        let body = complete(body).await.map_err(|error| state.fail(error));
        response = Response::from_parts(head, body.unwrap_or_default());
    }
    // `dav-server` has few error kinds, reports no causes and ignores some errors, so use the recorded one.
    if let Some((status, error)) = state.failure() {
        response = (status, [(header::CONNECTION, "close")], format!("{error}\n")).into_response();
    } else if state.method == Method::PUT && state.modified_ms.is_some() && response.status().is_success() {
        // This confirms the modification time that rclone and Nextcloud's clients send in the header of the same name.
        response.headers_mut().insert("x-oc-mtime", HeaderValue::from_static("accepted"));
    }
    // Scripts in files that others have stored must not run on this origin, where they could write with our keys.
    let headers = response.headers_mut();
    headers
        .entry(header::CONTENT_SECURITY_POLICY)
        .or_insert(HeaderValue::from_static("sandbox; default-src 'none'"));
    headers.insert(header::X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    headers.insert("cross-origin-resource-policy", HeaderValue::from_static("same-origin"));
    headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("no-cache"));
    response
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_endless_response_becomes_an_error() {
        let part = bytes::Bytes::from(vec![0; 1024 * 1024]);
        let endless =
            Body::from_stream(futures::stream::repeat_with(move || Ok::<_, io::Error>(part.clone())));
        let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
        assert!(matches!(runtime.block_on(complete(endless)), Err(FileError::Node(_))));
    }
}
