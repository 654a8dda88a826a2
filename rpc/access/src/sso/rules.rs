//! Maps the claims of a verified token to rights. The first rule that matches decides.

use crate::account_limit::AccountLimit;
use crate::private_access::PrivateAccess;
use crate::rights::{Rights, RightsError};
use crate::sso::error::JwtRefusal;
use crate::sso::keys::Claims;
use quorate_types::{AccountId, OrganisationId};
use serde::Deserialize;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The claims whose value is a list of words in one string.
const SCOPE_CLAIMS: [&str; 2] = ["scope", "scp"];

/// One `[[sso.rule]]` table.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Rule {
    /// The value that each of these claims must have or contain.
    when: BTreeMap<String, String>,
    #[serde(default)]
    read: bool,
    #[serde(default)]
    submit: bool,
    #[serde(default)]
    metrics: bool,
    #[serde(default)]
    admin: bool,
    private: Option<PrivateAccess>,
    accounts: Option<BTreeSet<AccountId>>,
    accounts_claim: Option<String>,
    organisation: Option<OrganisationId>,
    organisation_claim: Option<String>,
}

impl Rule {
    /// Checks that the rule has at most one limit, and that it fits the rights.
    pub(super) fn validate(&self) -> Result<(), String> {
        if self.limits() > 1 {
            return Err(
                "set only one of accounts, accounts_claim, organisation and organisation_claim".to_owned()
            );
        }
        let rights = self.unlimited();
        if self.limits() == 1 && rights != Rights::new(self.read, self.submit) {
            return Err(RightsError::LimitWithOtherRights.to_string());
        }
        let limit = self.accounts.clone().map(AccountLimit::Accounts);
        Rights { limit, ..rights }.validate().map_err(|error| error.to_string())
    }

    /// Returns whether the rule gives unlimited rights to everybody whom the provider knows.
    pub(super) fn is_for_everybody(&self) -> bool {
        self.when.is_empty() && self.limits() == 0 && self.unlimited() != Rights::default()
    }

    /// Returns whether `later` can never apply, because this rule matches everybody whom it matches.
    pub(super) fn shadows(&self, later: &Self) -> bool {
        self.when.iter().all(|(name, wanted)| later.when.get(name) == Some(wanted))
    }

    /// Returns whether the two rules differ in more than their conditions.
    pub(super) fn has_other_rights_than(&self, other: &Self) -> bool {
        *self != Self { when: self.when.clone(), ..other.clone() }
    }

    fn limits(&self) -> usize {
        let fixed = [self.accounts.is_some(), self.organisation.is_some()];
        let claimed = [self.accounts_claim.is_some(), self.organisation_claim.is_some()];
        fixed.into_iter().chain(claimed).filter(|is_set| *is_set).count()
    }

    fn unlimited(&self) -> Rights {
        Rights {
            metrics: self.metrics,
            admin: self.admin,
            private: self.private.clone(),
            ..Rights::new(self.read, self.submit)
        }
    }

    fn matches(&self, claims: &Claims) -> bool {
        self.when.iter().all(|(name, wanted)| {
            values(claims, name).iter().any(|value| match value {
                Value::String(text) if SCOPE_CLAIMS.contains(&name.as_str()) => {
                    text.split(' ').any(|word| word == wanted)
                }
                Value::String(text) => text == wanted,
                Value::Bool(flag) => wanted.parse::<bool>() == Ok(*flag),
                Value::Number(number) => number.to_string() == *wanted,
                _ => false,
            })
        })
    }

    /// Returns the rule's rights with their limit, or `None` if the limit's claim is missing or invalid.
    fn limited(&self, claims: &Claims) -> Option<Rights> {
        let limit = if let Some(name) = &self.accounts_claim {
            let accounts = words(claims, name)?.into_iter().map(|word| word.parse::<AccountId>().ok());
            Some(AccountLimit::Accounts(accounts.collect::<Option<_>>()?))
        } else if let Some(name) = &self.organisation_claim {
            let [word] = <[&str; 1]>::try_from(words(claims, name)?).ok()?;
            Some(AccountLimit::Organisation(word.parse().ok()?))
        } else {
            let accounts = self.accounts.clone().map(AccountLimit::Accounts);
            accounts.or(self.organisation.map(AccountLimit::Organisation))
        };
        let rights = Rights { limit, ..self.unlimited() };
        rights.validate().is_ok().then_some(rights)
    }
}

/// Returns the rights of the first rule that matches. If its limit cannot be applied, no later rule is tried, because that
/// might give more. The token also gets no rights if a later rule with other rights matches it, but can never apply
/// because the first rule [shadows](Rule::shadows) it.
pub(super) fn rights(rules: &[Rule], claims: &Claims, subject: &Arc<str>) -> Result<Rights, JwtRefusal> {
    let no_rights = || JwtRefusal::NoRights(Arc::clone(subject));
    let mut matching = rules.iter().filter(|rule| rule.matches(claims));
    let rule = matching.next().ok_or_else(no_rights)?;
    let is_ambiguous = matching.any(|later| rule.shadows(later) && rule.has_other_rights_than(later));
    if is_ambiguous || rule.unlimited() == Rights::default() {
        return Err(no_rights());
    }
    rule.limited(claims).ok_or_else(|| JwtRefusal::Limit(Arc::clone(subject)))
}

/// Finds a claim. A dot may be part of a name, as in a URL, or may lead into an object, as in `realm_access.roles`.
fn claim<'a>(claims: &'a Claims, name: &str) -> Option<&'a Value> {
    claims.get(name).or_else(|| {
        name.match_indices('.')
            .find_map(|(dot, _)| claim(claims.get(&name[..dot])?.as_object()?, &name[dot + 1..]))
    })
}

/// Returns the items of a claim that is an array, or else its only value.
fn values<'a>(claims: &'a Claims, name: &str) -> &'a [Value] {
    match claim(claims, name) {
        Some(Value::Array(items)) => items,
        Some(value) => std::slice::from_ref(value),
        None => &[],
    }
}

/// Splits a claim's strings at commas and spaces, because some directories have no lists. Returns `None` if the claim has
/// other values.
fn words<'a>(claims: &'a Claims, name: &str) -> Option<Vec<&'a str>> {
    let texts: Vec<&str> = values(claims, name).iter().map(Value::as_str).collect::<Option<_>>()?;
    Some(texts.into_iter().flat_map(|text| text.split([',', ' '])).filter(|word| !word.is_empty()).collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn apply(rules: &Value, claims: &Value) -> Result<Rights, &'static str> {
        let rules = Vec::<Rule>::deserialize(rules).unwrap();
        rights(&rules, claims.as_object().unwrap(), &Arc::from("ann")).map_err(|refusal| refusal.reason())
    }

    #[test]
    fn only_the_users_of_a_hidden_rule_with_other_rights_are_refused() {
        let rules = json!([
            { "when": { "group": "staff" }, "read": true, "submit": true },
            { "when": { "group": "staff" }, "read": true, "submit": true },
            { "when": { "group": "staff", "role": "trainee" }, "read": true },
        ]);
        assert_eq!(apply(&rules, &json!({ "group": "staff" })), Ok(Rights::new(true, true)));
        assert_eq!(apply(&rules, &json!({ "group": "staff", "role": "trainee" })), Err("no_rights"));
    }

    #[test]
    fn conditions_find_the_claims_of_common_providers() {
        let claims = json!({
            "realm_access": { "roles": ["auditor", "teller"] },
            "resource_access": { "ledger.bank": { "roles": ["clerk"] } },
            "https://bank.example/roles": ["customer"],
            "scope": "openid ledger.read",
            "department": "not audit",
            "email_verified": true,
            "level": 2,
        });
        for (when, is_match) in [
            (json!({ "realm_access.roles": "teller", "email_verified": "true", "level": "2" }), true),
            (json!({ "resource_access.ledger.bank.roles": "clerk" }), true),
            (json!({ "https://bank.example/roles": "customer" }), true),
            (json!({ "scope": "ledger.read" }), true),
            (json!({}), true),
            (json!({ "realm_access.roles": "teller", "email_verified": "false" }), false),
            (json!({ "realm_access.roles": "audit" }), false),
            (json!({ "realm_access": "roles" }), false),
            (json!({ "department": "audit" }), false),
            (json!({ "missing": "" }), false),
        ] {
            let expected = if is_match { Ok(Rights::new(true, false)) } else { Err("no_rights") };
            assert_eq!(apply(&json!([{ "when": when, "read": true }]), &claims), expected, "{when}");
        }
    }

    #[test]
    fn the_first_matching_rule_decides_and_a_bad_limit_gives_nothing() {
        let rules = json!([
            { "when": { "role": "blocked" } },
            { "when": { "role": "customer" }, "read": true, "accounts_claim": "accounts" },
            { "when": { "role": "company" }, "read": true, "organisation_claim": "company" },
            { "when": {}, "read": true, "submit": true },
        ]);
        let limit = |claims: Value| apply(&rules, &claims).map(|rights| rights.limit);
        let one = AccountId([1; 32]);
        let two = AccountId([2; 32]);
        let both = Ok(Some(AccountLimit::Accounts([one, two].into())));
        assert_eq!(limit(json!({ "role": "customer", "accounts": [one, two.bech32m()] })), both);
        assert_eq!(limit(json!({ "role": "customer", "accounts": format!("{one}, {two}") })), both);
        let too_many: Vec<_> = (0..257).map(|id| format!("{id:064}")).collect();
        for bad in [json!(null), json!([]), json!(""), json!([one, "all"]), json!([one, 7]), json!(too_many)]
        {
            assert_eq!(limit(json!({ "role": "customer", "accounts": bad })), Err("bad_limit"), "{bad}");
        }
        assert_eq!(limit(json!({ "role": "customer" })), Err("bad_limit"));
        let company = OrganisationId([3; 32]);
        let limited = Ok(Some(AccountLimit::Organisation(company)));
        assert_eq!(limit(json!({ "role": "company", "company": company })), limited);
        assert_eq!(limit(json!({ "role": "company", "company": [company, company] })), Err("bad_limit"));
        assert_eq!(limit(json!({ "role": ["customer", "blocked"] })), Err("no_rights"));
        assert_eq!(limit(json!({})), Ok(None));
    }
}
