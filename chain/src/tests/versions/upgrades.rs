//! Governance proposals that move a chain to another protocol version or name an admin.

use super::*;

#[test]
fn r51_a_quorum_of_the_validators_moves_a_chain_to_the_next_rules() {
    let mut chain = Chain::new(1);
    let parameters = Parameters { window: 9, block_work_max: 300_000, ..Parameters::default() };
    let decision = GovernanceProposal::Parameters(&parameters, 2);
    let set = |approvals| Instruction::SetParameters {
        parameters: Box::new(parameters.clone()),
        rules: 2,
        approvals,
    };
    let by = |chain: &Chain, seats| chain.made(1, vec![set(approvals(&decision, seats, 500)).into()], &[1]);
    let few = by(&chain, 0..2);
    let missing = ProposalError::TooFew { found: 2, needed: 3 };
    assert_eq!(chain.refused(few), InvalidTransaction::Undecided(missing));
    // The proposal must be alone in its transaction and its block, because it changes the rules for
    // what follows.
    let step = set(approvals(&decision, 0..3, 500));
    let beside = chain.made(1, vec![step.clone().into(), pay(2, 1).into()], &[1]);
    assert_eq!(chain.refused(beside), InvalidTransaction::Undecided(ProposalError::NotAlone));
    let decided = by(&chain, 1..4);
    let other = chain.made(2, vec![pay(1, 1).into()], &[2]);
    let crowded = chain.block(vec![other, decided.clone()]);
    assert!(validate_with(&chain.state, &chain.parameters, &crowded).is_err());
    assert_eq!(outcome(&chain.commit(vec![decided])[0]), Ok(()));
    assert_eq!(chain.state.rules_entry().unwrap().version, 2);
    assert_eq!(chain.state.parameters().unwrap(), parameters);
    // The next block is valid only with the new version.
    let mut next = chain.block(vec![]);
    assert_eq!((next.header.version, validate_with(&chain.state, &parameters, &next)), (2, Ok(())));
    next.header.version = 1;
    assert_eq!(validate_with(&chain.state, &parameters, &next), Err(BlockError::Header("version")));
    // The same approvals cannot be applied twice, and the version cannot be lowered.
    let again = by(&chain, 1..4);
    let spent = ProposalError::Time { seat: ValidatorIndex(1) };
    assert_eq!(chain.refused(again), InvalidTransaction::Undecided(spent));
    let back = Instruction::SetParameters {
        parameters: Box::default(),
        rules: 1,
        approvals: approvals(&GovernanceProposal::Parameters(&Parameters::default(), 1), 0..4, chain.time),
    };
    let back = chain.made(1, vec![back.into()], &[1]);
    let refused = ProposalError::Rules { now: 2, wanted: 1 };
    assert_eq!(chain.refused(back), InvalidTransaction::Undecided(refused));
}

#[test]
fn r51_what_this_program_does_not_know_it_does_not_execute() {
    let unknown =
        (1..).find(|version| quorate_types::rules::ProtocolVersion::of(*version).is_none()).unwrap();
    let mut chain = Chain::new(unknown);
    let block = chain.block(vec![]);
    assert_eq!(
        validate_with(&chain.state, &chain.parameters, &block),
        Err(BlockError::State(StateError::Rules(unknown)))
    );
    assert_eq!(
        execute_block(&chain.state, &chain.parameters, &block).unwrap_err(),
        StateError::Rules(unknown)
    );
}

#[test]
fn r52_the_validators_can_always_name_an_admin() {
    for version in [1, 2] {
        let mut chain = Chain::new(version);
        // Appoint a new account, a frozen one, and one that is ineligible because it has an organisation.
        for (named, expected) in [(70, Ok(())), (2, Ok(())), (TELLER, Err(E::NotPermitted))] {
            if named == 2 {
                chain.act(ADMIN, status(2, AccountStatus::Frozen)).unwrap();
            }
            let at = chain.time + 500;
            let approvals = approvals(&GovernanceProposal::Admin(id(named)), 0..3, at);
            let step = Instruction::NameAdmin { account: id(named), approvals };
            assert_eq!(chain.act(1, step), expected, "{named}");
        }
        assert_eq!(chain.act(70, status(1, AccountStatus::Frozen)), Ok(()));
        assert_eq!(chain.act(2, status(1, AccountStatus::Active)), Ok(()));
    }
}
