//! All validators are restored from old disk images, while an observer still has the later blocks.

use super::consortium::{Consortium, validators};
use crate::cluster::members;
use crate::cluster::plan::VALIDATORS;
use crate::runtime::clock::SimulatedClock;
use quorate_config::newcomers_folder;
use quorate_types::parameters::Parameters;
use std::path::Path;

fn copy_directory(from: &Path, to: &Path) {
    for entry in std::fs::read_dir(from).unwrap().map(Result::unwrap) {
        let target = to.join(entry.file_name());
        if entry.file_type().unwrap().is_dir() {
            std::fs::create_dir(&target).unwrap();
            copy_directory(&entry.path(), &target);
        } else {
            std::fs::copy(entry.path(), &target).unwrap();
        }
        std::fs::set_permissions(&target, entry.metadata().unwrap().permissions()).unwrap();
    }
}

#[tokio::test]
async fn restored_validators_fetch_their_observers_blocks_and_certify_no_others() {
    SimulatedClock::default().enter();
    let observer = usize::from(VALIDATORS);
    let parameters = Parameters { status_ms: 100, ..members::parameters() };
    let mut consortium = Box::pin(Consortium::found(parameters, true)).await;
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
        let home = machine.home.path().to_owned();
        // The thread of the node's last reader may still be closing the store.
        consortium.until("the store is closed", |_| !home.join("data/state/open").exists()).await;
        copy_directory(&home, images[node].path());
        consortium.start(node).await;
    }
    let rival = consortium.payment();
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
    consortium.stop_all().await;
}
