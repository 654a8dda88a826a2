//! Mutated messages between vaults. `QUORATE_FUZZ_RUNS` sets the number of mutations for a longer search.

use crate::world::{World, contents, descriptor, fields, offer, settle, vault_key};
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::codec::{List, decode, encode};
use quorate_types::private::{ErasureConsent, VaultStatement};
use quorate_vault::protocol::{Refusal, Request, Response};
use rand::rngs::StdRng;
use rand::{Rng, SeedableRng};

const DEFAULT_RUNS: usize = 3_000;

/// Changes, inserts or removes a few bytes, or writes a number from the edge of its range.
fn mutate(original: &[u8], random: &mut StdRng) -> Vec<u8> {
    let mut below = |bound: usize| (random.next_u64() % bound as u64) as usize;
    let mut bytes = original.to_vec();
    for _ in 0..=below(2) {
        let at = below(bytes.len());
        match below(6) {
            0 => bytes.insert(at, below(256) as u8),
            1 if bytes.len() > 1 => drop(bytes.remove(at)),
            2 => {
                let edge = [0, 0xff][below(2)];
                bytes.iter_mut().skip(at).take(1 << below(4)).for_each(|byte| *byte = edge);
            }
            _ => bytes[at] ^= 1 << below(8),
        }
    }
    bytes
}

/// Decodes bytes, and checks that the value has no other encoding.
fn canonical<T: BorshSerialize + BorshDeserialize>(bytes: &[u8]) -> Option<T> {
    decode(bytes).ok().inspect(|value| assert_eq!(encode(value), bytes))
}

#[tokio::test(start_paused = true)]
async fn a_vault_survives_mutated_requests_and_serves_no_stranger() {
    let (world, id) = World::with_collection(3, 2, 2).await;
    let record = world.write(0, id, "1").await;
    let consent = ErasureConsent { collection: id, version: 1, commitment: record };
    let signed = consent.sign(world.chain.id, &descriptor(1, 1, &[world.key(1)]), &vault_key(1)).unwrap();
    let requests = [
        Request::Offer(Box::new(offer(&world, 1, id, &contents("2")))),
        Request::Fetch(id, List::new(vec![record; 3]).unwrap()),
        Request::FetchPart(id, record, 0),
        Request::Erase(consent, signed),
        Request::Status(id),
    ];
    let mut responses = Vec::new();
    for request in &requests {
        responses.push(world.ask(world.key(1), 0, request.clone()).await);
    }
    assert!(!responses.iter().any(|response| matches!(response, Response::Refused(_))), "{responses:?}");

    let runs = std::env::var("QUORATE_FUZZ_RUNS").map_or(DEFAULT_RUNS, |text| text.parse().unwrap());
    let mut random = StdRng::seed_from_u64(1);
    let mut accepted = 0;
    for run in 0..runs {
        canonical::<Response>(&mutate(&encode(&responses[run % responses.len()]), &mut random));
        let bytes = mutate(&encode(&requests[run % requests.len()]), &mut random);
        let Some(request) = canonical::<Request>(&bytes) else { continue };
        let to_member = world.ask(world.key(1), 0, request.clone()).await;
        assert_ne!(to_member, Response::Refused(Refusal::Failure), "{bytes:?}");
        accepted += usize::from(!matches!(to_member, Response::Refused(_)));
        assert!(matches!(world.ask(world.key(2), 0, request).await, Response::Refused(_)), "{bytes:?}");
    }
    assert!(accepted > runs / 50, "only {accepted} mutated requests got past the first checks");
    settle().await;
    assert_eq!(world.get(0, id, record).await.fields, Some(fields("1")));
    assert_eq!(world.vault(0).figures().stored, 2, "only the valid contents are stored");
}
