//! `quorate signer`, which runs a remote signer.

use crate::error::{Error, reject};
use crate::shortage::start_log;
use clap::Args;
use quorate_config::{ConfigFile, load_genesis};
use quorate_genesis::{HotKeyFiles, HotKeys};
use quorate_platform::ErrorContext;
use quorate_platform::certificate_expiry::{of_file, warn_if_near};
use quorate_platform::clock::now;
use quorate_platform::data_permissions::restrict_data;
use quorate_platform::ownership::OwnerGuard;
use quorate_platform::signals::{ignore_hangup_without_terminal, stop_signals};
use quorate_signer::{SecretSource, SignerAddress, SignerServer};
use std::convert::Infallible;
use std::path::PathBuf;
use std::time::Duration;

/// Run a remote signer that holds a validator's keys.
///
/// The signer keeps the consensus key, the network key and the vote log (double-sign protection) away from
/// the node, signs for one node at a time, and refuses conflicting votes. The consensus key may be in a
/// PKCS#11 token or behind an external command. Start the node with `quorate node --signer ADDRESS`.
///
/// Run `quorate validator join` and `renew` with the signer's directory as --home. Relative paths are
/// resolved from that directory.
#[derive(Debug, Args)]
pub struct SignerArgs {
    /// The signer's directory, which contains the keys from `quorate keys new` and genesis.json.
    #[arg(long, value_name = "DIR")]
    home: PathBuf,
    /// The address to listen on: `tls://ADDRESS:PORT`, or the path of a Unix socket that its owner and group
    /// can use.
    #[arg(long, value_name = "ADDRESS")]
    listen: String,
    /// For TLS: a PEM file with the signer's certificate followed by its private key.
    #[arg(long, value_name = "FILE")]
    signer_identity: Option<PathBuf>,
    /// For TLS: a PEM file with the certificate authority that signed the node's certificate. It must sign no
    /// other certificates, because the signer accepts all of them.
    #[arg(long, value_name = "FILE")]
    signer_ca: Option<PathBuf>,
    /// A file whose first line is the PIN of a PKCS#11 token, unless the key file names one [default: the file
    /// named by QUORATE_PIN_FILE, or the value of QUORATE_PIN].
    #[arg(long, value_name = "FILE")]
    pin_file: Option<PathBuf>,
}

/// Runs the signer until a shutdown signal arrives. Everything that it has acknowledged is already durable by
/// then.
pub(crate) fn run(args: &SignerArgs) -> Result<(), Error> {
    let identity = args.signer_identity.as_deref();
    let ca = args.signer_ca.as_deref();
    let link = SignerAddress::new(&args.listen, &args.home, identity, ca)?;
    let (_log, _written) = start_log(&ConfigFile::load(&args.home)?)?;
    let chain = load_genesis(&args.home)?.0.chain_id();
    // If the signer runs as root, the files that it writes go to their directory's owner when this guard is dropped.
    let _owner = OwnerGuard::new(args.home.join("data"));
    restrict_data(&args.home);
    let keys = HotKeyFiles::all(&args.home)?;
    if HotKeys::network_keys(&args.home)?.is_empty() {
        return reject(format!(
            "{} has no network key in keys/. Check --home, or create the keys with `quorate keys new`",
            args.home.display()
        ));
    }
    let pin = args
        .pin_file
        .as_ref()
        .map_or(SecretSource::Unattended, |path| SecretSource::File(args.home.join(path)));
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    runtime.map_err(Error::system("cannot start the async runtime"))?.block_on(async {
        ignore_hangup_without_terminal();
        let stop = stop_signals()?;
        let server = SignerServer::bind(&link, &args.home, chain, pin).await?;
        tracing::info!(%link, %chain, keys = keys.len(), "waiting for `quorate node --signer` to connect");
        tokio::select! {
            () = stop.received() => Ok(()),
            failed = server.run() => Ok(failed?),
            never = warn_of_expiry(&link) => match never {},
        }
    })
}

/// Logs a warning once a day while a certificate is about to expire. The signer reads its certificates only at its start.
async fn warn_of_expiry(link: &SignerAddress) -> Infallible {
    let files = link.certificate_files().into_iter();
    let expiries: Vec<_> =
        files.filter_map(|(setting, path, bundle)| Some((setting, of_file(&path, bundle, now())?))).collect();
    loop {
        expiries.iter().for_each(|(setting, expires)| warn_if_near(setting, *expires, now()));
        tokio::time::sleep(Duration::from_hours(24)).await;
    }
}
