//! Tests of the NFS server with write-behind.

use super::*;
use crate::tests::{empty, get, held_back, name, put, relay};
use std::sync::atomic::Ordering;

const ROOT: InodeNumber = InodeNumber::ROOT;

fn file_name(text: &str) -> filename3<'_> {
    text.as_bytes().into()
}

async fn create_and_write(server: &Server, directory: &FileHandleU64) -> FileHandleU64 {
    let (file, _) =
        NfsFileSystem::create(server, directory, &file_name("f"), sattr3::default()).await.unwrap();
    server.write(&file, 0, b"bytes", stable_how::UNSTABLE).await.unwrap();
    file
}

#[tokio::test(flavor = "multi_thread")]
async fn new_names_do_not_wait_and_a_commit_covers_them() {
    let store = empty();
    let (own, release, sent) = held_back(&store);
    let (server, other) = (Server::new(own.with_write_behind(true)), relay(&store));
    let (directory, _) = server.mkdir(&server.root_dir(), &file_name("d")).await.unwrap();
    let file = create_and_write(&server, &directory).await;
    assert_eq!(other.list(ROOT).unwrap(), []);
    drop(release);
    server.commit(&file, 0, 0).await.unwrap();
    assert_eq!(get(&other, other.walk(&[name("d")]).unwrap(), "f").unwrap(), b"bytes");
    assert!(sent.load(Ordering::SeqCst) <= 3);
}

#[tokio::test]
async fn an_exclusive_create_and_a_rename_still_wait() {
    let store = empty();
    let (server, other) = (Server::new(relay(&store).with_write_behind(true)), relay(&store));
    let root = server.root_dir();
    server.create_exclusive(&root, &file_name("lock"), createverf3([0; 8])).await.unwrap();
    assert_eq!(get(&other, ROOT, "lock").unwrap(), b"");
    server.rename(&root, &file_name("lock"), &root, &file_name("moved")).await.unwrap();
    assert_eq!(get(&other, ROOT, "moved").unwrap(), b"");
}

#[tokio::test]
async fn a_new_file_that_loses_its_name_is_kept_as_a_copy_and_its_commit_fails() {
    let store = empty();
    let (own, release, _) = held_back(&store);
    let (server, other) = (Server::new(own.with_write_behind(true)), relay(&store));
    let file = create_and_write(&server, &server.root_dir()).await;
    put(&other, ROOT, "f", b"theirs").unwrap();
    drop(release);
    assert!(server.commit(&file, 0, 0).await.is_err());
    let read = |child: &Child| get(&other, ROOT, child.name.as_str()).unwrap();
    let contents: Vec<_> = other.list(ROOT).unwrap().iter().map(read).collect();
    assert_eq!(contents, [&b"theirs"[..], b"bytes"]);
}
