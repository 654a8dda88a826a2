//! Derives the JSON Schemas of all calls from their types, and prints the contents of `rpc/types/schemas.json`.
//!
//! The node contains that file instead of the code that derives it, which would be two fifths of this crate.
//! `rpc/sdk/build.sh` writes the file, and `tests/run schemas` checks that it is current.

use quorate_rpc_types::{
    Call, account_names::*, block::*, building::*, contracts::*, epochs::*, folder::FileAt, history::*,
    links::*, lists::*, node::*, operations::Operation, private::*, proposals::*, publishers::*, recovery::*,
    search::*, service::*, similar_payments::*, state::*, statement::*, status::*, submit::*, sync::*,
    system_state::*, traces::*,
};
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
