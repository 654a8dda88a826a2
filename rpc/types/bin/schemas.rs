//! Derives the JSON Schemas of all calls from their types, and prints the contents of `rpc/types/schemas.json`.
//!
//! The node contains that file instead of the code that derives it, which would be two fifths of this crate.
//! `rpc/sdk/build.sh` writes the file, and `tests/run schemas` checks that it is current.

use quorate_rpc_types::Call;
use quorate_rpc_types::account_names::AccountName;
use quorate_rpc_types::block::{Block, BlockByHash, BlockResults, Commit, HeaderAt, Light, SentTx, Tx};
use quorate_rpc_types::building::{AssembleTx, DecodeTx, PrepareTx};
use quorate_rpc_types::contracts::{
    ContractRead, ContractSettingsOf, ContractStorage, EthereumAddress, FullContractCode,
};
use quorate_rpc_types::epochs::Epochs;
use quorate_rpc_types::folder::FileAt;
use quorate_rpc_types::history::{BalanceHistory, BlockAt, OrganisationActivity};
use quorate_rpc_types::links::Links;
use quorate_rpc_types::lists::{
    ListAccounts, ListAssets, ListBlocks, ListData, ListHolders, ListOrganisations, ListTransactions,
};
use quorate_rpc_types::node::{
    Attest, AttestSettled, ConsensusState, Genesis, HealthOf, NetInfo, NumUnconfirmedTxs, StatusOf,
    UnconfirmedTxs,
};
use quorate_rpc_types::operations::Operation;
use quorate_rpc_types::private::{
    CollectionOf, CollectionRecord, CollectionRecords, ListCollections, PrivateDisclose, PrivateErase,
    PrivateExport, PrivateGet, PrivateImport, PrivateList, PrivateOpen, PrivatePut, PrivateStatus, VaultsOf,
};
use quorate_rpc_types::proposals::ListProposals;
use quorate_rpc_types::publishers::ListPublishers;
use quorate_rpc_types::recovery::RecoveryOf;
use quorate_rpc_types::search::{BlockSearch, Blockchain, PollEvents, TxSearch};
use quorate_rpc_types::service::{AvailableServices, ServiceQuery};
use quorate_rpc_types::similar_payments::SimilarPayments;
use quorate_rpc_types::state::{
    Account, Asset, ConsensusParams, Data, DataMany, Document, Organisation, QueryState, Rules, SeatOf,
    Validators,
};
use quorate_rpc_types::statement::StatementOf;
use quorate_rpc_types::status::{PaymentStatus, PendingNonce, SignedTxStatus, TxStatus};
use quorate_rpc_types::submit::{
    BroadcastEvidence, BroadcastTxAsync, BroadcastTxCommit, BroadcastTxSync, CheckTx, SimulateTx,
};
use quorate_rpc_types::sync::{Search, SyncOf};
use quorate_rpc_types::system_state::{AssetControls, HoldOf, HoldsOf, Membership, RegistrySettings};
use quorate_rpc_types::traces::TraceTx;
use schemars::JsonSchema;
use schemars::generate::SchemaSettings;
use serde_json::{Map, Value, json};

fn main() {
    let mut of_params =
        SchemaSettings::draft2020_12().with(|settings| settings.inline_subschemas = true).into_generator();
    let mut of_answers = SchemaSettings::draft2020_12()
        .for_serialize()
        .with(|settings| settings.definitions_path = "/components/schemas".into())
        .into_generator();
    let mut calls = Map::new();
    macro_rules! describe {
        ($($call:ty,)*) => {$(
            let params = of_params.subschema_for::<$call>();
            let answer = of_answers.subschema_for::<<$call as Call>::Answer>();
            calls.insert(<$call>::METHOD.to_owned(), json!({ "params": params.as_value(), "answer": answer.as_value() }));
        )*};
    }
    describe! {
        HealthOf, StatusOf, NetInfo, Links, SyncOf, RecoveryOf, Genesis, ConsensusState,
        ConsensusParams, Rules, ContractSettingsOf, EthereumAddress, FullContractCode, VaultsOf,
        CollectionOf, CollectionRecords, CollectionRecord, RegistrySettings, Membership, HoldsOf,
        AssetControls, HoldOf, AvailableServices, Validators, SeatOf, Epochs, Account, AccountName,
        Asset, Organisation, Data, FileAt, Document, QueryState, Block, BlockByHash, BlockResults,
        HeaderAt, Commit, Search<Blockchain>, Search<BlockSearch>, Search<TxSearch>, Tx, SentTx,
        TxStatus, TraceTx, PaymentStatus, SimilarPayments, PendingNonce, PollEvents, Light, UnconfirmedTxs,
        NumUnconfirmedTxs, ListBlocks, ListTransactions, BlockAt, ListAssets, ListHolders,
        ListOrganisations, OrganisationActivity, ListAccounts, BalanceHistory, StatementOf,
        ListData, ListPublishers, ListProposals, ListCollections, Attest, AttestSettled, DataMany,
        ContractStorage, ContractRead, ServiceQuery, PrepareTx, AssembleTx, DecodeTx,
        SignedTxStatus, CheckTx, SimulateTx, BroadcastTxAsync, BroadcastTxSync, BroadcastTxCommit,
        BroadcastEvidence, PrivatePut, PrivateGet, PrivateList, PrivateErase, PrivateDisclose,
        PrivateOpen, PrivateStatus, PrivateExport, PrivateImport,
    }
    let operation = Operation::json_schema(&mut of_answers);
    let named = of_answers.take_definitions(true);
    println!("{{\n\"calls\": {},", one_per_line(&calls));
    println!("\"operation\": {},", operation.as_value());
    println!("\"named\": {}\n}}", one_per_line(&named));
}

/// Writes an object with one line for each schema, so that a diff names the schemas that have changed.
fn one_per_line(schemas: &Map<String, Value>) -> String {
    let lines: Vec<String> =
        schemas.iter().map(|(name, schema)| format!("{}: {schema}", json!(name))).collect();
    format!("{{\n{}\n}}", lines.join(",\n"))
}
