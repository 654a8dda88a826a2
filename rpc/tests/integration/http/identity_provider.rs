//! A small OpenID Connect provider on a loopback address, whose keys and ID tokens the tests choose.

use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use axum::routing::{get, post};
use axum::{Form, Json, Router};
use jsonwebtoken::jwk::Jwk;
use jsonwebtoken::{Algorithm, EncodingKey, Header, get_current_timestamp};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use tokio::net::TcpListener;
use tokio::runtime::Runtime;
use tokio::sync::watch;

type Fields = BTreeMap<String, String>;

/// A signing key and its id.
pub(crate) struct SigningKey(String, EncodingKey);

impl SigningKey {
    pub(crate) fn new(id: &str) -> Self {
        let pair = rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap();
        Self(id.to_owned(), EncodingKey::from_ec_der(&pair.serialize_der()))
    }

    fn public(&self) -> Jwk {
        let mut jwk = Jwk::from_encoding_key(&self.1, Algorithm::ES256).unwrap();
        jwk.common.key_id = Some(self.0.clone());
        jwk
    }
}

/// The provider's answers, and the requests that it has received.
pub(crate) struct Script {
    keys: Mutex<Vec<Jwk>>,
    /// The ID token for every code. The token endpoint answers once there is one.
    pub(crate) id_token: watch::Sender<Option<String>>,
    /// The form of each request to the token endpoint, with the header `authorization` as another field.
    pub(crate) exchanges: watch::Sender<Vec<Fields>>,
}

pub(crate) struct Provider {
    pub(crate) issuer: String,
    pub(crate) script: Arc<Script>,
    pub(crate) runtime: Runtime,
}

impl Provider {
    /// Starts a provider that fails every request for its keys until [`Self::publish`] is called.
    /// `more` has further or other fields of its discovery document.
    pub(crate) fn start(more: &Value) -> Self {
        let runtime = Runtime::new().unwrap();
        let listener = runtime.block_on(TcpListener::bind("127.0.0.1:0")).unwrap();
        let issuer = format!("http://{}/", listener.local_addr().unwrap());
        let discovery = json!({
            "issuer": issuer,
            "jwks_uri": format!("{issuer}keys"),
            "authorization_endpoint": format!("{issuer}authorize?tenant=bank"),
            "token_endpoint": format!("{issuer}token"),
            "end_session_endpoint": format!("{issuer}logout"),
        });
        let discovery = with(discovery, more);
        let script = Arc::new(Script {
            keys: Mutex::default(),
            id_token: watch::Sender::default(),
            exchanges: watch::Sender::default(),
        });
        let routes: Router = Router::new()
            .route("/.well-known/openid-configuration", get(move || async move { Json(discovery) }))
            .route("/keys", get(keys))
            .route("/token", post(token))
            .with_state(Arc::clone(&script));
        runtime.spawn(async move { axum::serve(listener, routes).await });
        Self { issuer, script, runtime }
    }

    pub(crate) fn publish(&self, keys: &[&SigningKey]) {
        *self.script.keys.lock().unwrap() = keys.iter().map(|key| key.public()).collect();
    }

    /// Signs a token for the audience `node`, with additional or other claims.
    pub(crate) fn sign(&self, key: &SigningKey, more: &Value) -> String {
        let expires = get_current_timestamp() + 3600;
        let claims = with(json!({ "iss": self.issuer, "aud": "node", "sub": "ann", "exp": expires }), more);
        let mut header = Header::new(Algorithm::ES256);
        header.kid = Some(key.0.clone());
        jsonwebtoken::encode(&header, &claims, &key.1).unwrap()
    }
}

/// Adds the fields of `more` to a JSON object, or replaces them.
pub(crate) fn with(mut object: Value, more: &Value) -> Value {
    object.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    object
}

async fn keys(State(script): State<Arc<Script>>) -> Result<Json<Value>, StatusCode> {
    let keys = script.keys.lock().unwrap().clone();
    if keys.is_empty() { Err(StatusCode::SERVICE_UNAVAILABLE) } else { Ok(Json(json!({ "keys": keys }))) }
}

async fn token(
    State(script): State<Arc<Script>>,
    headers: HeaderMap,
    Form(mut form): Form<Fields>,
) -> Json<Value> {
    if let Some(header) = headers.get("authorization") {
        form.insert("authorization".to_owned(), header.to_str().unwrap().to_owned());
    }
    script.exchanges.send_modify(|all| all.push(form));
    let mut id_token = script.id_token.subscribe();
    let id_token = Option::clone(&id_token.wait_for(Option::is_some).await.unwrap());
    Json(json!({ "id_token": id_token }))
}
