//! Describes a private data collection's terms (its members and rules), and the changes that a proposal
//! makes, to the people who sign them.

use super::terms_file::TermsFile;
use crate::private::organisation::{label, quote};
use quorate_platform::output::table;
use quorate_rpc_client::Client;
use quorate_types::private::{Member, Terms};
use quorate_types::{CollectionId, OrganisationId, TimestampMs};
use std::time::Duration;

/// The node that supplies the organisations' names. Without one, only their ids are shown.
type Names<'a> = Option<&'a Client>;

fn named(names: Names<'_>, id: OrganisationId) -> String {
    names.map_or_else(|| id.to_string(), |node| label(node, id))
}

/// Returns the table rows that describe a private data collection's terms (its members and rules).
pub(super) fn rows(collection: CollectionId, terms: &Terms, names: Names<'_>) -> Vec<(&'static str, String)> {
    let mut rows = vec![
        ("collection", collection.to_string()),
        ("name", quote(&terms.name)),
        ("version", terms.version.to_string()),
    ];
    for member in terms.members.iter() {
        rows.push(("member", format!("{}\n  {}", named(names, member.organisation), rights(member))));
    }
    let members = terms.members.len();
    rows.extend([
        (
            "copies",
            format!("{} of {members} members must store a record before it is committed", terms.copies),
        ),
        ("erasers", format!("{} of {members} members must agree to erase a record", terms.erasers)),
        ("lifetime", lifetime(terms)),
    ]);
    rows
}

/// Describes proposed terms, with their changes and warnings. `verified` is the result of [`TermsFile::verified_previous`].
pub(super) fn proposal(file: &TermsFile, verified: Option<&Terms>, names: Names<'_>) -> String {
    let terms = &file.terms;
    let mut all = vec![("chain", file.chain_id.to_string())];
    all.extend(rows(file.collection, terms, names));
    all.push(("deadline", format!("these terms can be adopted until {}", terms.until_ms.utc())));
    if let Some(previous) = verified {
        let changes = changes(previous, terms, names);
        all.extend(changes.is_empty().then(|| ("change", "none".to_owned())));
        all.extend(changes.into_iter().map(|change| ("change", change)));
    } else if file.previous.is_some() {
        let text =
            "your own signature does not confirm the previous terms, so every member is shown as joining";
        all.push(("WARNING", text.to_owned()));
        all.extend(
            terms
                .members
                .iter()
                .map(|member| ("change", format!("{} joins", named(names, member.organisation)))),
        );
    }
    if file.previous.is_some() {
        all.extend(old_records(verified, terms, names).into_iter().map(|text| ("WARNING", text)));
    }
    // A node can present old terms as the current ones, and a removed member then does not appear among the changes.
    let readers =
        "ALL members listed above will read records. Check each one, even if it is not shown as a change";
    all.push(("readers", readers.to_owned()));
    if terms.members.len() > 1 && terms.copies == 1 {
        all.push(("WARNING", "a writer can commit a record that no other member ever receives".to_owned()));
    }
    if terms.members.len() > 1 && terms.erasers == 1 {
        all.push(("WARNING", "one member or one stolen vault key can erase every record".to_owned()));
    }
    table(&all)
}

/// Lists the organisations that have signed the proposed terms, and those that still must.
pub(super) fn signers(file: &TermsFile, names: Names<'_>) -> String {
    let mut rows: Vec<_> =
        file.signatures.iter().map(|signed| ("signed by", named(names, signed.organisation))).collect();
    rows.extend(file.missing_members().into_iter().map(|id| ("must sign", named(names, id))));
    if let (count @ 1.., leavers) = file.missing_leavers() {
        let leavers: Vec<_> = leavers.into_iter().map(|id| named(names, id)).collect();
        let text =
            format!("{count} of these, for a majority of the current members:\n{}", leavers.join("\n"));
        rows.push(("must sign", text));
    }
    table(&rows)
}

fn rights(member: &Member) -> String {
    let writes = if member.writes { "writes" } else { "does not write" };
    format!("{writes}, and reads {}", records_from(member.since_ms))
}

fn records_from(since: TimestampMs) -> String {
    if since == TimestampMs::ZERO {
        "all records".to_owned()
    } else {
        format!("the records from {} on", since.utc())
    }
}

fn lifetime(terms: &Terms) -> String {
    const DAY_MS: u64 = 86_400_000;
    // `humantime` formats only the part below a day, because its months and years are approximate.
    let rest = humantime::format_duration(Duration::from_millis(terms.lifetime_ms % DAY_MS)).to_string();
    // `5m` becomes `5min`, because a reader could take `m` for months.
    let rest =
        rest.split(' ').map(|part| if part.ends_with('m') { format!("{part}in") } else { part.to_owned() });
    let days = terms.lifetime_ms / DAY_MS;
    let days = (days > 0).then(|| format!("{days} {}", if days == 1 { "day" } else { "days" }));
    let parts: Vec<_> = days.into_iter().chain(rest.filter(|part| part != "0s")).collect();
    if parts.is_empty() {
        "new records never expire".to_owned()
    } else {
        format!("new records expire after {}", parts.join(" "))
    }
}

fn changes(old: &Terms, new: &Terms, names: Names<'_>) -> Vec<String> {
    let mut changes = Vec::new();
    for member in new.members.iter() {
        match old.member(member.organisation) {
            None => changes.push(format!("{} joins", named(names, member.organisation))),
            Some(before) if before != member => changes.push(format!(
                "{}\n  before: {}\n  after: {}",
                named(names, member.organisation),
                rights(before),
                rights(member)
            )),
            Some(_) => {}
        }
    }
    for member in old.members.iter().filter(|member| new.member(member.organisation).is_none()) {
        changes
            .push(format!("{} leaves, and keeps the records that it has", named(names, member.organisation)));
    }
    let settings = |terms: &Terms| {
        [
            ("name", quote(&terms.name)),
            ("copies", terms.copies.to_string()),
            ("erasers", terms.erasers.to_string()),
            ("lifetime", lifetime(terms)),
        ]
    };
    for ((name, before), (_, after)) in settings(old).into_iter().zip(settings(new)) {
        changes.extend((before != after).then(|| format!("{name}: {after} (before: {before})")));
    }
    changes
}

/// Names the organisations to which the new terms give access to records that may already exist.
fn old_records(old: Option<&Terms>, new: &Terms, names: Names<'_>) -> Vec<String> {
    let gains = |member: &&Member| !old.is_some_and(|old| old.may_read(member.organisation, member.since_ms));
    let warning = |member: &Member| {
        let records = records_from(member.since_ms);
        format!(
            "{}\n  gains access to {records}, including those that already exist",
            named(names, member.organisation)
        )
    };
    new.members.iter().filter(gains).map(warning).collect()
}
