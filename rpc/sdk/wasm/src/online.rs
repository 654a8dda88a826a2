//! The operations that use nodes or signers. An operation is a named call, with JSON arguments and a JSON result, from the
//! SDK that runs this WebAssembly module (the host). Each instance of the module has one client, which `connect` creates.

use crate::accounts::{account, signers};
use crate::contract_proofs::file_text;
use crate::offline::{file_json, steps, transaction_file};
use crate::tasks::{
    EffectFile, EffectHost, EffectSigner, Outcome, argument, bytes, error_json, text_file, warn,
};
use crate::trust::checkpoint;
use crate::{contract_proofs, contracts, events, private, requests};
use quorate_sdk::api::account_names::AccountName;
use quorate_sdk::api::block::{
    Block, BlockAnswer, BlockByHash, BlockCall, BlockResults, Commit, CommitView, HeaderAt, SentTx,
    TransactionAnswer, Tx,
};
use quorate_sdk::api::contracts::{ContractSettingsOf, ContractStorage, EthereumAddress, FullContractCode};
use quorate_sdk::api::folder::FileAt;
use quorate_sdk::api::payees::written_payee;
use quorate_sdk::api::private::{CollectionOf, CollectionRecord, CollectionRecords, VaultsOf};
use quorate_sdk::api::state::{self, StateCall};
use quorate_sdk::api::status::{PaymentStatus, SignedTxStatus, TxStatus};
use quorate_sdk::api::system_state::{AssetControls, HoldOf, HoldsOf, Membership, RegistrySettings};
use quorate_sdk::api::{At, Call};
use quorate_sdk::types::{Height, Instruction, Step, Transaction};
use quorate_sdk::{
    Asset, Client, Error, ErrorKind, Host, Receipt, SendOptions, Settings, TrustFile, check_token_url,
    sign_file,
};
use serde_json::{Value, json};
use std::cell::RefCell;
use std::time::Duration;

thread_local!(static CLIENT: RefCell<Option<Client>> = const { RefCell::new(None) });

pub(crate) async fn run(operation: &str, arguments: &Value) -> Outcome {
    if operation == "connect" {
        return connect(arguments);
    }
    if operation == "sign_transaction_file" {
        let mut file = transaction_file(arguments)?;
        sign_file(&mut file, &EffectSigner(argument(arguments, "signer")?)).await?;
        return Ok(file_json(&file));
    }
    let client =
        &CLIENT.with_borrow(Clone::clone).ok_or_else(|| Error::invalid("this instance has no client"))?;
    note_payees(client, arguments);
    if let Some(operation) = operation.strip_prefix("private_") {
        return private::run(client, operation, arguments).await;
    }
    if let Some(operation) = operation.strip_prefix("request_") {
        return Box::pin(requests::run(client, operation, arguments)).await;
    }
    let text = |name| argument::<String>(arguments, name);
    Ok(match operation {
        "chain_id" => json!(client.chain_id().await?),
        "call" => call(client, &text("method")?, arguments).await?,
        "proof" => file_text(&client.proof(&text("method")?, arguments["params"].clone()).await?),
        "statement_part" => {
            let (proof, rest) = client.statement_part(argument(arguments, "params")?).await?;
            json!({ "proof": file_text(&proof), "rest": rest })
        }
        "statement" => json!(client.statement(argument(arguments, "params")?).await?),
        "asset" => json!(client.asset(&text("symbol")?, argument(arguments, "issuer")?).await?),
        "payee" => json!(client.payee(&text("address")?)?),
        "asset_by_id" => json!(client.asset_by_id(argument(arguments, "id")?).await?),
        "balance" => {
            let address = argument(arguments, "address")?;
            let asset = argument::<Asset>(arguments, "asset")?;
            json!(client.balance_at(address, &asset, argument(arguments, "height")?).await?.units)
        }
        "height_at" => json!(client.height_at(argument(arguments, "time")?).await?),
        "open_events" => json!(events::open(client, &text("query")?).await?),
        "poll_events" => json!(client.poll_events(&text("query")?, argument(arguments, "since")?).await?),
        "review" => json!(client.review(&transaction_file(arguments)?).await?),
        "approvals" => json!(client.approvals(&transaction_file(arguments)?).await?),
        "approve" => approve(client, arguments).await?,
        "submit" => json!(client.submit(&transaction_file(arguments)?).await?),
        "send" => {
            let steps = checked_steps(client, arguments).await?;
            json!(account(client, arguments)?.send(steps, options(arguments)?).await?)
        }
        "prepare" => {
            let steps = checked_steps(client, arguments).await?;
            file_json(&account(client, arguments)?.prepare(steps, options(arguments)?).await?)
        }
        "send_call" => {
            let account = account(client, arguments)?;
            let steps = checked_steps(client, arguments).await?;
            contracts::send(client, &account, steps, options(arguments)?, arguments).await?
        }
        "query_service" => json!(hex::encode(client.query_service(bytes(arguments, "query")?).await?)),
        "read_contract" => contracts::read(client, arguments).await?,
        "contract_variable" => contract_proofs::variable(client, arguments).await?,
        "prove_variable" => contract_proofs::prove_variable(client, arguments).await?,
        "prove_code" => contract_proofs::prove_code(client, arguments).await?,
        "sign_vaults" => private::sign_vaults(client, arguments).await?,
        "sign_terms" => private::sign_terms(client, arguments).await?,
        "ethereum_request" => crate::provider::run(client, &account(client, arguments)?, arguments).await?,
        "skip_nonce" => json!(account(client, arguments)?.skip_nonce(argument(arguments, "nonce")?).await?),
        "replace" => Box::pin(replace(client, arguments)).await?,
        "send_many" => send_many(client, arguments).await?,
        _ => return Err(Error::invalid(format_args!("there is no operation {operation:?}"))),
    })
}

/// Tells the client which payees of the operation's steps and payments are written with a checksum.
fn note_payees(client: &Client, arguments: &Value) {
    let items = |name| arguments[name].as_array().into_iter().flatten();
    let payments = items("steps").chain(items("payments"));
    for address in payments.filter_map(Value::as_object).filter_map(written_payee) {
        // The operation itself reports an invalid address.
        let _ = client.payee(address);
    }
    items("transactions").for_each(|transaction| note_payees(client, transaction));
}

/// Parses the operation's steps, and checks the payees of their ERC-20 transfers.
async fn checked_steps(client: &Client, arguments: &Value) -> Result<Vec<Step>, Error> {
    let steps = steps(arguments)?;
    client.check_token_payees(with_token_payees(&steps, arguments).collect()).await?;
    Ok(steps)
}

/// Returns the instruction of each parsed step with the field `payee` that it has in the arguments.
fn with_token_payees<'a>(
    steps: &'a [Step],
    arguments: &'a Value,
) -> impl Iterator<Item = (&'a Instruction, Option<&'a str>)> {
    let payees = arguments["steps"].as_array().into_iter().flatten().map(|step| step["payee"].as_str());
    steps.iter().map(|step| &step.instruction).zip(payees)
}

async fn replace(client: &Client, arguments: &Value) -> Outcome {
    let account = account(client, arguments)?;
    let nonce = argument(arguments, "nonce")?;
    Ok(json!(account.replace(nonce, checked_steps(client, arguments).await?, options(arguments)?).await?))
}

async fn send_many(client: &Client, arguments: &Value) -> Outcome {
    let each = || arguments["transactions"].as_array().into_iter().flatten();
    let transactions =
        each().map(|one| Ok((steps(one)?, options(one)?))).collect::<Result<Vec<_>, Error>>()?;
    let written = transactions.iter().zip(each()).flat_map(|((steps, _), one)| with_token_payees(steps, one));
    client.check_token_payees(written.collect()).await?;
    let results = account(client, arguments)?.send_many(transactions).await?;
    let to_json = |result: Result<Receipt, Error>| {
        result.map_or_else(|error| json!({ "error": error_json(&error) }), |receipt| json!(receipt))
    };
    Ok(results.into_iter().map(to_json).collect())
}

async fn approve(client: &Client, arguments: &Value) -> Outcome {
    let mut file = transaction_file(arguments)?;
    client.approve(&mut file, &EffectSigner(argument(arguments, "signer")?)).await?;
    Ok(file_json(&file))
}

fn connect(arguments: &Value) -> Outcome {
    let mut settings = Settings::new(argument(arguments, "urls")?);
    settings.genesis =
        (!arguments["genesis"].is_null()).then(|| text_file(arguments, "genesis")).transpose()?;
    settings.trusted_checkpoint = checkpoint(arguments)?;
    let trust_file = argument::<Option<String>>(arguments, "trust_file")?;
    if trust_file.as_deref() == Some("") {
        return Err(Error::invalid("the path of the trust file is empty"));
    }
    settings.trust_file = trust_file.map(|path| TrustFile::with_storage(EffectFile(path)));
    settings.consent = argument::<Option<String>>(arguments, "consent")?.unwrap_or_default().parse()?;
    settings.on_warning = Some(warn);
    for (name, setting) in [
        ("allow_short_deadlines", &mut settings.allow_short_deadlines),
        ("allow_seized_holds", &mut settings.allow_seized_holds),
        ("allow_unchecked_payees", &mut settings.allow_unchecked_payees),
        ("allow_weaker_keys", &mut settings.allow_weaker_keys),
        ("allow_stale", &mut settings.allow_stale),
        ("allow_retired_keys", &mut settings.allow_retired_keys),
    ] {
        *setting = argument::<Option<bool>>(arguments, name)?.unwrap_or_default();
    }
    for (name, setting) in
        [("timeout_ms", &mut settings.timeout), ("request_timeout_ms", &mut settings.request_timeout)]
    {
        *setting = argument::<Option<u64>>(arguments, name)?.map_or(*setting, Duration::from_millis);
    }
    let allow_http_token = argument::<Option<bool>>(arguments, "allow_http_token")?.unwrap_or_default();
    if let Some(url) = argument::<Option<String>>(arguments, "ethereum")? {
        crate::ethereum_port::connect(&url, settings.urls.len(), settings.request_timeout, allow_http_token)?;
    }
    // The host language keeps the tokens, and names only the URLs that have one.
    for url in argument::<Option<Vec<String>>>(arguments, "token_urls")?.unwrap_or_default() {
        check_token_url(&url, allow_http_token)?;
    }
    CLIENT.set(Some(Client::with_host(settings, EffectHost)?));
    Ok(Value::Null)
}

fn options(arguments: &Value) -> Result<SendOptions, Error> {
    let mut options = SendOptions::default();
    options.idempotency_key = argument(arguments, "idempotency_key")?;
    options.valid_until = argument(arguments, "valid_until")?;
    options.sponsor = argument(arguments, "sponsor")?;
    options.co_signers = signers(arguments, "co_signers")?;
    Ok(options)
}

/// Calls an API method, and verifies a response about the state, a block or a transaction if the client has a
/// genesis document. A `statement` is verified only by the operation of that name. The result has the form of
/// the API's response.
async fn call(client: &Client, method: &str, arguments: &Value) -> Outcome {
    // Returns the result of the function `$read` if the method is that of one of these request types.
    macro_rules! answer_with {
        ($read:ident: $($call:ty),*) => {$(
            if method == <$call>::METHOD {
                return $read::<$call>(client, arguments).await;
            }
        )*};
    }
    answer_with! { state:
        state::Account, state::Asset, state::ConsensusParams, state::Data, state::DataMany, state::Document,
        state::Organisation, state::QueryState, state::Rules, state::SeatOf, state::Validators,
        ContractSettingsOf, EthereumAddress, ContractStorage, FullContractCode, VaultsOf, CollectionOf,
        CollectionRecord, CollectionRecords, RegistrySettings, Membership, AccountName, AssetControls, HoldOf,
        HoldsOf, FileAt
    }
    answer_with! { block: Block, BlockByHash, BlockResults, HeaderAt, Tx }
    let params = &arguments["params"];
    match method {
        Commit::METHOD => {
            let height: At = argument::<Commit>(arguments, "params")?.height;
            let saved = client.proof(HeaderAt::METHOD, json!({ "height": height })).await?;
            Ok(json!(CommitView::from(saved.proof().map_err(Error::invalid)?.block)))
        }
        SentTx::METHOD => sent(client, argument(arguments, "params")?).await,
        TxStatus::METHOD => Ok(json!(client.status(argument(params, "id")?).await?)),
        SignedTxStatus::METHOD => {
            Ok(json!(client.status_of(&Transaction::from_bytes(&bytes(params, "tx")?)?).await?))
        }
        PaymentStatus::METHOD => Ok(json!(
            client
                .payment_status(argument(params, "address")?, &argument(params, "idempotency_key")?)
                .await?
        )),
        // These would report a lost response as an error after which nothing has happened.
        "broadcast_tx_async" | "broadcast_tx_sync" | "broadcast_tx_commit" => {
            Err(Error::invalid("use send or submit to submit a transaction"))
        }
        // The iterators over lists set `page_height` to the height of the previous page.
        _ if method.starts_with("list_") || method == "statement" => {
            let height: Option<Height> = argument(arguments, "page_height")?;
            client.ask_page(method, params, height.unwrap_or_default()).await
        }
        _ => client.ask_json(method, params).await,
    }
}

async fn state<C: StateCall>(client: &Client, arguments: &Value) -> Outcome {
    let call: C = argument(arguments, "params")?;
    let name = call.name();
    let found = client.state(call).await?;
    let value = found.value.ok_or_else(|| {
        Error::new(ErrorKind::NotFound, format_args!("there is no {name} at height {}", found.height))
    })?;
    let mut answer = json!(value);
    (answer["height"], answer["timestamp_ms"]) = (json!(found.height), json!(found.timestamp_ms));
    answer["age_ms"] = json!(EffectHost.unix_ms().saturating_sub(found.timestamp_ms.0));
    Ok(answer)
}

async fn block<C: BlockCall>(client: &Client, arguments: &Value) -> Outcome {
    Ok(json!(client.block(argument::<C>(arguments, "params")?).await?.value))
}

async fn sent(client: &Client, call: SentTx) -> Outcome {
    let claimed: BlockAnswer<TransactionAnswer> = client.ask(&call).await?;
    let found = client.block(Tx { id: claimed.value.committed.id, prove: true }).await?.value;
    if (found.transaction.account, found.transaction.nonce) != (call.address, call.nonce) {
        return Err(Error::new(
            ErrorKind::Unverified,
            "the node returned a transaction with another sender or nonce",
        ));
    }
    Ok(json!(found))
}
