//! Helpers that send a vault the requests of clients and of other vaults.

use super::{World, account, organisation, settle};
use futures::future::join_all;
use quorate_rpc_types::private::{
    Fields, PrivateErase, PrivateGet, PrivatePut, PrivatePutView, PrivateRecord, RecordState,
};
use quorate_types::codec::{List, encode};
use quorate_types::private::{Contents, StorageClaim, commitment};
use quorate_types::state::PrivateReader;
use quorate_types::{CollectionId, Commitment, PublicKey, TimestampMs};
use quorate_vault::VaultError;
use quorate_vault::protocol::{Fetched, Offer, Payload, Request, Response, View};

/// Returns the fields of a record whose only field is called `value`.
pub(crate) fn fields(value: impl Into<Vec<u8>>) -> Fields {
    Fields::from_iter([("value", value.into())])
}

pub(crate) fn contents(value: impl Into<Vec<u8>>) -> Contents {
    fields(value).into_contents([7; 32]).unwrap()
}

/// Returns the request to store a record (an offer) that a vault of `writer` would send under the
/// collection's current terms, with a deadline in a minute.
pub(crate) fn offer(world: &World, writer: usize, collection: CollectionId, contents: &Contents) -> Offer {
    let claim = StorageClaim {
        collection,
        version: world.terms(collection).version,
        commitment: commitment(collection, organisation(writer), contents.digest()),
        actor: account(writer),
        replaces: None,
        until_ms: TimestampMs(world.chain.now().0 + 60_000),
    };
    let descriptor = |member| Some((&world.chain.latest().vaults_entry(member).unwrap()?.descriptor).into());
    let view = View::new(world.chain.id, &world.terms(collection), descriptor);
    let encoded = encode(contents);
    Offer {
        claim,
        writer: organisation(writer),
        view,
        bytes: encoded.len() as u32,
        contents: Payload::of(&encoded),
    }
}

impl World {
    /// Stores a private record through a vault, without committing it on the chain.
    pub(crate) async fn put(
        &self,
        site: usize,
        id: CollectionId,
        value: impl Into<Vec<u8>>,
    ) -> Result<PrivatePutView, VaultError> {
        self.vault(site).put(PrivatePut::new(id, fields(value), account(site))).await
    }

    pub(crate) fn commit(&self, put: PrivatePutView) -> Commitment {
        self.chain.submit(vec![put.step]).unwrap();
        put.commitment
    }

    /// Stores and commits a record, and lets the vaults catch up with it.
    pub(crate) async fn write(&self, site: usize, id: CollectionId, value: impl Into<Vec<u8>>) -> Commitment {
        let commitment = self.commit(self.put(site, id, value).await.unwrap());
        settle().await;
        commitment
    }

    /// Stores and commits records whose values are the decimal numbers from 0.
    pub(crate) async fn write_many(&self, site: usize, id: CollectionId, count: usize) -> Vec<Commitment> {
        let mut commitments = Vec::new();
        for first in (0..count).step_by(50) {
            let puts = (first..count.min(first + 50)).map(|number| self.put(site, id, number.to_string()));
            let puts: Vec<_> = join_all(puts).await.into_iter().map(Result::unwrap).collect();
            commitments.extend(puts.iter().map(|put| put.commitment));
            self.chain.submit(puts.into_iter().map(|put| put.step).collect()).unwrap();
        }
        commitments
    }

    /// Erases a record on the chain with the consent of one member.
    pub(crate) async fn erase(&self, site: usize, id: CollectionId, commitment: Commitment) {
        let view = self.vault(site).erase(PrivateErase::new(id, commitment)).await.unwrap();
        self.chain.submit(vec![view.step.unwrap()]).unwrap();
    }

    pub(crate) async fn get(&self, site: usize, id: CollectionId, commitment: Commitment) -> PrivateRecord {
        self.vault(site).get(PrivateGet::new(id, commitment)).await.unwrap()
    }

    /// Returns a record's state, and checks that the vault serves its fields exactly in the states that have them.
    pub(crate) async fn state(&self, site: usize, id: CollectionId, commitment: Commitment) -> RecordState {
        let record = self.get(site, id, commitment).await;
        assert_eq!(
            record.fields.is_some(),
            matches!(record.state, RecordState::Pending | RecordState::Available)
        );
        record.state
    }

    /// Sends a request to a vault as the holder of a key, whether or not the vault would accept the connection.
    pub(crate) async fn ask(&self, key: PublicKey, site: usize, request: Request) -> Response {
        self.network.deliver(key, self.sites[site].key(), request).await.unwrap()
    }

    /// Returns whether a vault sends a record to the holder of a key. Both kinds of fetch must agree.
    pub(crate) async fn serves(
        &self,
        site: usize,
        key: PublicKey,
        id: CollectionId,
        record: Commitment,
    ) -> bool {
        let whole = self.ask(key, site, Request::Fetch(id, List::new(vec![record]).unwrap())).await;
        let part = self.ask(key, site, Request::FetchPart(id, record, 0)).await;
        let is_served = matches!(whole, Response::Records(_, answers) if answers[0] != Fetched::Absent);
        assert_eq!(matches!(part, Response::Part(_)), is_served);
        is_served
    }

    /// Returns whether any vault has sent a record to the holder of a key.
    pub(crate) fn has_received(&self, key: PublicKey, record: Commitment) -> bool {
        self.network.traffic().transmissions.iter().any(|sent| sent.to == key && sent.commitment == record)
    }
}
