//! Decides who may use a node's API, and records who did.
//!
//! This crate is internal to Quorate and has no stable API.
//!
//! It serves no HTTP. `quorate-config` builds a [`ServerConfig`] from the node's settings, and the server in `quorate-rpc`
//! applies it to each connection and request.
//!
//! ```text
//!  API token ──────────────► LiveTokens ─┐
//!  JWT or session cookie ──► Sso ────────┴─► Rights ─► Grant ─► the checks of each call
//!  client certificate ─────► Tls ────────────────────────┘
//! ```
//!
//! | File | Contents |
//! | --- | --- |
//! | `server_config.rs` | the address, limits and credentials of one API port |
//! | `tokens.rs` `live_tokens.rs` | API tokens, and their replacement while a server runs |
//! | `sso/` | single sign-on with an OpenID Connect provider |
//! | `tls.rs` `client_certificate.rs` `certificate_name.rs` | the server's TLS files, and the revocation of client certificates |
//! | `rights.rs` `account_limit.rs` `private_access.rs` | the rights that a credential can have |
//! | `grant.rs` `permission.rs` | the caller of one request, and its permissions |
//! | `client_network.rs` | the address by which limits tell clients apart |
//! | `audit/` | the audit log and its verification |

mod account_limit;
pub mod audit;
mod certificate_name;
mod client_certificate;
mod client_network;
mod grant;
mod live_tokens;
mod permission;
mod private_access;
mod rights;
mod server_config;
pub mod sso;
mod tls;
mod tokens;

pub use account_limit::AccountLimit;
pub use client_certificate::{ClientCertificate, handshake_refusal};
pub use client_network::client_network;
pub use grant::{Grant, TokenRefusal};
pub use live_tokens::LiveTokens;
pub use permission::{Allowed, Forbidden, Scope};
pub use private_access::{Collections, PrivateAccess, PrivateAccessError, PrivateGrant, PrivateRight};
pub use rights::{Rights, RightsError};
pub use server_config::{DemoAccount, Lockout, ServerConfig};
pub use tls::{ALPN_HTTP2, CurrentTls, Tls, TlsError, TlsFiles, TlsPoll};
pub use tokens::{Token, Tokens, bearer_jwt, is_password};
