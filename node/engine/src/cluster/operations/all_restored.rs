//! All validators are restored from old disk images, while an observer still has the later blocks.

use super::consortium::{Consortium, PAYER, payment};
use super::model::validators;
use super::script::{Keeps, Script};
use crate::cluster::plan::VALIDATORS;
use crate::runtime::clock::SimulatedClock;
use quorate_config::newcomers_folder;

#[tokio::test]
async fn restored_validators_fetch_their_observers_blocks_and_certify_no_others() {
    SimulatedClock::default().enter();
    let observer = usize::from(VALIDATORS);
    let script = Script { seed: 0, byzantine: 0, keeps: vec![Keeps::All; observer + 1], actions: Vec::new() };
    let mut consortium = Box::pin(Consortium::found(&script)).await;
    let images: Vec<_> = validators().map(|_| tempfile::tempdir().unwrap()).collect();
    for node in validators() {
        consortium.stop(node, false).await;
        let machine = &mut consortium.machines[node];
        // Half of the validators admit the observer by a file instead of a setting.
        if let Some(peers) = machine.settings.peers.take_if(|_| node % 2 == 0) {
            let directory = newcomers_folder(machine.home.path());
            std::fs::create_dir_all(&directory).unwrap();
            std::fs::write(directory.join("observer.peer"), &peers[0]).unwrap();
        }
        consortium.copy_home(node, images[node].path()).await;
        consortium.start(node).await;
    }
    let rival = consortium.sign(PAYER, consortium.nonce(PAYER), payment());
    for _ in 0..3 {
        consortium.pay().await;
    }
    consortium.wait_until_level().await;
    let last = consortium.doors.get(observer).unwrap().reader.tip();

    for (node, image) in validators().zip(images) {
        consortium.stop(node, true).await;
        consortium.machines[node].home = image;
    }
    for node in validators() {
        consortium.start(node).await;
        consortium.offer(&rival).await;
    }
    consortium.wait_until_level().await;
    for (node, view) in consortium.doors.all() {
        assert_eq!(view.reader.header(last.height).unwrap().unwrap().hash(), last.block, "node {node}");
    }
    for node in 0..=observer {
        consortium.stop(node, false).await;
    }
}
