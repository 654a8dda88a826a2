//! Formats payment requests for people and as JSON.

use super::reviewed::{Reviewed, short_id};
use crate::error::Error;
use crate::links::name;
use quorate_platform::output::{Output, quoted, table};
use quorate_sdk::requests::{Decline, PaymentReview, PaymentState, RequestReview, RequestState};
use quorate_types::PublicKey;
use serde_json::{Value, json};

fn key_name(key: &PublicKey) -> String {
    name((*key).into())
}

fn decline(decline: &Decline) -> String {
    let key = key_name(&decline.key);
    if decline.reason.is_empty() { key } else { format!("{key}: {}", in_quotes(&decline.reason)) }
}

/// Describes one payment. The author's own text comes last and in quotes, so that it cannot pass for the amount or the recipient.
fn payment(payment: &PaymentReview) -> String {
    let PaymentReview { reference, to, amount, memo, .. } = payment;
    let action = if to.is_empty() { "cancel".to_owned() } else { format!("{amount} to {to},") };
    let memo = if memo.is_empty() { String::new() } else { format!(", memo {}", in_quotes(memo)) };
    let state = match (payment.state, payment.height) {
        (PaymentState::Paid, Some(height)) => format!("paid at height {height}: "),
        (PaymentState::Unpaid, _) => "not carried out: ".to_owned(),
        (PaymentState::Cancelled, _) => "cancelled: ".to_owned(),
        (PaymentState::Conflict, _) => "the reference was used for another payment: ".to_owned(),
        _ => String::new(),
    };
    format!("{state}{action} reference {}{memo}", in_quotes(&reference.to_string()))
}

fn in_quotes(text: &str) -> String {
    format!("\"{}\"", text.replace('"', "\\\""))
}

fn state(review: &RequestReview) -> String {
    let RequestReview { weight, threshold, .. } = review;
    match review.state {
        _ if review.is_overdue => "expired by this machine's clock".to_owned(),
        RequestState::Waiting => format!("waiting, with {weight} of {threshold} approvals"),
        RequestState::Approved => "approved, but not yet submitted".to_owned(),
        state => state.to_string(),
    }
}

/// Describes a request. Of several payments, it gives only the number and the totals.
pub(super) fn overview(review: &RequestReview) -> String {
    let mut rows = vec![("request", short_id(review.id)), ("state", state(review))];
    if let [one] = &review.payments[..] {
        rows.push(("payment", payment(one)));
    }
    rows.push(("summary", review.summary.join("\n")));
    let is_undecided = |key: &&PublicKey| review.declined.iter().all(|decline| decline.key != **key);
    let undecided =
        review.missing.iter().filter(is_undecided).filter(|_| review.state == RequestState::Waiting);
    let lists: [(_, Vec<_>); 4] = [
        ("approved by", review.signed.iter().map(key_name).collect()),
        ("declined by", review.declined.iter().map(decline).collect()),
        ("waiting for", undecided.map(key_name).collect()),
        ("warning", review.warnings.clone()),
    ];
    rows.extend(
        lists
            .into_iter()
            .filter(|(_, lines)| !lines.is_empty())
            .map(|(label, lines)| (label, lines.join("\n"))),
    );
    table(&rows)
}

/// Describes a request with every payment. The totals come last, so that they stay on the screen.
pub(super) fn details(review: &RequestReview) -> String {
    if review.payments.len() == 1 {
        return overview(review);
    }
    let width = review.payments.len().to_string().len();
    let lines: Vec<_> = review
        .payments
        .iter()
        .zip(1..)
        .map(|(one, number)| format!("{number:width$}  {}", payment(one)))
        .collect();
    format!("{}\n\n{}", lines.join("\n"), overview(review))
}

pub(super) fn to_json(review: &RequestReview) -> Value {
    let mut json = json!(review);
    json["short_id"] = json!(short_id(review.id));
    json
}

/// Prints the state of a request after a command has changed it, with the next step.
pub(crate) fn print_request(reviewed: &Reviewed, output: Output) -> Result<(), Error> {
    let review = &reviewed.review;
    let request = reviewed.file.as_ref().map_or_else(|| reviewed.short_id(), quoted);
    let next = match review.state {
        RequestState::Waiting if !review.declined.is_empty() => format!(
            "\nA decline does not stop the request. To stop it, its author runs:  quorate inbox cancel {request} --key FILE"
        ),
        RequestState::Waiting => {
            format!("\nThe other approvers run:  quorate inbox approve {request} --key FILE")
        }
        RequestState::Approved => format!("\nTo carry it out, run:  quorate inbox submit {request}"),
        _ => String::new(),
    };
    Ok(output.answer(&(overview(review) + &next), &to_json(review))?)
}
