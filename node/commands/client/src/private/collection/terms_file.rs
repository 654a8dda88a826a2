//! The file in which a private data collection's proposed terms (its members and rules) travel between the
//! member organisations and collect their signatures.

use crate::error::{Error, invalid_value};
use quorate_input::FileKind;
use quorate_platform::ErrorContext;
use quorate_platform::files::read_json;
use quorate_types::codec::List;
use quorate_types::private::{Terms, TermsSignature};
use quorate_types::{ChainId, CollectionId, Instruction, OrganisationId, TimestampMs};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

/// The proposed terms of a private data collection, with the signatures that they have so far.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct TermsFile {
    /// The chain for which the terms are signed.
    pub chain_id: ChainId,
    /// The collection's id.
    pub collection: CollectionId,
    /// The proposed terms.
    pub terms: Terms,
    /// The current terms, which the proposed ones replace. A command compares them with the chain if it can.
    pub(super) previous: Option<Terms>,
    /// The members' signatures with which the previous terms were adopted.
    #[serde(default)]
    pub(super) previous_signatures: Vec<TermsSignature>,
    pub(super) signatures: Vec<TermsSignature>,
}

/// Returns whether every member has signed a collection's terms, all for the same one of these chains.
pub(super) fn is_signed_by_all(
    terms: &Terms,
    collection: CollectionId,
    signatures: &[TermsSignature],
    chains: &[ChainId],
) -> bool {
    chains.iter().any(|chain| {
        terms.members.iter().all(|member| {
            let signed = signatures.iter().find(|signed| signed.organisation == member.organisation);
            signed.is_some_and(|signed| terms.verify(*chain, collection, signed))
        })
    })
}

/// Returns the error for a terms file that must be replaced.
pub(super) fn unusable(path: &Path, problem: &str) -> Error {
    Error::in_file(path, format!("{problem}. Create a new file with `quorate private collection propose`"))
}

impl TermsFile {
    /// Returns the previous terms if all their members have signed them, and if `signer` is `None` or one of those members.
    /// Anybody could have invented other terms, so a comparison with them would hide new members.
    pub(super) fn verified_previous(
        &self,
        chains: &[ChainId],
        signer: Option<OrganisationId>,
    ) -> Option<&Terms> {
        self.previous.as_ref().filter(|terms| {
            signer.is_none_or(|signer| terms.member(signer).is_some())
                && is_signed_by_all(terms, self.collection, &self.previous_signatures, chains)
        })
    }

    /// Reads a terms file, and merges the signatures of other copies into it.
    pub(super) fn read(path: &Path, copies: &[PathBuf]) -> Result<Self, Error> {
        let mut file = Self::read_one(path)?;
        for other in copies {
            let copy = Self::read_one(other)?;
            if (copy.chain_id, copy.collection, &copy.terms) != (file.chain_id, file.collection, &file.terms)
            {
                let problem = format!(
                    "its terms differ from those in {}, so the signatures cannot be merged",
                    path.display()
                );
                return Err(Error::in_file(other, problem));
            }
            copy.signatures.into_iter().for_each(|signed| file.add(signed));
        }
        Ok(file)
    }

    fn read_one(path: &Path) -> Result<Self, Error> {
        let mut file: Self = read_json(path, FileKind::TERMS)?;
        file.check().map_err(|problem| unusable(path, &problem))?;
        std::mem::take(&mut file.signatures).into_iter().for_each(|signed| file.add(signed));
        Ok(file)
    }

    /// Checks the proposed terms and the signatures that they have so far, without a node or a clock. It does not check that
    /// enough members have signed, and does not verify `previous_signatures`.
    pub(super) fn check(&self) -> Result<(), String> {
        self.terms.check(TimestampMs(u64::MAX)).map_err(|error| error.to_string())?;
        if self.previous.as_ref().map_or(0, |previous| previous.version) != self.terms.version - 1 {
            return Err(
                "`previous` must hold the version before these terms, or null for version 1".to_owned()
            );
        }
        let mut versions = self.previous.iter().chain([&self.terms]);
        if versions.any(|terms| terms.version == 1 && terms.id() != self.collection) {
            return Err(
                "the version 1 terms do not match the collection's id, so the file was changed".to_owned()
            );
        }
        for signed in &self.signatures {
            let signer = signed.organisation;
            if !self.terms.verify(self.chain_id, self.collection, signed) {
                return Err(format!(
                    "the signature of {signer} does not match the terms, so the file was changed"
                ));
            }
            if !self.may_sign(signer) {
                return Err(format!("{signer} has signed, but is not a member"));
            }
        }
        Ok(())
    }

    /// Returns whether an organisation is a member under the proposed or the previous terms, and so may sign the proposal.
    pub(super) fn may_sign(&self, organisation: OrganisationId) -> bool {
        self.previous.iter().chain([&self.terms]).any(|terms| terms.member(organisation).is_some())
    }

    /// Adds an organisation's signature on the proposed terms, unless that organisation has already signed.
    pub(super) fn add(&mut self, signed: TermsSignature) {
        if let Err(index) = self.signatures.binary_search_by_key(&signed.organisation, |one| one.organisation)
        {
            self.signatures.insert(index, signed);
        }
    }

    fn unsigned(&self, terms: &Terms) -> Vec<OrganisationId> {
        let members = terms.members.iter().map(|member| member.organisation);
        members.filter(|id| self.signatures.iter().all(|signed| signed.organisation != *id)).collect()
    }

    /// Returns the members under the proposed terms that have not signed them. All of them must.
    pub(super) fn missing_members(&self) -> Vec<OrganisationId> {
        self.unsigned(&self.terms)
    }

    /// Returns how many of the members that leave the collection must still sign, and the leaving members that have not signed. A
    /// change needs a majority of the previous members, and those that stay count towards it because they must sign anyway.
    pub(super) fn missing_leavers(&self) -> (usize, Vec<OrganisationId>) {
        let Some(previous) = &self.previous else { return (0, Vec::new()) };
        let mut leavers = self.unsigned(previous);
        leavers.retain(|id| self.terms.member(*id).is_none());
        let members = previous.members.len();
        ((members / 2 + 1).saturating_sub(members - leavers.len()), leavers)
    }

    /// Returns whether the terms have all the signatures that the chain requires.
    pub(super) fn is_complete(&self) -> bool {
        self.missing_members().is_empty() && self.missing_leavers().0 == 0
    }

    /// Returns the instruction that adopts the terms.
    pub(super) fn instruction(&self) -> Result<Instruction, Error> {
        let signatures = List::new(self.signatures.clone()).map_err(invalid_value("the signatures"))?;
        Ok(Instruction::SetCollection { collection: self.collection, terms: self.terms.clone(), signatures })
    }

    /// Returns the file's content.
    pub(super) fn to_bytes(&self) -> Vec<u8> {
        format!("{:#}\n", json!(self)).into_bytes()
    }

    /// Returns the JSON result of a command that has read or written the file.
    pub(super) fn summary(&self) -> Value {
        json!({
            "collection": self.collection,
            "terms": self.terms,
            "previous": self.previous,
            "signed_by": self.signatures.iter().map(|signed| signed.organisation).collect::<Vec<_>>(),
            "missing": self.missing_members(),
            "complete": self.is_complete(),
        })
    }
}
