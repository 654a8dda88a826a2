//! Asks the vaults of a private data collection's members for their status (P23). Rules such as P23 are in
//! `docs/internals/private-data.md`.

use crate::directory::{Contact, NO_VAULT};
use crate::error::Result;
use crate::protocol::{Report, Request, Response};
use crate::shared::Shared;
use crate::worker::LocalStatus;
use futures::future::join_all;
use quorate_rpc_types::private::{
    CollectionStatus, MemberVault, PrivateStatus, PrivateStatusView, VaultReport,
};
use quorate_types::{CollectionId, PublicKey};
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::sync::watch;

/// The time that another vault has to answer a status request.
const REPORT_TIMEOUT: Duration = Duration::from_secs(3);
/// The pause between two status polls of all members' vaults, whose results the web explorer shows.
const POLL_PAUSE: Duration = Duration::from_secs(5);

/// The status of each private data collection, as of the last poll of its members' vaults.
pub(crate) type PolledStatus = watch::Sender<BTreeMap<CollectionId, CollectionStatus>>;

/// Returns a page of the collections that are `visible`, each with a fresh report of every member's vault unless the
/// call asks only for the local state.
pub(crate) async fn status(
    shared: &Shared,
    call: PrivateStatus,
    visible: impl Fn(CollectionId) -> bool + Send + 'static,
) -> Result<PrivateStatusView> {
    let is_local = call.local;
    let (mut view, collections) = shared.read(move |worker| worker.status(&call, visible)).await?;
    view.collections = if is_local {
        collections.into_iter().map(|local| local.status).collect()
    } else {
        join_all(collections.into_iter().map(|local| complete(shared, local))).await
    };
    Ok(view)
}

async fn complete(shared: &Shared, local: LocalStatus) -> CollectionStatus {
    let mut vaults = Vec::new();
    for member in &local.members {
        let keys: Vec<_> = member.keys().map(Some).collect();
        let keys = if keys.is_empty() { vec![None] } else { keys };
        vaults.extend(keys.into_iter().map(|key| member_vault(shared, &local, member, key)));
    }
    let vaults = join_all(vaults).await;
    let mut status = local.status;
    status.vaults = vaults;
    status
}

async fn member_vault(
    shared: &Shared,
    local: &LocalStatus,
    member: &Contact,
    key: Option<PublicKey>,
) -> MemberVault {
    let report = match key {
        None => Err(NO_VAULT.to_owned()),
        Some(key) if key == shared.key && member.id == shared.organisation => Ok(local.report.clone()),
        Some(_) if local.status.problem.is_some() => {
            Err("this vault does not exchange the collection".to_owned())
        }
        Some(key) => match shared.ask(key, Request::Status(local.status.collection), REPORT_TIMEOUT).await {
            Ok(Response::Report(report)) if report.organisation == member.id => Ok(report),
            Ok(Response::Report(_)) => {
                Err("the vault with this key belongs to another organisation".to_owned())
            }
            Ok(_) => Err(shared.invalid().to_string()),
            Err(error) => Err(error.to_string()),
        },
    };
    let mut vault = MemberVault::default();
    (vault.organisation, vault.name, vault.key) = (member.id, member.details.name.clone(), key);
    match report {
        Ok(report) => vault.report = Some(view_of(report)),
        Err(problem) => vault.problem = Some(problem),
    }
    vault
}

fn view_of(report: Report) -> VaultReport {
    let mut view = VaultReport::default();
    (view.height, view.catching_up) = (report.height, report.catching_up);
    (view.missing, view.to_delete) = (report.missing, report.to_delete);
    view.erasures_signed = report.erasures_signed.into_inner();
    view
}

/// Polls the members' vaults for the status of all collections for as long as the vault runs, so that a page
/// of the web explorer causes no request.
pub(crate) async fn poll(shared: &Shared, polled: &PolledStatus) {
    loop {
        let mut all = BTreeMap::new();
        let mut call = PrivateStatus::default();
        while let Ok(page) = status(shared, call.clone(), |_| true).await {
            all.extend(page.collections.into_iter().map(|status| (status.collection, status)));
            call.after = page.next;
            if call.after.is_none() {
                break;
            }
        }
        polled.send_replace(all);
        tokio::time::sleep(POLL_PAUSE).await;
    }
}
