//! Quorum sizes for any number of validators.
//!
//! The familiar 2f+1 is a safe quorum only if n = 3f+1. For example, with n = 5 and f = 1, two groups of
//! three validators need not share an honest one. Quorate uses ⌊(n+f)/2⌋+1, which is safe for every n.

/// The fault tolerance and quorum size of a validator set.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Quorum {
    n: usize,
}

impl Quorum {
    /// Returns the sizes for a set of `n` validators.
    ///
    /// # Panics
    /// Panics if `n` is 0.
    #[must_use]
    pub fn of(n: usize) -> Self {
        assert!(n >= 1, "a validator set must have at least one validator");
        Self { n }
    }

    /// Returns n, the number of validators.
    #[must_use]
    pub const fn n(self) -> usize {
        self.n
    }

    /// Returns f = ⌊(n−1)/3⌋, the number of Byzantine validators that the set tolerates.
    #[must_use]
    pub const fn f(self) -> usize {
        (self.n - 1) / 3
    }

    /// Returns q = ⌊(n+f)/2⌋+1, the number of votes that form a certificate.
    #[must_use]
    pub const fn q(self) -> usize {
        (self.n + self.f()) / 2 + 1
    }

    /// Returns f+1, the smallest number of validators that must include an honest one.
    #[must_use]
    pub const fn one_honest(self) -> usize {
        self.f() + 1
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quorums_intersect_in_an_honest_replica_and_can_be_reached() {
        for n in 1..=200 {
            let quorum = Quorum::of(n);
            assert!(n > 3 * quorum.f(), "n = {n}");
            assert!(2 * quorum.q() > n + quorum.f(), "two quorums share an honest replica, n = {n}");
            assert!(quorum.q() <= n - quorum.f(), "the honest alone are a quorum, n = {n}");
            assert!(2 * (quorum.q() - 1) <= n + quorum.f(), "no smaller quorum would do, n = {n}");
        }
        let sizes: Vec<_> =
            [1, 2, 3, 4, 5, 6, 7, 10].map(Quorum::of).iter().map(|s| (s.f(), s.q())).collect();
        assert_eq!(sizes, [(0, 1), (0, 2), (0, 2), (1, 3), (1, 4), (1, 4), (2, 5), (3, 7)]);
    }
}
