//! New keys for a validator whose vote log is damaged, lost or copied, as in `docs/operating/replace-disk.md`.

use super::procedure::{first_start_options, persist, start_options};
use crate::Result;
use crate::plan::ARCHIVE;
use crate::world::World;
use crate::world::node::Node;
use crate::world::suffering::Fault;
use crate::world::timeline::count;
use std::fs;

/// Stops a validator, rotates its keys through the archive node, and starts it again. The caller must have reserved
/// the node, whose directory needs only the settings and the genesis document.
///
/// It returns `false` and leaves the node out of service if its keys are too young or it has left the validator set.
pub fn replace(world: &World, node: &Node) -> Result<bool> {
    node.stop();
    if !node.claim_rotation() {
        return Ok(false);
    }
    let _reconfiguring = node.suffer(Fault::Reconfigured);
    let keys = node.home.join("keys");
    if node.has_damaged_keys() && keys.exists() {
        fs::remove_dir_all(keys)?;
    }
    node.forget_old_votes();
    let renew =
        format!("validator renew --home . {} --rpc {}", node.rotation_options(), world.node(ARCHIVE)?.url());
    let options = persist(world, &format!("replacing the keys of {}", node.name), || {
        if !node.is_validator(world)? {
            return Ok(None);
        }
        // An attempt that has failed may still have taken effect.
        match node.rotated_keys(world)? {
            Some(_) => first_start_options(world).map(Some),
            None => start_options(&node.run(&renew)?).map(Some),
        }
    });
    let Some(options) = options else { return Ok(false) };
    count("operator: new keys for a stopped validator");
    node.set_start_options(&options);
    node.start();
    Ok(true)
}
