//! The rules that keep private data calls on one node, and the signatures on vault descriptors and collection
//! terms. `tests/sdk` runs the calls themselves against a devnet.

use quorate_sdk::api::private::PrivateStatus;
use quorate_sdk::private::{sign_terms, sign_vaults};
use quorate_sdk::types::codec::{List, Text};
use quorate_sdk::types::crypto::SecretKey;
use quorate_sdk::types::private::{Member, Terms, VaultAddress, VaultDescriptor};
use quorate_sdk::types::{ChainId, CollectionId, Commitment, Instruction, OrganisationId, TimestampMs};
use quorate_sdk::{BoxFuture, Client, ErrorKind, Host, Request, RequestError, Response, Settings, steps};
use std::time::Duration;

const CHAIN: ChainId = ChainId([9; 32]);

/// A host without a network.
struct Offline;

impl Host for Offline {
    fn request(&self, _: Request) -> BoxFuture<'_, Result<Response, RequestError>> {
        Box::pin(async { Err("offline".into()) })
    }

    fn sleep(&self, _: Duration) -> BoxFuture<'_, ()> {
        Box::pin(async {})
    }

    fn elapsed(&self) -> Duration {
        Duration::ZERO
    }

    fn unix_ms(&self) -> u64 {
        0
    }

    fn random(&self) -> u64 {
        0
    }
}

fn client(urls: &[&str]) -> Client {
    Client::with_host(Settings::new(urls.iter().map(|url| (*url).to_owned()).collect()), Offline).unwrap()
}

#[test]
fn a_vault_has_one_url_with_tls_or_on_loopback() {
    let is_accepted = |urls: &[&str]| {
        let settings = Settings::new(urls.iter().map(|url| (*url).to_owned()).collect());
        Client::with_host(settings, Offline)
            .and_then(|vault| client(&["http://node.example"]).vault(vault))
            .is_ok()
    };
    for url in [
        "https://vault.example",
        "http://127.0.0.1:80",
        "http://localhost/api",
        "http://[::1]:80",
        "http://[::1]",
    ] {
        assert!(is_accepted(&[url]), "{url}");
    }
    for url in [
        "http://vault.example",
        "http://192.0.2.1:80",
        "http://127.0.0.1.example",
        "http://localhost:80.example",
        "http://vault.example/127.0.0.1",
    ] {
        assert!(!is_accepted(&[url]), "{url}");
    }
    assert!(!is_accepted(&["https://a.example", "https://b.example"]));
}

#[tokio::test]
async fn a_client_refuses_a_private_call_that_its_vault_sends() {
    let client = client(&["https://node.example"]);
    let call = PrivateStatus::default();
    assert_eq!(client.ask(&call).await.unwrap_err().kind(), ErrorKind::InvalidInput);
    let vault = client.vault(client.clone()).unwrap();
    assert_eq!(vault.ask(&call).await.unwrap_err().kind(), ErrorKind::Unavailable);
}

#[tokio::test]
async fn an_erasure_without_a_response_warns_of_its_consent() {
    let client = client(&["https://node.example"]);
    let collection = client.vault(client.clone()).unwrap().collection(CollectionId([1; 32]));
    let error = collection.erase(Commitment([2; 32])).await.unwrap_err();
    assert!(error.is_retry_safe() && error.to_string().contains("may have recorded the consent"), "{error}");
}

/// Returns two identity keys in descending order.
fn identities() -> [SecretKey; 2] {
    let mut keys = [1, 2].map(|seed| SecretKey::from_seed(&[seed; 32]));
    keys.sort_by_key(|key| std::cmp::Reverse(key.public()));
    keys
}

#[tokio::test]
async fn terms_in_any_order_become_a_valid_step() {
    let keys = identities();
    let member = |key: &SecretKey| Member {
        organisation: OrganisationId(key.public().0),
        writes: true,
        since_ms: TimestampMs::ZERO,
    };
    let terms = Terms {
        name: Text::new("invoices").unwrap(),
        version: 1,
        members: List::new(keys.iter().map(member).collect()).unwrap(),
        copies: 2,
        erasers: 2,
        lifetime_ms: 0,
        until_ms: TimestampMs(1),
    };
    let (id, first) = sign_terms(CHAIN, None, &terms, &keys[0]).await.unwrap();
    let (_, second) = sign_terms(CHAIN, Some(id), &terms, &keys[1]).await.unwrap();
    let sorted =
        Terms { members: List::new(keys.iter().rev().map(member).collect()).unwrap(), ..terms.clone() };
    let signatures = List::new(keys.iter().rev().map(|key| sorted.sign(CHAIN, id, key)).collect()).unwrap();
    let expected = Instruction::SetCollection { collection: sorted.id(), terms: sorted, signatures };
    assert_eq!(steps::set_collection(id, terms.clone(), vec![first, second]).unwrap(), expected.into());

    for (collection, terms) in [
        (Some(CollectionId([1; 32])), terms.clone()),
        (None, Terms { version: 2, ..terms.clone() }),
        (None, Terms { copies: 3, ..terms }),
    ] {
        assert_eq!(
            sign_terms(CHAIN, collection, &terms, &keys[0]).await.unwrap_err().kind(),
            ErrorKind::InvalidInput
        );
    }
}

#[tokio::test]
async fn only_the_identity_key_signs_a_descriptor() {
    let keys = identities();
    let vault = |key: &SecretKey| VaultAddress {
        key: key.public(),
        address: Text::new("vault.example:26700").unwrap(),
    };
    let descriptor = |vaults| VaultDescriptor {
        organisation: OrganisationId(keys[0].public().0),
        serial: 1,
        vaults: List::new(vaults).unwrap(),
    };
    let given = descriptor(keys.iter().map(vault).collect());
    let sorted = descriptor(keys.iter().rev().map(vault).collect());
    let expected = Instruction::SetVaults { signature: sorted.sign(CHAIN, &keys[0]), descriptor: sorted };
    assert_eq!(sign_vaults(CHAIN, given.clone(), &keys[0]).await.unwrap(), expected.into());
    assert_eq!(sign_vaults(CHAIN, given, &keys[1]).await.unwrap_err().kind(), ErrorKind::InvalidInput);
}
