//! `quorate service`, which calls and queries the chain's *service*: a deterministic state machine in Rust that every node runs.

use crate::error::Error;
use crate::options::node::NodeAddress;
use crate::session::Session;
use crate::system_state::has_version_4;
use crate::tx::arguments::SigningArgs;
use crate::tx::send::send_and_wait;
use clap::{Args, Subcommand};
use quorate_platform::output::{Output, table};
use quorate_rpc_client::types::At;
use quorate_rpc_client::types::movements::display_text;
use quorate_rpc_client::types::service::AvailableServices;
use quorate_rpc_client::types::system_state::RegistrySettings;
use quorate_sdk::steps::call_service;
use serde_json::json;

#[derive(Debug, Subcommand)]
pub enum ServiceCommand {
    /// Send an operation to the service, and wait for its reply.
    ///
    /// The operation is ordered and executed exactly once. With --genesis, the reply is verified against its proof. To combine
    /// it with a payment, use `quorate tx steps` with a step of the type call_service.
    Call(Box<CallArgs>),
    /// Run a read-only query of the service.
    ///
    /// By default the command trusts the node, which may be behind. With --genesis, a quorum of the validators must sign the
    /// result, which then reflects every operation that was committed before.
    Query(QueryArgs),
    /// Show the chain's service, and those that a node's program has.
    Status(NodeAddress),
}

#[derive(Debug, Args)]
struct Request {
    /// The request in the service's own format.
    #[arg(value_name = "REQUEST")]
    request: String,
    /// Read the request as hexadecimal instead of text.
    #[arg(long)]
    hex: bool,
}

#[derive(Debug, Args)]
pub struct CallArgs {
    #[command(flatten)]
    request: Request,
    /// The gas limit [default: 200000, and 16 more for each byte of the request].
    #[arg(long, value_name = "GAS")]
    gas: Option<u64>,
    #[command(flatten)]
    signing: SigningArgs,
}

#[derive(Debug, Args)]
pub struct QueryArgs {
    #[command(flatten)]
    request: Request,
    /// The API address of a further validator to ask, without --token. Repeat the option until they and --rpc form a quorum.
    #[arg(long = "validator", value_name = "URL", requires = "genesis")]
    validators: Vec<String>,
    #[command(flatten)]
    node: NodeAddress,
}

impl Request {
    fn bytes(&self) -> Result<Vec<u8>, Error> {
        if !self.hex {
            return Ok(self.request.clone().into_bytes());
        }
        hex::decode(&self.request)
            .map_err(|error| Error::Usage(format!("the request is not hexadecimal: {error}")))
    }
}

pub(crate) fn run(command: ServiceCommand, output: Output) -> Result<(), Error> {
    match command {
        ServiceCommand::Call(args) => {
            let step = call_service(args.request.bytes()?, args.gas)?;
            send_and_wait(args.signing, step, output)
        }
        ServiceCommand::Query(args) => query(&args, output),
        ServiceCommand::Status(node) => status(&node, output),
    }
}

fn query(args: &QueryArgs, output: Output) -> Result<(), Error> {
    let others: Vec<_> =
        args.validators.iter().map(|url| args.node.other_client(url)).collect::<Result<_, _>>()?;
    let reply = args.node.session()?.query_service(&others, &args.request.bytes()?)?;
    let json = json!({ "reply": hex::encode(&reply), "verified": args.node.trust.genesis().is_some() });
    Ok(output.answer(&display_text(&reply), &json)?)
}

fn status(node: &NodeAddress, output: Output) -> Result<(), Error> {
    let session = Session::new(node.client()?, None);
    let settings =
        if has_version_4(&session, At::Latest)? { session.find(RegistrySettings::new())? } else { None };
    let service = settings.and_then(|settings| settings.service);
    let available = session.node.ask(&AvailableServices::default())?.services;
    let list = |ids: &[_]| {
        let names: Vec<_> = ids.iter().copied().map(String::from).collect();
        if names.is_empty() { "none".to_owned() } else { names.join(", ") }
    };
    let text = table(&[("chain runs", list(service.as_slice())), ("node has", list(&available))]);
    Ok(output.answer(&text, &json!({ "service": service, "available": available }))?)
}
