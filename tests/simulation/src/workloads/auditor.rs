//! A client that reads lists, statements, balance histories and past accounts, also from nodes that prune.

use super::payments::PAYERS;
use crate::Result;
use crate::activity::Activity;
use crate::checks::answers::Answer;
use crate::checks::chain::Chain;
use crate::checks::history::{Needs, ask};
use crate::checks::observations::saw_account;
use crate::checks::questions::{Boundary, Filter, Question, Subject};
use crate::plan::{ARCHIVE, Choose, Plan};
use crate::world::World;
use crate::world::genesis::address;
use crate::world::node::Node;
use crate::world::timeline::{count, fail};
use quorate_kernel::Random;
use quorate_rpc_types::lists::Order;
use quorate_rpc_types::state::{AccountView, StateAnswer};
use quorate_types::Height;
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::collections::BTreeSet;

/// Asks one node a random question after each pause. Some later pages come from other nodes.
#[derive(Serialize, Deserialize)]
pub(super) struct Auditor {
    node: String,
    pause_ms: u64,
}

impl Activity for Auditor {
    const NAME: &str = "auditor";
    const SHARE: f64 = 0.6;
    type Record = Vec<Answer>;

    fn generate(random: &mut Random, plan: &mut Plan) {
        let mut names = random.shuffled(plan.names());
        names.truncate(2);
        // Pruning can overtake a query only while that reads the disk, and only the history index is not cached.
        for node in plan.nodes.iter_mut().filter(|node| node.name != ARCHIVE && names.contains(&node.name)) {
            if random.chance(0.5) {
                node.settings.insert("history".to_owned(), json!(true));
                node.settings.insert("retain_blocks".to_owned(), json!(random.pick(&[10, 25])));
            }
        }
        for node in names {
            plan.add(0, Self { node, pause_ms: random.between(150, 400) });
        }
    }

    fn run(&self, world: &World) -> Result<Vec<Answer>> {
        let random = &mut world.random(&format!("auditor of {}", self.node));
        let node = world.node(&self.node)?;
        let mut boundaries = BTreeSet::new();
        let mut answers = Vec::new();
        while world.pause(self.pause_ms) {
            let known: Vec<_> = boundaries.iter().copied().collect();
            if !known.is_empty() && random.chance(0.15) {
                let Boundary { height, .. } = random.pick(&known);
                read_account(random, node, height.max(Height(1)));
                continue;
            }
            let question = choose(random, node, &known);
            let mut is_first = true;
            let next_node = || {
                let stays = std::mem::take(&mut is_first) || random.chance(0.5);
                let other = random.pick(&world.nodes());
                if stays { node } else { other }
            };
            let Ok(answer) = question.ask(next_node) else { continue };
            for (height, time) in answer.blocks() {
                boundaries.extend([Boundary::before(height, time), Boundary::after(height, time)]);
            }
            answers.push(answer);
        }
        Ok(answers)
    }

    fn check(&self, answers: Vec<Answer>, _: &World, chain: &Chain) -> Result {
        answers.iter().for_each(|answer| answer.check(chain));
        Ok(())
    }
}

fn choose(random: &mut Random, node: &Node, known: &[Boundary]) -> Question {
    let order = random.pick(&[Order::Asc, Order::Asc, Order::Desc]);
    let filter = random.pick(&[Filter::All, Filter::Sender, Filter::Receiver]);
    let subject = match random.below(10) {
        0..2 => Subject::Blocks(order),
        6.. if node.setting("history") == true || random.chance(0.1) => random.pick(&[
            Subject::Statement { prove: false },
            Subject::Statement { prove: true },
            Subject::Balances,
        ]),
        _ => Subject::Transactions(order, filter),
    };
    let mut boundary = |share| (!known.is_empty() && random.chance(share)).then(|| random.pick(known));
    // A statement without a start needs the whole chain, whereas a list starts at the oldest block.
    let from = boundary(if matches!(subject, Subject::Statement { .. }) { 0.8 } else { 0.3 });
    let to = boundary(0.3).filter(|to| Some(*to) > from && to.height > Height::ZERO);
    Question { subject, account: address(random.pick(&PAYERS)), from, to, limit: random.pick(&[2, 7, 100]) }
}

fn read_account(random: &mut Random, node: &Node, height: Height) {
    let address = address(random.pick(&PAYERS));
    let params = json!({ "address": address, "height": height, "prove": true });
    let Ok(answer) = ask::<StateAnswer<AccountView>>(node, "account", &params, Needs::States(height)) else {
        return;
    };
    if (answer.height, answer.value.address) != (height, address) {
        fail("wrong-answer", format_args!("{} answered {params} with {answer:?}", node.name));
    }
    saw_account(&node.name, height, &answer.value);
    count("read: proven past account");
}
