//! The `[sso]` table of a node's settings, and its validation.

use crate::sso::error::SsoError;
use crate::sso::rules::Rule;
use serde::Deserialize;
use std::ops::RangeInclusive;
use std::path::PathBuf;
use url::{Host, Url};

/// The range of every setting in seconds, which ends at a day.
const SECONDS: RangeInclusive<u64> = 1..=86_400;

/// The settings of single sign-on, which are deserialised from the `[sso]` table of `config.toml`.
/// `docs/operating/single-sign-on.md` describes its keys.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SsoSettings {
    pub(super) issuer: String,
    pub(super) audience: String,
    pub(super) ca_file: Option<PathBuf>,
    pub(super) proxy: Option<String>,
    #[serde(default = "five_minutes")]
    pub(super) key_refresh_s: u64,
    #[serde(default = "one_hour")]
    pub(super) key_lifetime_s: u64,
    pub(super) explorer: Option<ExplorerSettings>,
    #[serde(default, rename = "rule")]
    pub(super) rules: Vec<Rule>,
}

/// The `[sso.explorer]` table, which gives the explorer a login.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ExplorerSettings {
    url: String,
    pub(super) client_id: String,
    pub(super) client_secret_file: Option<PathBuf>,
    #[serde(default = "usual_scope")]
    pub(super) scope: String,
    #[serde(default = "one_hour")]
    pub(super) session_s: u64,
}

const fn five_minutes() -> u64 {
    300
}

const fn one_hour() -> u64 {
    3600
}

fn usual_scope() -> String {
    "openid profile".to_owned()
}

impl SsoSettings {
    /// Validates the settings without reading a file or contacting the provider.
    ///
    /// # Errors
    /// Fails for the first invalid setting, and names it.
    pub fn validate(&self) -> Result<(), SsoError> {
        web_url("issuer", &self.issuer)?;
        require(!self.audience.is_empty(), "audience must not be empty")?;
        self.proxy()?;
        seconds("key_refresh_s", self.key_refresh_s)?;
        seconds("key_lifetime_s", self.key_lifetime_s)?;
        require(self.key_refresh_s <= self.key_lifetime_s, "key_refresh_s must not exceed key_lifetime_s")?;
        if let Some(explorer) = &self.explorer {
            explorer.url()?;
            require(!explorer.client_id.is_empty(), "explorer.client_id must not be empty")?;
            require(
                explorer.scope.split(' ').any(|word| word == "openid"),
                "explorer.scope must include openid",
            )?;
            seconds("explorer.session_s", explorer.session_s)?;
        }
        require(!self.rules.is_empty(), "no login would have any rights. Add a [[sso.rule]] table")?;
        for (rule, number) in self.rules.iter().zip(1_usize..) {
            rule.validate().map_err(|problem| SsoError(format!("rule {number}: {problem}")))?;
        }
        Ok(())
    }

    /// Describes the settings that are valid, but unsafe for production.
    #[must_use]
    pub fn warnings(&self) -> Vec<String> {
        let mut warnings = Vec::new();
        if let Some(index) = self.rules.iter().position(Rule::is_for_everybody) {
            warnings.push(format!(
                "[sso] rule {} gives rights without a limit to every user of the identity provider. Add a condition \
                 to its `when`",
                index + 1
            ));
        }
        for (index, rule) in self.rules.iter().enumerate() {
            if let Some(earlier) = self.rules[..index].iter().position(|earlier| earlier.shadows(rule))
                && self.rules[earlier].has_other_rights_than(rule)
            {
                warnings.push(format!(
                    "[sso] rule {} never applies, because rule {} matches all its users first, so the node refuses those \
                     users. Move it up or remove it",
                    index + 1,
                    earlier + 1
                ));
            }
        }
        if self.explorer.as_ref().is_some_and(|explorer| explorer.client_id == self.audience) {
            let warning = "[sso] audience equals explorer.client_id, so the API also accepts ID tokens. Give the API \
                           an audience of its own";
            warnings.push(warning.to_owned());
        }
        warnings
    }

    /// Returns the paths of the files that the settings name, as they are written there.
    #[must_use]
    pub fn files(&self) -> Vec<PathBuf> {
        self.ca_file.iter().cloned().chain(self.secret_file()).collect()
    }

    /// Returns the path of the file with the client secret, as it is written in the settings.
    #[must_use]
    pub fn secret_file(&self) -> Option<PathBuf> {
        self.explorer.as_ref()?.client_secret_file.clone()
    }

    /// Parses the proxy's URL. The error does not repeat it, because it may contain a password.
    pub(super) fn proxy(&self) -> Result<Option<ureq::Proxy>, SsoError> {
        let Some(url) = &self.proxy else { return Ok(None) };
        let proxy = ureq::Proxy::new(url).ok().filter(|_| url.starts_with("http://"));
        require(proxy.is_some(), "proxy must be a URL such as \"http://proxy.bank.example:3128\"")?;
        Ok(proxy)
    }
}

impl ExplorerSettings {
    /// Returns the URL at which browsers reach the node.
    pub(super) fn url(&self) -> Result<Url, SsoError> {
        let url = web_url("explorer.url", &self.url)?;
        require(
            url.path() == "/",
            "explorer.url must have no path, as in \"https://node.bank.example:26600\"",
        )?;
        Ok(url)
    }
}

fn require(is_valid: bool, problem: &str) -> Result<(), SsoError> {
    if is_valid { Ok(()) } else { Err(SsoError(problem.to_owned())) }
}

fn seconds(name: &str, value: u64) -> Result<(), SsoError> {
    require(
        SECONDS.contains(&value),
        &format!("{name} must be from {} to {}", SECONDS.start(), SECONDS.end()),
    )
}

/// Parses a setting that names a web server.
fn web_url(name: &str, text: &str) -> Result<Url, SsoError> {
    let is_plain = !text.contains(['@', '?', '#', '\\']) && text.bytes().all(|byte| byte.is_ascii_graphic());
    Url::parse(text).ok().filter(|url| is_plain && is_protected(url)).ok_or_else(|| {
        SsoError(format!(
            "{name} must be an https:// URL without a user name, query or fragment. http:// is accepted only for \
             localhost and loopback addresses"
        ))
    })
}

/// Returns whether requests to a URL are encrypted, or stay on this machine.
pub(super) fn is_protected(url: &Url) -> bool {
    let is_loopback = match url.host() {
        Some(Host::Domain(name)) => name == "localhost",
        Some(Host::Ipv4(address)) => address.is_loopback(),
        Some(Host::Ipv6(address)) => address.is_loopback(),
        None => false,
    };
    url.scheme() == "https" || (url.scheme() == "http" && is_loopback)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    fn settings(changes: &Value) -> SsoSettings {
        let rules = json!([{ "when": { "role": "auditor" }, "read": true }]);
        let mut table = json!({ "issuer": "https://login.example/", "audience": "node", "rule": rules });
        table.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
        serde_json::from_value(table).unwrap()
    }

    #[test]
    fn an_invalid_setting_is_named() {
        for issuer in ["https://login.example/realms/bank", "http://localhost:8080", "http://[::1]"] {
            assert_eq!(settings(&json!({ "issuer": issuer })).validate(), Ok(()));
        }
        let explorer = |url: &str, scope: &str| json!({ "url": url, "client_id": "a", "scope": scope });
        let rule = |rule: Value| json!({ "rule": [rule] });
        for (changes, expected) in [
            (json!({ "issuer": "http://login.example" }), "issuer must"),
            (json!({ "issuer": "http://localhost.example" }), "issuer must"),
            (json!({ "issuer": "https://login.example?tenant=1" }), "issuer must"),
            (json!({ "audience": "" }), "audience must"),
            (json!({ "proxy": "socks5://proxy.example" }), "proxy must"),
            (json!({ "key_refresh_s": 0 }), "key_refresh_s must be from"),
            (json!({ "key_lifetime_s": 10 }), "key_refresh_s must not"),
            (json!({ "explorer": explorer("http://node.example", "openid") }), "explorer.url must be"),
            (json!({ "explorer": explorer("https://node.example/a", "openid") }), "explorer.url must have"),
            (json!({ "explorer": explorer("https://node.example", "profile") }), "explorer.scope"),
            (json!({ "rule": [] }), "no login"),
            (rule(json!({ "when": {}, "accounts": [] })), "rule 1: a limit must"),
            (rule(json!({ "when": {}, "accounts_claim": "a", "admin": true })), "rule 1: a limit to"),
            (
                rule(json!({ "when": {}, "accounts_claim": "a", "organisation_claim": "b" })),
                "rule 1: set only",
            ),
        ] {
            let error = settings(&changes).validate().unwrap_err().to_string();
            assert!(error.starts_with(expected), "{changes}: {error}");
        }
    }

    #[test]
    fn rights_for_everybody_and_a_shared_audience_are_unsafe() {
        let customers = json!({ "when": {}, "read": true, "accounts_claim": "accounts" });
        assert!(settings(&json!({ "rule": [customers] })).warnings().is_empty());
        let explorer = json!({ "url": "https://node.example", "client_id": "node" });
        let open = settings(&json!({ "explorer": explorer, "rule": [{ "when": {}, "read": true }] }));
        assert_eq!(open.warnings().len(), 2);
    }

    #[test]
    fn a_rule_that_an_earlier_one_hides_is_reported_unless_it_has_the_same_rights() {
        let staff = json!({ "when": { "group": "staff" }, "read": true });
        let suspended = json!({ "when": { "group": "staff", "suspended": "true" } });
        assert!(settings(&json!({ "rule": [suspended, staff, staff] })).warnings().is_empty());
        let hiding = settings(&json!({ "rule": [staff, suspended] }));
        assert_eq!(hiding.validate(), Ok(()));
        let warnings = hiding.warnings();
        assert!(warnings[0].contains("rule 2 never applies, because rule 1"), "{warnings:?}");
    }
}
