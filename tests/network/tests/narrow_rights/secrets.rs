//! The data of other accounts that no response may contain, in every encoding that the node uses.

use base64::prelude::{BASE64_STANDARD_NO_PAD, Engine};
use quorate_types::AccountId;
use quorate_types::contracts::account_address;
use std::cell::RefCell;
use std::collections::BTreeSet;

/// Each secret is a list of its forms. The first one names it.
pub(super) struct Secrets {
    all: Vec<Vec<String>>,
    /// The names of the secrets that the token without a limit has received.
    found: RefCell<BTreeSet<String>>,
}

/// Converts each byte to one character, so that binary data can be searched as text.
fn latin1(bytes: &[u8]) -> String {
    bytes.iter().copied().map(char::from).collect()
}

/// Returns bytes as they are, in hexadecimal, and in Base64 at each of the three possible offsets.
fn encodings(bytes: &[u8]) -> Vec<String> {
    let base64 = (0..3).map(|skipped| {
        let rest = &bytes[skipped..];
        BASE64_STANDARD_NO_PAD.encode(&rest[..rest.len() / 3 * 3])
    });
    // A short form would occur by chance.
    [hex::encode(bytes), latin1(bytes)].into_iter().chain(base64.filter(|form| form.len() >= 8)).collect()
}

impl Secrets {
    pub(super) fn new(accounts: &[AccountId], amounts: &[u128], texts: &[&str]) -> Self {
        let of_account = |account: &AccountId| {
            let address = account_address(*account);
            let written = vec![account.bech32m(), address.checksummed()];
            [written, encodings(&account.0), encodings(&address.0)].concat()
        };
        let of_amount = |amount: &u128| {
            let length = 16 - amount.leading_zeros() as usize / 8;
            // Borsh writes the lowest byte first, and Ethereum the highest.
            let borsh = amount.to_le_bytes();
            let word = amount.to_be_bytes();
            let written = vec![amount.to_string(), format!("{amount:x}")];
            [written, encodings(&borsh[..length]), encodings(&word[16 - length..])].concat()
        };
        let mut all: Vec<_> = accounts.iter().map(of_account).chain(amounts.iter().map(of_amount)).collect();
        all.extend(texts.iter().map(|text| encodings(text.as_bytes())));
        // A proof of the state has the hashes of its neighbours, from which their balances can be guessed.
        all.push([r#"{"state":["#, r#""entries":[{"key""#].map(str::to_owned).to_vec());
        Self { all, found: RefCell::default() }
    }

    /// Returns the names of the secrets that a response contains, unless the request has them too.
    fn revealed(&self, request: &str, response: &[u8]) -> Vec<String> {
        // The explorer splits numbers into groups of digits.
        let response = latin1(response).replace(r#"<span class="group">"#, "").replace("</span>", "");
        let has = |text: &str, forms: &[String]| forms.iter().any(|form| text.contains(form.as_str()));
        let revealed = self.all.iter().filter(|forms| has(&response, forms) && !has(request, forms));
        revealed.map(|forms| forms[0].clone()).collect()
    }

    /// Checks the response to a request with a narrow token.
    pub(super) fn assert_absent(&self, request: &str, response: &[u8]) {
        let revealed = self.revealed(request, response);
        assert!(revealed.is_empty(), "{request} reveals {revealed:?}: {}", String::from_utf8_lossy(response));
    }

    /// Notes the secrets in the response to a request without a limit.
    pub(super) fn note(&self, request: &str, response: &[u8]) {
        self.found.borrow_mut().extend(self.revealed(request, response));
    }

    /// Checks that the same requests and the same search find every secret if the token has no limit.
    pub(super) fn assert_all_were_found(&self) {
        let found = self.found.borrow();
        let missing: Vec<_> =
            self.all.iter().map(|forms| &forms[0]).filter(|name| !found.contains(*name)).collect();
        assert!(missing.is_empty(), "the test cannot detect {missing:?}");
    }
}
