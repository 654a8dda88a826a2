//! Proof files, which contain a request, its response and all earlier validator set changes. Verifying one needs only
//! the genesis document.

use crate::Call;
use crate::account_names::AccountName;
use crate::block::{Block, BlockByHash, BlockCall, BlockResults, HeaderAt, Tx};
use crate::contracts::{ContractSettingsOf, ContractStorage, EthereumAddress, FullContractCode};
use crate::error::{RpcError, Unproven};
use crate::folder::{FileAt, FileView};
use crate::json;
use crate::private::{
    CollectionOf, CollectionRecord, CollectionRecords, DISCLOSURE_BYTES_MAX, Disclosure, VaultsOf,
    resembles_disclosure,
};
use crate::proven::{Verified, agreed, nothing, replay_state};
use crate::state::{
    Account, Asset, ConsensusParams, Data, Document, Organisation, QueryState, ReadOptions, Rules, SeatOf,
    StateCall, Validators,
};
use crate::statement::{Evidence, StatementOf};
use crate::system_state::{AssetControls, HoldOf, HoldsOf, Membership, RegistrySettings};
use quorate_types::proof::{Content, EpochEnd, LightClient, Proof};
use quorate_types::{AccountId, CertifiedHeader, Epoch};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// The format version of proof files, of which there is only one.
const FORMAT: u32 = 1;

/// The parameter with which the proof of a statement may reveal payments between other accounts.
pub const ALLOW_OTHER_PAYMENTS: &str = "allow_other_payments";

/// The maximum size of a proof file or fork evidence file, in bytes (64 MiB). A disclosure file, which
/// reveals fields of private records, can be larger.
pub const SAVED_BYTES_MAX: usize = 64 * 1024 * 1024;

/// A proof file, which contains a request, the node's response and everything needed to verify it offline.
///
/// Serialise it as JSON to save it, and load it with [`Self::from_json`]. Do not trust its contents before
/// [`Self::verify`] succeeds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SavedProof {
    /// The format version. The field's name also identifies the file as a proof file.
    quorate_proof: u32,
    /// The name of the API method that was called.
    pub method: String,
    /// The parameters of the request.
    pub params: Value,
    /// The node's response with its proof, if the request succeeded.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    result: Option<Value>,
    /// The node's `not_found` error with its proof of absence, if the item does not exist.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    error: Option<RpcError>,
    /// The last block of each epoch before that of the response, which proves the validator set changes since
    /// genesis.
    light: Vec<EpochEnd>,
    /// The proof of the transaction that wrote the file, if the response is about a file in a shared folder.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    signed: Option<Proof>,
    /// The path of the Solidity variable for which storage slots were requested. Nothing proves it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    variable: Option<String>,
    /// The revealed fields of private records. Releases that do not know this JSON member reject the file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    disclosure: Option<Disclosure>,
}

/// A function that derives one method's result from the proof in a proof file.
type Read = fn(&SavedProof, &Proof) -> Result<Value, Unproven>;

impl SavedProof {
    /// Returns the parameters that ask a node for the proof of a call. Two calls with the same result here ask for the same proof.
    #[must_use]
    pub fn request(method: &str, params: &Value) -> Value {
        let mut params = params.clone();
        if let Some(params) = params.as_object_mut() {
            params.insert("prove".to_owned(), true.into());
            if method == StatementOf::METHOD {
                // A node of release 0.6.0 rejects `allow_other_payments`. Without `gross`, it omits the contract calls that
                // leave the balance unchanged.
                params.remove(ALLOW_OTHER_PAYMENTS);
                params.insert("gross".to_owned(), true.into());
            }
        }
        params
    }

    /// Creates a proof file from a request with `prove` set and its response, without verifying them.
    ///
    /// Complete the file with [`Self::add_ends`] and, for the `file` method, with [`Self::add_writer`].
    #[must_use]
    pub fn new(method: &str, mut params: Value, answer: Result<Value, RpcError>) -> Self {
        if let Some(params) = params.as_object_mut().filter(|_| method == StatementOf::METHOD) {
            // Neither parameter changes what the file proves, and the verifiers of earlier releases reject them.
            params.remove("gross");
            params.remove(ALLOW_OTHER_PAYMENTS);
        }
        let (result, error) = match answer {
            Ok(result) => (Some(result), None),
            Err(error) => (None, Some(error)),
        };
        Self {
            quorate_proof: FORMAT,
            method: method.to_owned(),
            params,
            result,
            error,
            light: Vec::new(),
            signed: None,
            variable: None,
            disclosure: None,
        }
    }

    /// Returns the node's response without verifying it. It is `null` in a proof of absence.
    #[must_use]
    pub fn result(&self) -> &Value {
        self.result.as_ref().unwrap_or(&Value::Null)
    }

    /// Checks that the node has not marked the response as stale, as [`ReadOptions::check_current`] does.
    ///
    /// # Errors
    /// Fails with the reason `stale`.
    pub fn check_current(&self) -> Result<(), RpcError> {
        let of_result = Deserialize::deserialize(&self.result()["stale"]).ok();
        let stale = of_result.or_else(|| self.error.as_ref()?.stale());
        ReadOptions { max_age_ms: self.params["max_age_ms"].as_u64(), ..ReadOptions::default() }
            .check_current(stale)
    }

    /// Turns a proof of `collection_record`, or of the first page of `collection_records`, into a disclosure
    /// file, which also proves chosen fields of the private records.
    ///
    /// Further pages can be from a later epoch, so check [`Self::missing_epoch_end`] again afterwards. The verified value of
    /// the file has the additional member `disclosure`, which is a [`Disclosed`](crate::private::Disclosed).
    #[must_use]
    pub fn with_disclosure(self, disclosure: Disclosure) -> Self {
        Self { disclosure: Some(disclosure), ..self }
    }

    /// Returns the revealed fields of private records if this is a disclosure file, without verifying them.
    #[must_use]
    pub const fn disclosure(&self) -> Option<&Disclosure> {
        self.disclosure.as_ref()
    }

    /// Records the path of the Solidity variable that this proof of storage slots is for.
    #[must_use]
    pub fn with_variable(self, path: &str) -> Self {
        Self { variable: Some(path.to_owned()), ..self }
    }

    /// Returns the path of the Solidity variable that the file's author says it is for.
    ///
    /// Verification does not cover the path. Compute its slots from a layout that you trust, and take their values
    /// from the verified result, as `quorate_abi::storage::read_proven` does.
    #[must_use]
    pub fn variable(&self) -> Option<&str> {
        self.variable.as_deref()
    }

    /// Checks that the proof of a statement reveals no payments between other accounts, unless the call's `params` allow that.
    /// Every other proof passes.
    ///
    /// # Errors
    /// Returns a message that gives the number of such payments, and the ways to continue.
    pub fn check_other_payments(&self, params: &Value) -> Result<(), String> {
        if self.method != StatementOf::METHOD || params[ALLOW_OTHER_PAYMENTS] == true {
            return Ok(());
        }
        let count = || {
            let evidence = self.evidence().ok()?;
            Some(evidence.other_payments(self.call::<StatementOf>().ok()?.address))
        };
        match count() {
            None | Some(0) => Ok(()),
            Some(count) => Err(format!(
                "the proof would reveal payments of other accounts ({count} in all), because it contains whole transactions. \
                 Choose another period, or set allow_other_payments (--allow-other-payments in `quorate statement`) if \
                 the file's readers may see them"
            )),
        }
    }

    /// Returns the shared folder and the file that the response describes, without verifying them. Returns `None` if
    /// the response is not a successful one of the `file` method.
    #[must_use]
    pub fn file(&self) -> Option<(AccountId, FileView)> {
        let call = self.call::<FileAt>().ok().filter(|_| self.method == FileAt::METHOD)?;
        Some((call.folder, call.replay(&self.proof().ok()?).ok()??))
    }

    /// Adds the proof of the transaction that wrote the file returned by [`Self::file`].
    pub fn add_writer(&mut self, proof: Proof) {
        self.signed = Some(proof);
    }

    /// Returns the next epoch whose last block must be added with [`Self::add_ends`], or `None` if the proof file has
    /// all that it needs.
    #[must_use]
    pub fn missing_epoch_end(&self) -> Option<Epoch> {
        let known = Epoch(self.light.len() as u64);
        (known < self.epoch()).then_some(known)
    }

    fn epoch(&self) -> Epoch {
        let epoch = self.proof().map_or(Epoch::ZERO, |proof| proof.block.header.epoch);
        self.disclosure.as_ref().map_or(epoch, |disclosure| epoch.max(disclosure.epoch()))
    }

    /// Appends consecutive epoch ends (each epoch's last block with the next validator set), which must start
    /// at [`Self::missing_epoch_end`]. Ends that the proof does not need are dropped.
    pub fn add_ends(&mut self, ends: Vec<EpochEnd>) {
        self.light.extend(ends);
        self.light.truncate(usize::try_from(self.epoch().0).unwrap_or(usize::MAX));
    }

    /// Parses the contents of a proof file, without verifying them.
    ///
    /// # Errors
    /// Returns [`Unproven::Saved`] if the text is too large or is not a proof file.
    pub fn from_json(json: &str) -> Result<Self, Unproven> {
        json::read(&parse(json)?).map_err(malformed_file)
    }

    /// Verifies the proof file against a light client, which usually comes from the genesis document.
    ///
    /// Returns the proven response, whose value is `null` if the requested item is proven not to exist.
    ///
    /// # Errors
    /// Returns [`Unproven::Proof`] if the proof is invalid or does not match the response. Returns [`Unproven::Saved`]
    /// if the file is malformed or has an unsupported format version or method. Returns [`Unproven::Rpc`] if the file
    /// contains an error response without a proof.
    pub fn verify(&self, mut trusted: LightClient) -> Result<Verified<Value>, Unproven> {
        self.verify_learning(&mut trusted)
    }

    /// Verifies the proof file like [`Self::verify`], and adds its validator set changes to `trusted`.
    ///
    /// Save the updated light client only if verification succeeds.
    ///
    /// # Errors
    /// Fails in the same cases as [`Self::verify`].
    pub fn verify_learning(&self, trusted: &mut LightClient) -> Result<Verified<Value>, Unproven> {
        check_format(self.quorate_proof, FORMAT)?;
        if self.variable.is_some() && self.method != "contract_storage" {
            return Err(Unproven::Saved("only a proof of contract storage may name a `variable`".to_owned()));
        }
        if self.disclosure.is_some()
            && ![CollectionRecord::METHOD, CollectionRecords::METHOD].contains(&&*self.method)
        {
            return Err(Unproven::Saved(
                "only a proof of private records may have a `disclosure`".to_owned(),
            ));
        }
        for end in &self.light {
            trusted.learn(end)?;
        }
        if self.method == StatementOf::METHOD {
            return self.statement(trusted);
        }
        let (read, of_state) = self.reader()?;
        let proof = self.proof()?;
        proof.verify(trusted)?;
        let proven = Verified::new(read(self, &proof)?, &proof);
        let mut proven = self.agreed(proven, of_state)?;
        if let Some(signed) = &self.signed {
            signed.verify(trusted)?;
            let (folder, file) = self.file().ok_or_else(|| {
                Unproven::Saved(
                    "it has a `signed` field, which is allowed only in the proof of a file in a shared \
                     folder"
                        .to_owned(),
                )
            })?;
            let transaction = file.writer(trusted.chain(), folder, signed)?;
            let mut signers = Vec::new();
            transaction.signers().for_each(|key| signers.push(json!(key)));
            let id = json!(transaction.id());
            let time = signed.block.header.timestamp_ms.0.into();
            for (name, value) in
                [("transaction", id), ("written_ms", time), ("signers", Value::Array(signers))]
            {
                proven.value.as_object_mut().and_then(|file| file.insert(name.to_owned(), value));
            }
        }
        if let Some(disclosure) = &self.disclosure {
            let disclosed = self.disclosed(disclosure, &proof, trusted)?;
            proven.value.as_object_mut().and_then(|fields| fields.insert("disclosure".to_owned(), disclosed));
        }
        Ok(proven)
    }

    /// Returns the function that derives the method's result from a proof, and whether the method reads the state.
    fn reader(&self) -> Result<(Read, bool), Unproven> {
        Ok(match self.method.as_str() {
            Account::METHOD => (Self::state::<Account>, true),
            Asset::METHOD => (Self::state::<Asset>, true),
            Organisation::METHOD => (Self::state::<Organisation>, true),
            AccountName::METHOD => (Self::state::<AccountName>, true),
            Data::METHOD => (Self::state::<Data>, true),
            FileAt::METHOD => (Self::state::<FileAt>, true),
            Document::METHOD => (Self::state::<Document>, true),
            QueryState::METHOD => (Self::state::<QueryState>, true),
            ConsensusParams::METHOD => (Self::state::<ConsensusParams>, true),
            Rules::METHOD => (Self::state::<Rules>, true),
            Validators::METHOD => (Self::state::<Validators>, true),
            SeatOf::METHOD => (Self::state::<SeatOf>, true),
            ContractSettingsOf::METHOD => (Self::state::<ContractSettingsOf>, true),
            EthereumAddress::METHOD => (Self::state::<EthereumAddress>, true),
            ContractStorage::METHOD => (Self::state::<ContractStorage>, true),
            FullContractCode::METHOD => (Self::state::<FullContractCode>, true),
            VaultsOf::METHOD => (Self::state::<VaultsOf>, true),
            CollectionOf::METHOD => (Self::state::<CollectionOf>, true),
            CollectionRecord::METHOD => (Self::state::<CollectionRecord>, true),
            CollectionRecords::METHOD => (Self::state::<CollectionRecords>, true),
            RegistrySettings::METHOD => (Self::state::<RegistrySettings>, true),
            Membership::METHOD => (Self::state::<Membership>, true),
            AssetControls::METHOD => (Self::state::<AssetControls>, true),
            HoldOf::METHOD => (Self::state::<HoldOf>, true),
            HoldsOf::METHOD => (Self::state::<HoldsOf>, true),
            Block::METHOD => (Self::block::<Block>, false),
            BlockByHash::METHOD => (Self::block::<BlockByHash>, false),
            BlockResults::METHOD => (Self::block::<BlockResults>, false),
            HeaderAt::METHOD => (Self::block::<HeaderAt>, false),
            Tx::METHOD => (Self::block::<Tx>, false),
            other => {
                return Err(Unproven::Saved(format!("the method {other:?} does not support saved proofs")));
            }
        })
    }

    /// Verifies the revealed fields against the private records that `proof` has proven.
    fn disclosed(
        &self,
        disclosure: &Disclosure,
        proof: &Proof,
        trusted: &LightClient,
    ) -> Result<Value, Unproven> {
        let absent =
            || Unproven::Saved("it discloses a record or a collection that does not exist".to_owned());
        let disclosed = if self.method == CollectionRecord::METHOD {
            let entry = replay_state(&self.call::<CollectionRecord>()?, proof)?.ok_or_else(absent)?;
            disclosure.of_record(entry, proof, trusted)?
        } else {
            let first = replay_state(&self.call::<CollectionRecords>()?, proof)?.ok_or_else(absent)?;
            disclosure.of_collection(&first, proof, trusted)?
        };
        serde_json::to_value(disclosed).map_err(malformed_file)
    }

    fn call<C: Call>(&self) -> Result<C, Unproven> {
        json::read(&self.params).map_err(malformed_file)
    }

    /// Returns the proof in the saved response, without verifying it.
    ///
    /// # Errors
    /// Fails if the response has no proof or the proof is malformed.
    pub fn proof(&self) -> Result<Proof, Unproven> {
        match (&self.result, &self.error) {
            (Some(result), None) => {
                let proof = result.get("proof").ok_or_else(nothing)?;
                json::read(proof).map_err(malformed_file)
            }
            (None, Some(error)) => Ok(*error.proof().ok_or_else(|| error.clone())?),
            _ => {
                Err(Unproven::Saved("it must have exactly one of the fields `result` and `error`".to_owned()))
            }
        }
    }

    /// Returns the blocks on which the response depends. They are not verified.
    ///
    /// # Errors
    /// Fails if the file is malformed.
    pub fn blocks(&self) -> Result<Vec<CertifiedHeader>, Unproven> {
        let mut blocks = vec![self.proof()?.block];
        blocks.extend(self.signed.iter().map(|writer| writer.block.clone()));
        if let Some(disclosure) = &self.disclosure {
            let receipts = disclosure.records.iter().filter_map(|record| record.transaction.as_deref());
            blocks.extend(disclosure.pages.iter().chain(receipts).map(|proof| proof.block.clone()));
        }
        if self.method == StatementOf::METHOD {
            let evidence = self.evidence()?;
            blocks.extend(
                [evidence.closing.block, evidence.opening.next, evidence.opening.block].into_iter().flatten(),
            );
            blocks.extend(evidence.blocks.into_iter().map(|movements| movements.block));
        }
        Ok(blocks)
    }

    fn evidence(&self) -> Result<Evidence, Unproven> {
        let evidence = self.result.as_ref().and_then(|result| result.get("evidence")).ok_or_else(nothing)?;
        json::read(evidence).map_err(malformed_file)
    }

    fn state<C: StateCall>(&self, proof: &Proof) -> Result<Value, Unproven> {
        let value = replay_state(&self.call::<C>()?, proof)?;
        serde_json::to_value(value).map_err(malformed_file)
    }

    /// Verifies an account statement. The file's readable part is only the statement's [outline](Evidence::outline). The
    /// result has the additional field `unproven`, which lists the limits of the proof.
    fn statement(&self, trusted: &LightClient) -> Result<Verified<Value>, Unproven> {
        let proof = self.proof()?;
        let evidence = self.evidence()?;
        let statement = evidence.verify(&self.call()?, trusted)?;
        agreed((), matches!(proof.content, Content::Header) && evidence.latest() == Some(&proof.block))?;
        let value = serde_json::to_value(evidence.outline(&statement)?).map_err(malformed_file)?;
        let mut proven = self.agreed(Verified::new(value, &proof), false)?;
        proven.value = serde_json::to_value(&statement).map_err(malformed_file)?;
        if let Some(fields) = proven.value.as_object_mut() {
            let mut limits = evidence.unproven(&statement);
            limits.extend(evidence.opening.unproven(trusted.epoch()));
            fields.insert("unproven".to_owned(), limits.into());
        }
        Ok(proven)
    }

    fn block<C: BlockCall>(&self, proof: &Proof) -> Result<Value, Unproven> {
        serde_json::to_value(self.call::<C>()?.replay(proof)?).map_err(malformed_file)
    }

    /// Checks that the readable response in the file equals the proven value, apart from `age_ms` and `stale`, which
    /// cannot be proven. The text of a saved error is not checked. If `of_state` is set, the height and
    /// timestamp must match too.
    fn agreed(&self, proven: Verified<Value>, of_state: bool) -> Result<Verified<Value>, Unproven> {
        // `age_ms` comes from the node's clock, and `stale` from its health.
        let is_compared = |name: &str| match name {
            "proof" | "age_ms" | "stale" => false,
            "evidence" => self.method != StatementOf::METHOD,
            _ => true,
        };
        let (Value::Object(claimed), Value::Object(value)) = (self.result(), &proven.value) else {
            let is_same = *self.result() == proven.value;
            return Ok(agreed(proven, is_same)?);
        };
        let block = [("height", proven.height.0.into()), ("timestamp_ms", proven.timestamp_ms.0.into())];
        let block = block.iter().filter(|_| of_state).map(|(name, value)| (*name, value));
        let mut expected = value.iter().map(|(name, value)| (name.as_str(), value)).chain(block);
        let is_same = claimed.keys().filter(|name| is_compared(name)).count() == expected.clone().count()
            && expected.all(|(name, value)| is_compared(name) && claimed.get(name) == Some(value));
        Ok(agreed(proven, is_same)?)
    }
}

/// Checks the format version of a proof file or fork evidence file.
pub(crate) fn check_format(found: u32, supported: u32) -> Result<(), Unproven> {
    if found == supported {
        return Ok(());
    }
    let cause = format!("it has format version {found}, but this program supports only version {supported}");
    Err(Unproven::Saved(cause))
}

/// Parses the text of a proof file or fork evidence file as JSON, within the size limit.
pub(crate) fn parse(text: &str) -> Result<Value, Unproven> {
    let bytes_max = if resembles_disclosure(text) { DISCLOSURE_BYTES_MAX } else { SAVED_BYTES_MAX };
    if text.len() > bytes_max {
        return Err(Unproven::Saved(format!("it is longer than {bytes_max} bytes")));
    }
    json::parse(text).map_err(malformed_file)
}

#[inline(never)]
pub(crate) fn malformed_file(error: serde_json::Error) -> Unproven {
    Unproven::Saved(error.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_is_read_up_to_the_longest_and_a_longer_one_is_refused() {
        let json = r#"{"quorate_proof":1,"method":"tx","params":{},"light":[]}"#;
        let padded =
            |bytes: usize| SavedProof::from_json(&(json.to_owned() + &" ".repeat(bytes - json.len())));
        assert!(padded(SAVED_BYTES_MAX).is_ok());
        let error = padded(SAVED_BYTES_MAX + 1).unwrap_err();
        assert!(error.to_string().contains(&SAVED_BYTES_MAX.to_string()), "{error}");
    }
}
