//! The damage that verification finds, and the remedy for it.

use quorate_types::ids::Height;

/// Maximum number of instances of damage that a ledger verification lists. Further ones are only counted.
pub const DAMAGE_LISTED_MAX: usize = 100;

/// The part of the ledger in which damage was found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// The journal, which is the source of truth and holds block bodies, certificates and results.
    Journal,
    /// The state, the indexes or a state snapshot.
    Store,
    /// The vote log (double-sign protection) of one of the node's consensus keys.
    VoteLog,
}

/// One instance of damage in a ledger.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Damage {
    /// The damaged part of the ledger.
    pub part: Part,
    /// The first height that may be missing or wrong, or `None` if the damage concerns no particular height.
    pub height: Option<Height>,
    /// The file or entry, and what is wrong with it.
    pub what: String,
}

/// All damage that a verification has found.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Findings {
    listed: Vec<Damage>,
    journal: u64,
    store: u64,
    vote_logs: u64,
    first: Option<Height>,
}

/// The action that an operator should take after verification.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Remedy {
    /// Nothing is damaged.
    Nothing,
    /// The journal is intact, so `repair-index` or the next start can rebuild the state store from it. A
    /// damaged state snapshot also gives this remedy, but only the running node repairs it.
    RepairIndex,
    /// The journal is damaged: blocks must come from another node.
    Import,
    /// A vote log is damaged, so its validator needs new keys before the node can repair anything else.
    NewKeys,
}

impl Findings {
    /// Records an instance of damage.
    pub fn add(&mut self, part: Part, height: Option<Height>, what: String) {
        match part {
            Part::Journal => {
                self.journal += 1;
                self.first = self.first.into_iter().chain(height).min();
            }
            Part::Store => self.store += 1,
            Part::VoteLog => self.vote_logs += 1,
        }
        if self.listed.len() < DAMAGE_LISTED_MAX {
            self.listed.push(Damage { part, height, what });
        }
    }

    /// Returns the instances of damage that ledger verification found, up to the first [`DAMAGE_LISTED_MAX`].
    #[must_use]
    pub fn listed(&self) -> &[Damage] {
        &self.listed
    }

    /// Returns the total number of instances of damage that ledger verification found, including those that
    /// are not listed.
    #[must_use]
    pub const fn count(&self) -> u64 {
        self.journal + self.store + self.vote_logs
    }

    /// Returns the number of instances of damage that ledger verification found in the journal.
    #[must_use]
    pub const fn in_journal(&self) -> u64 {
        self.journal
    }

    /// The first height whose block may be damaged or missing in the journal.
    #[must_use]
    pub const fn first_height(&self) -> Option<Height> {
        self.first
    }

    /// Returns the action that the operator should take to repair the damage that ledger verification found.
    #[must_use]
    pub const fn remedy(&self) -> Remedy {
        match (self.vote_logs, self.journal, self.store) {
            (0, 0, 0) => Remedy::Nothing,
            (0, 0, _) => Remedy::RepairIndex,
            (0, _, _) => Remedy::Import,
            _ => Remedy::NewKeys,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_list_is_bounded_and_the_count_is_not() {
        let mut findings = Findings::default();
        assert_eq!(findings.remedy(), Remedy::Nothing);
        for height in (1..=DAMAGE_LISTED_MAX as u64 + 5).rev() {
            findings.add(Part::Store, Some(Height(height)), "x".into());
        }
        assert_eq!(findings.listed().len(), DAMAGE_LISTED_MAX);
        assert_eq!(findings.count(), DAMAGE_LISTED_MAX as u64 + 5);
        assert_eq!((findings.remedy(), findings.first_height()), (Remedy::RepairIndex, None));
        for height in [9, 3, 7] {
            findings.add(Part::Journal, Some(Height(height)), "y".into());
        }
        assert_eq!((findings.remedy(), findings.first_height()), (Remedy::Import, Some(Height(3))));
        assert_eq!(findings.in_journal(), 3);
    }
}
