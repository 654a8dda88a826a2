//! The effects of a bad link or a Byzantine member on a vault's responses.

use quorate_types::codec::List;
use quorate_types::private::VaultSignature;
use quorate_vault::protocol::{Fetched, Payload, Response};
use std::time::Duration;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fault {
    /// The vault has no connections.
    Cut,
    /// Requests reach the vault late.
    Delay(Duration),
    /// The vault handles each request, but the connection breaks before the response.
    DropResponses,
    /// The vault handles each request, but never responds.
    Stall,
    /// The vault's storage receipts and consents to erasures have invalid signatures.
    FalseSignatures,
    /// The vault changes the last byte of all contents that it serves.
    WrongBytes,
    /// The vault signs storage receipts, but claims not to have any record.
    Withhold,
    /// The vault claims that each record is larger than any valid one.
    Oversize,
    /// The vault takes three seconds for each request, and answers only that it lacks the first record.
    Dribble,
}

impl Fault {
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Cut => "message cut off",
            Self::Delay(_) => "message delayed",
            Self::DropResponses => "response dropped",
            Self::Stall => "response stalled",
            Self::FalseSignatures => "false signature sent",
            Self::WrongBytes => "wrong bytes sent",
            Self::Withhold => "contents withheld",
            Self::Oversize => "false size sent",
            Self::Dribble => "response dribbled",
        }
    }

    pub(super) const fn delay(self) -> Option<Duration> {
        match self {
            Self::Delay(delay) => Some(delay),
            Self::Dribble => Some(Duration::from_secs(3)),
            _ => None,
        }
    }

    /// Returns the response that arrives in place of the honest one, if any.
    pub(super) fn distort(self, honest: &Response) -> Option<Response> {
        Some(match (self, honest) {
            (Self::DropResponses | Self::Stall, _) => return None,
            (Self::FalseSignatures, Response::Receipt(signed)) => Response::Receipt(falsified(*signed)),
            (Self::FalseSignatures, Response::Consent(signed)) => Response::Consent(signed.map(falsified)),
            (Self::WrongBytes, Response::Part(part)) => Response::Part(changed(part)),
            (Self::Dribble, Response::Records(view, _)) => {
                Response::Records(view.clone(), List::new(vec![Fetched::Absent]).unwrap())
            }
            (_, Response::Records(view, answers)) => Response::Records(
                view.clone(),
                List::new(answers.iter().map(|one| self.distort_record(one)).collect()).unwrap(),
            ),
            _ => honest.clone(),
        })
    }

    fn distort_record(self, honest: &Fetched) -> Fetched {
        match (self, honest) {
            (Self::WrongBytes, Fetched::Contents(time, contents)) => {
                Fetched::Contents(*time, changed(contents))
            }
            (Self::Withhold, _) => Fetched::Absent,
            (Self::Oversize, _) => Fetched::Large(None, u32::MAX),
            _ => honest.clone(),
        }
    }
}

fn falsified(mut signed: VaultSignature) -> VaultSignature {
    signed.signature.0[0] ^= 1;
    signed
}

/// Changes the end of the last field's value, so that the contents still decode.
fn changed<const MAX: usize>(payload: &Payload<MAX>) -> Payload<MAX> {
    let mut bytes = payload.0.to_vec();
    *bytes.last_mut().unwrap() ^= 1;
    Payload::of(&bytes).unwrap()
}
