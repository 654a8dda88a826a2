//! A Byzantine validator that runs one key on two nodes (Twins, Bano et al., OPODIS'21). Each node is honest
//! on its own and is connected to only one half of the network. The simulator gives both the same validator
//! index.

use super::Fixture;

pub(super) struct Twins;

impl Fixture for Twins {}
