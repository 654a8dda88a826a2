//! Reveals chosen fields of private records, and builds disclosure files, which prove those fields to
//! outsiders (rule P26 in `docs/internals/private-data.md`). No error repeats a field's name.

use super::Api;
use super::blocks::find_block;
use super::vault::usage_event;
use crate::errors::{ApiError, ErrorKind};
use quorate_access::PrivateRight;
use quorate_history::HistoryError;
use quorate_ledger::Reader;
use quorate_rpc_types::history::BlockAt;
use quorate_rpc_types::private::{
    ChosenFields, CollectionRecord, Disclosure, OpenedRecord, PrivateDisclose, PrivateDiscloseView,
    PrivateGet, PrivateOpen, PrivateOpenView, PrivateRecord, RecordState, RecordView, UnopenedRecord,
};
use quorate_rpc_types::state::StateCall;
use quorate_rpc_types::{At, Call, SavedProof};
use quorate_types::private::Contents;
use quorate_types::proof::{Content, Proof};
use quorate_types::receipt::Event;
use quorate_types::{CollectionId, Commitment};
use serde_json::{Value, json};

/// The number of bytes of private record contents after which `private_open` reads no further record.
const OPENED_BYTES: usize = 1024 * 1024;

impl Api {
    pub(crate) async fn private_disclose(
        self,
        call: PrivateDisclose,
    ) -> Result<PrivateDiscloseView, ApiError> {
        let vault = self.vault_for(PrivateRight::Read, call.collection, call.min_height).await?;
        let (record, contents) =
            vault.get_contents(request(call.collection, call.commitment, call.retained)).await?;
        let contents = committed(&record, contents).ok_or_else(|| unavailable(&record))?;
        // The audit entry comes first, because the error below reveals whether the record has a field.
        self.audit(usage_event("private_disclose", call.collection, [call.commitment])).await?;
        if let Some(position) = call.fields.first_missing(|name| contents.value(name).is_some()) {
            return Err(ApiError::BadParameters(format!(
                "chosen field number {position} is not in the record. Read the record to see its field names"
            )));
        }
        let mut opened = open(call.commitment, &contents, &call.fields).ok_or(ApiError::Internal)?;

        let read = CollectionRecord::new(call.collection, call.commitment).proven();
        let entry = self.clone().state(read.clone()).await?;
        if call.receipts {
            opened.transaction = Some(Box::new(self.committing_transaction(entry.value).await?));
        }
        let mut disclosure = Disclosure::default();
        disclosure.records.push(opened);
        let saved = SavedProof::new(CollectionRecord::METHOD, json!(read), Ok(json!(entry)));
        let Value::Object(file) = json!(self.with_epoch_ends(saved.with_disclosure(disclosure)).await?)
        else {
            return Err(ApiError::Internal);
        };
        let mut view = PrivateDiscloseView::default();
        view.file = file;
        Ok(view)
    }

    pub(crate) async fn private_open(self, call: PrivateOpen) -> Result<PrivateOpenView, ApiError> {
        let vault = self.vault_for(PrivateRight::Read, call.collection, call.min_height).await?;
        let mut view = PrivateOpenView::default();
        let mut bytes = 0;
        let mut read = Vec::new();
        for commitment in call.commitments.into_inner() {
            let (record, contents) =
                vault.get_contents(request(call.collection, commitment, call.retained)).await?;
            let contents = committed(&record, contents);
            read.extend(contents.is_some().then_some(commitment));
            bytes += contents.as_ref().map_or(0, Contents::encoded_len);
            match contents.and_then(|contents| open(commitment, &contents, &call.fields)) {
                Some(opened) => view.records.push(opened),
                None => {
                    let mut unopened = UnopenedRecord::default();
                    unopened.commitment = commitment;
                    unopened.state = record.state;
                    view.unopened.push(unopened);
                }
            }
            if bytes >= OPENED_BYTES {
                break;
            }
        }
        self.audit(usage_event("private_disclose", call.collection, read)).await?;
        Ok(view)
    }

    /// Proves the transaction that committed a private record. The record's time identifies the block, so
    /// this needs no index.
    async fn committing_transaction(&self, record: RecordView) -> Result<Proof, ApiError> {
        let RecordView { collection, commitment, time_ms, .. } = record;
        let missing = |cause: &str| {
            format!(
                "the transaction that committed the record cannot be proven, because {cause}. Disclose the record without receipts"
            )
        };
        let mut at = BlockAt::default();
        at.time = time_ms.into();
        let find = self.clone().searched_or_scanned(move |query| match query.block_at(&at) {
            Err(HistoryError::Invalid(_)) => Err(HistoryError::Invalid(missing(
                "it precedes the disaster recovery that started this chain",
            ))),
            found => Ok(found?.height),
        });
        let event = Event::PrivatePut { collection, commitment };
        let proven = match find.await {
            Ok(height) => self.reads.run(move |reader| prove_event(reader, At::Height(height), &event)).await,
            Err(error) => Err(error),
        };
        proven.map_err(|error| match error {
            ApiError::Pruned { first, last } => ApiError::private(
                ErrorKind::Pruned,
                missing("this node has pruned its block"),
                json!({ "first": first, "last": last }),
            ),
            error => error,
        })
    }
}

/// Proves the transaction of a block whose receipt has this event.
fn prove_event(reader: &Reader, at: At, event: &Event) -> Result<Proof, ApiError> {
    let block = find_block(reader, at)?;
    let index = (0..).zip(block.receipts.iter()).find(|(_, receipt)| receipt.events.contains(event));
    let proven = index.and_then(|(index, _)| block.prove_transaction(index)).ok_or(ApiError::Internal)?;
    Ok(Proof { block: block.certified(), content: Content::Transaction(Box::new(proven)) })
}

fn request(collection: CollectionId, commitment: Commitment, retained: bool) -> PrivateGet {
    let mut get = PrivateGet::new(collection, commitment);
    get.retained = retained;
    get
}

/// Drops the contents of a private record that is not committed yet, because the chain cannot prove it.
fn committed(record: &PrivateRecord, contents: Option<Contents>) -> Option<Contents> {
    contents.filter(|_| record.number.is_some())
}

fn open(commitment: Commitment, contents: &Contents, fields: &ChosenFields) -> Option<OpenedRecord> {
    OpenedRecord::new(commitment, &contents.open(|name| fields.contains(name))?)
}

fn unavailable(record: &PrivateRecord) -> ApiError {
    let cause = match record.state {
        RecordState::Pending => "it is not committed yet. Send its transaction first",
        RecordState::NotFetched => "this vault has not fetched it yet. Check the vault's status",
        RecordState::NotReadable => "this organisation may not read it",
        RecordState::Erased if record.retained => {
            "it is erased. Set `retained` to disclose the copy that this vault keeps"
        }
        RecordState::Erased => "it is erased",
        RecordState::Expired => "it is expired",
        _ => "the collection has no such record. Check the commitment",
    };
    let commitment = record.commitment;
    let state = record.state;
    let message = format!("cannot disclose the record {commitment}, because {cause}");
    ApiError::private(
        ErrorKind::RecordUnavailable,
        message,
        json!({ "commitment": commitment, "state": state }),
    )
}
