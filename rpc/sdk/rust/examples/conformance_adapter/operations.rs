//! The operations that need a client.

use crate::replies::{outcome, receipt, statement};
use crate::request::Request;
use quorate_sdk::abi::Artifact;
use quorate_sdk::abi::storage::Layout;
use quorate_sdk::api::lists::ListTransactions;
use quorate_sdk::api::payees::written_payee;
use quorate_sdk::api::search::Notice;
use quorate_sdk::api::statement::StatementOf;
use quorate_sdk::api::{At, state};
use quorate_sdk::private::{ChosenFields, DiscloseOptions, Found, PutOptions, verify_disclosure};
use quorate_sdk::requests::{Payment, PaymentRequest};
use quorate_sdk::types::{Transaction, Word};
use quorate_sdk::{
    Client, Contract, Error, FileCheckpoint, ReadContractOptions, SendOptions, TransactionFile,
    WholeStatement, save_proof, steps,
};
use serde_json::{Map, Value, json};
use std::time::Duration;
use tokio::task::JoinSet;

const WORKERS: usize = 16;

pub(crate) async fn run(client: &Client, op: &str, request: &Request) -> Result<Value, Error> {
    match op {
        "pay" => pay(client, request).await,
        "events" => events(client, request).await,
        "prove" => Ok(json!(save_proof(
            &client.proof(&request.text("method")?, request.get("params")?).await?,
            request.text("file")?
        )?)),
        _ if request.0.contains_key("vault") => Box::pin(private_data(client, op, request)).await,
        _ if request.0.contains_key("artifact") => Box::pin(contracts(client, op, request)).await,
        _ if request.0.contains_key("file") => Box::pin(files(client, op, request)).await,
        _ if request.0.contains_key("key") => Box::pin(payments(client, op, request)).await,
        _ => Box::pin(reads(client, op, request)).await,
    }
}

fn unknown(op: &str) -> Error {
    Error::invalid(format_args!("the adapter has no operation {op}"))
}

async fn reads(client: &Client, op: &str, request: &Request) -> Result<Value, Error> {
    let whole_period = || {
        let mut call = StatementOf::default();
        call.address = request.get("address")?;
        Ok::<_, Error>(call)
    };
    Ok(match op {
        "balance" => {
            let height = request.get::<Option<At>>("height")?.unwrap_or_default();
            json!(
                client
                    .balance_at(request.get("address")?, &request.asset(client).await?, height)
                    .await?
                    .units
            )
        }
        "account" => {
            let mut call = state::Account::new(request.get("address")?);
            call.min_height = request.get("min_height")?;
            let found = client.state(call).await?;
            json!({ "nonce": found.value.map(|account| account.nonce), "height": found.height })
        }
        "transactions" => {
            let params = json!({ "sender": request.text("sender")?, "order": "asc", "limit": 1 });
            let mut rows =
                client.list(serde_json::from_value::<ListTransactions>(params).map_err(Error::invalid)?);
            let mut ids = Vec::new();
            while let Some(row) = rows.next().await? {
                ids.push(row.id);
            }
            json!(ids)
        }
        "status" => {
            let bytes = hex::decode(request.text("transaction")?).map_err(Error::invalid)?;
            json!(client.status_of(&Transaction::from_bytes(&bytes)?).await?.status)
        }
        "statement" => statement(client.statement(whole_period()?).await?),
        "statement_proofs" => {
            let mut parts = Vec::new();
            for proof in client.statement_proofs(whole_period()?).await? {
                parts.push(statement(WholeStatement::verify(&proof, request.trusted()?)?));
            }
            json!(parts)
        }
        "query_service" => {
            json!(String::from_utf8_lossy(&client.query_service(request.text("text")?).await?))
        }
        _ => return Err(unknown(op)),
    })
}

async fn payments(client: &Client, op: &str, request: &Request) -> Result<Value, Error> {
    let me = client.account(request.signer()?);
    let payment = || request.get::<Request>("payment");
    Ok(match op {
        "transfer" => {
            let amount = request.asset(client).await?.amount(&request.text("amount")?)?;
            let step = steps::transfer(
                client.payee(&request.text("to")?)?,
                &amount,
                &request.text("memo").unwrap_or_default(),
            )?;
            receipt(me.send(vec![step], request.options()?).await?)
        }
        "send" => {
            for address in
                payment()?.get::<Vec<Map<String, Value>>>("steps")?.iter().filter_map(written_payee)
            {
                client.payee(address)?;
            }
            receipt(me.send(payment()?.steps()?, payment()?.options()?).await?)
        }
        "first_event" => {
            let mut stream = client.events(&format!("account = {}", request.text("address")?), None).await?;
            me.send(payment()?.steps()?, payment()?.options()?).await?;
            let Notice::Transaction { transaction, .. } = stream.next().await? else {
                return Err(unknown(op));
            };
            json!(transaction.committed.id)
        }
        "send_many" => {
            let mut all = Vec::new();
            for payment in request.get::<Vec<Request>>("payments")? {
                all.push((payment.steps()?, payment.options()?));
            }
            me.send_many(all).await?.into_iter().map(|result| outcome(result.map(receipt))).collect()
        }
        "replace" => {
            receipt(me.replace(request.get("nonce")?, payment()?.steps()?, payment()?.options()?).await?)
        }
        "cancel" => receipt(me.cancel(request.get("nonce")?, request.options()?).await?),
        "payment_status" => {
            json!(client.payment_status(me.address(), &request.get("idempotency_key")?).await?.status)
        }
        "call_service" => {
            json!(String::from_utf8_lossy(&me.call_service(request.text("text")?, request.options()?).await?))
        }
        _ => return Err(unknown(op)),
    })
}

async fn files(client: &Client, op: &str, request: &Request) -> Result<Value, Error> {
    let transaction = || TransactionFile::from_json(&request.load("file")?).map_err(Error::invalid);
    let payment_request = || PaymentRequest::from_json(request.load("file")?.as_bytes());
    Ok(match op {
        "prepare" => {
            let payment: Request = request.get("payment")?;
            request.save(
                client
                    .account(request.signer()?)
                    .prepare(payment.steps()?, payment.options()?)
                    .await?
                    .to_json(),
            )?
        }
        "approve" => {
            let mut file = transaction()?;
            client.approve(&mut file, &*request.signer()?).await?;
            request.save(file.to_json())?;
            client.approvals(&file).await?.accounts.iter().map(|account| json!(account.weight)).collect()
        }
        "submit" => receipt(client.submit(&transaction()?).await?),
        "request" => {
            let mut payments = Vec::new();
            for one in request.get::<Vec<Request>>("payments")? {
                let amount = client.native().amount(&one.text("amount")?)?;
                payments.push(Payment::of(
                    &one.text("reference")?,
                    client.payee(&one.text("to")?)?,
                    &amount,
                    &one.text("memo")?,
                )?);
            }
            let me = client.account(request.signer()?);
            let made =
                Box::pin(me.request_payments(request.get("payer")?, payments, Duration::from_secs(3600)))
                    .await?;
            request.save(made.to_json())?
        }
        "approve_request" => {
            let mut file = payment_request()?;
            client.approve_request(&mut file, &*request.signer()?).await?;
            request.save(file.to_json())?;
            json!(client.review_request(&file).await?.state)
        }
        "submit_request" => json!(client.submit_request(&payment_request()?).await?.state),
        _ => return Err(unknown(op)),
    })
}

async fn contracts(client: &Client, op: &str, request: &Request) -> Result<Value, Error> {
    let artifact = Artifact::parse(&request.load("artifact")?)?;
    let arguments = || request.get::<Vec<Value>>("arguments");
    if op == "deploy" {
        let me = client.account(request.signer()?);
        return Ok(json!(
            me.deploy(&artifact, &arguments()?, Word::ZERO, request.options()?).await?.0.address
        ));
    }
    let contract = Contract::new(request.get("contract")?, artifact.abi);
    Ok(match op {
        "call" => {
            let me = client.account(request.signer()?);
            let receipt =
                me.call(&contract, &request.text("function")?, &arguments()?, request.options()?).await?;
            contract.logs(&receipt).into_iter().map(|log| log.name).collect()
        }
        "read" => {
            let options = ReadContractOptions::default();
            let mut result =
                client.read_contract(&contract, &request.text("function")?, &arguments()?, options).await?;
            result.arguments.remove(0).value
        }
        "variable" => {
            let layout = Layout::parse(&request.load("artifact")?)?;
            let keys: Vec<String> = request.get("keys")?;
            let path = keys.iter().fold(request.text("name")?, |path, key| format!("{path}[{key}]"));
            client.contract_variable(contract.address, Some(&layout), &path, At::Latest).await?.value.value
        }
        _ => return Err(unknown(op)),
    })
}

async fn private_data(client: &Client, op: &str, request: &Request) -> Result<Value, Error> {
    let vault: Request = request.get("vault")?;
    let node = Client::builder([vault.text("url")?]).token(&vault.text("token")?).build()?;
    let collection = client.vault(node)?.collection(vault.get("collection")?);
    Ok(match op {
        "private_write" => {
            let me = client.account(request.signer()?);
            json!(collection.write(&me, request.get("fields")?, PutOptions::default()).await?.0)
        }
        "private_search" => {
            let mut search = collection.search(request.get("fields")?).current();
            let mut texts = Vec::new();
            while let Some(Found::Record(record)) = search.next().await? {
                texts.push(json!(record.fields.unwrap_or_default().text(&request.text("name")?)));
            }
            json!(texts)
        }
        "private_disclose" => {
            let chosen = ChosenFields::Named(vec![request.text("name")?]);
            let proof =
                collection.disclose(request.get("commitment")?, chosen, DiscloseOptions::default()).await?;
            json!(
                verify_disclosure(&proof, request.trusted()?, collection.id())?.value.records[0].fields[0]
                    .value
            )
        }
        _ => return Err(unknown(op)),
    })
}

async fn events(client: &Client, request: &Request) -> Result<Value, Error> {
    let query = format!("type = transaction AND account = {}", request.text("address")?);
    let mut stream = client.events(&query, request.get("since")?).await?;
    if let Some(path) = request.get::<Option<String>>("checkpoint")? {
        stream = stream.resuming(FileCheckpoint::new(path))?;
    }
    let mut events = Vec::new();
    for _ in 0..request.get::<usize>("count")? {
        if let Notice::Transaction { transaction, .. } = stream.next().await? {
            events.push(receipt((*transaction).into()));
        }
    }
    Ok(json!(events))
}

async fn pay(client: &Client, request: &Request) -> Result<Value, Error> {
    let me = client.account(request.signer()?);
    let mut running = JoinSet::<Result<(), Error>>::new();
    for reference in request.get::<Vec<String>>("references")? {
        if running.len() == WORKERS
            && let Some(ended) = running.join_next().await
        {
            ended.map_err(Error::invalid)??;
        }
        let step =
            steps::transfer(client.payee(&request.text("to")?)?, &client.native().amount("1")?, &reference)?;
        let me = me.clone();
        running.spawn(async move {
            loop {
                match me.send(vec![step.clone()], SendOptions::idempotent(&reference)?).await {
                    Err(error) if error.is_retry_safe() && error.is_temporary() => {}
                    result => return result.map(|_| println!("{}", json!({ "paid": reference }))),
                }
            }
        });
    }
    running.join_all().await.into_iter().collect::<Result<(), _>>().map(|()| Value::Null)
}
