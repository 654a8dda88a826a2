//! Single sign-on with one OpenID Connect provider.
//!
//! ```text
//!  bearer JWT ─────────────────────────► keys (signature, times, issuer, audience) ─► rules ─► Identity
//!  browser ─► login ─► provider ─► ID token ─┘  ▲                                                │
//!     ▲                   └──────► key_store ───┘                                                │
//!     └─────────────────────────── cookies ◄─ sessions ◄─────────────────────────────────────────┘
//! ```
//!
//! | File | Contents |
//! | --- | --- |
//! | `settings.rs` `rules.rs` | the `[sso]` table, and its mapping from claims to rights |
//! | `provider.rs` | every request to the provider |
//! | `keys.rs` `key_store.rs` | the verification of a JWT, and the provider's key rotation |
//! | `authenticator.rs` | [`Sso`], which the server's middleware asks about each request |
//! | `login.rs` `cookies.rs` `sessions.rs` `waiting.rs` | the explorer's login, whose routes are in `rpc/src/login_routes.rs` |

mod authenticator;
mod cookies;
mod error;
mod identity;
mod key_store;
mod keys;
mod login;
mod provider;
mod rules;
mod sessions;
mod settings;
mod waiting;

pub use authenticator::Sso;
pub use error::{JwtRefusal, LoginError, SsoError};
pub use identity::Identity;
pub use login::{
    CALLBACK_PATH, Callback, CompletedLogin, LOGIN_PATH, LOGOUT_PATH, LoginRedirect, LoginRequest, Logout,
    START_PATH, login_path,
};
pub use settings::SsoSettings;
