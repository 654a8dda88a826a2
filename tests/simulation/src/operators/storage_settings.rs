//! A restart with other settings for pruning and the indexes, as in `docs/operating/pruning.md`.

use crate::Result;
use crate::activity::Activity;
use crate::plan::{ARCHIVE, Choose, Plan, RETENTION, Settings};
use crate::world::World;
use crate::world::node::Node;
use crate::world::suffering::Fault;
use crate::world::timeline::count;
use quorate_kernel::Random;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// Changes a node's settings, in which `null` stands for the default. A plan does that once for each node at most.
#[derive(Serialize, Deserialize)]
pub(super) struct StorageSettings {
    node: String,
    settings: Settings,
}

impl Activity for StorageSettings {
    const NAME: &str = "storage_settings";
    const SHARE: f64 = 0.25;
    type Record = ();

    fn generate(random: &mut Random, plan: &mut Plan) {
        let mut names = random.shuffled(plan.names());
        names.retain(|name| name != ARCHIVE);
        names.truncate(random.pick(&[1, 2]));
        for name in names {
            let mut settings = Settings::new();
            let choices = [
                ("retain_blocks", vec![Value::Null, json!(1), json!(10), json!(30), json!(1_000)]),
                ("retain_time", vec![Value::Null, json!("1s"), json!("4s"), json!("31536000s")]),
                ("index", vec![json!("none"), json!("tx"), json!("full"), json!("full")]),
                ("history", vec![json!(false), json!(true)]),
                ("compact_journal", vec![json!(false), json!(true)]),
            ];
            for (key, values) in choices {
                settings.extend(random.chance(0.5).then(|| (key.to_owned(), random.pick(&values))));
            }
            if settings.is_empty() {
                settings.insert("retain_blocks".to_owned(), json!(5));
            }
            let planned = plan.nodes.iter_mut().find(|node| node.name == name);
            if let Some(node) = planned.filter(|_| settings.contains_key("index")) {
                node.settings.insert("index".to_owned(), json!(random.pick(&["none", "tx", "full"])));
            }
            plan.add(random.between(2_000, 8_000), Self { node: name, settings });
        }
    }

    fn run(&self, world: &World) -> Result {
        let node = world.node(&self.node)?;
        let Some(_reservation) = node.reserve() else {
            return Ok(());
        };
        node.stop();
        for (name, value) in &self.settings {
            if node.setting(name) == *value || (RETENTION.contains(&name.as_str()) && is_needed(world, node))
            {
                continue;
            }
            let _reindexed = (name == "history").then(|| node.suffer(Fault::Reindexed));
            node.set(name, value.clone())?;
            count(format_args!("operator: changed {name}"));
        }
        node.start();
        Ok(())
    }
}

/// Checks whether the node is one of the two archive validators that the manual asks for.
fn is_needed(world: &World, node: &Node) -> bool {
    let mut archives: Vec<_> =
        world.plan.validators().iter().filter_map(|name| world.node(name).ok()).collect();
    archives.retain(|other| !other.prunes());
    archives.len() <= 2 && archives.iter().any(|other| other.name == node.name)
}
