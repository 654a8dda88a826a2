//! Single `quorate node` processes.

use crate::program::{command_of, program};
use std::fs::{self, OpenOptions};
use std::path::{Path, PathBuf};
use std::process::{Child, Stdio};

/// A node's process, which stops on drop or when the test process exits.
pub(crate) struct Node {
    home: PathBuf,
    program: PathBuf,
    options: Vec<String>,
    running: Option<Child>,
}

impl Node {
    /// Starts a node.
    pub(crate) fn start(home: &Path) -> Self {
        Self::start_release(program(), home)
    }

    /// Starts a node with the given binary.
    pub(crate) fn start_release(program: &Path, home: &Path) -> Self {
        Self::start_with(program, home, Vec::new())
    }

    /// Starts a node with the given binary and more options.
    pub(crate) fn start_with(program: &Path, home: &Path, options: Vec<String>) -> Self {
        let mut node = Self { home: home.to_owned(), program: program.to_owned(), options, running: None };
        node.start_again();
        node
    }

    /// Returns the id of the running process.
    pub(crate) fn pid(&self) -> u32 {
        self.running.as_ref().unwrap().id()
    }

    /// Restarts the node after it was stopped or killed.
    pub(crate) fn start_again(&mut self) {
        assert!(self.running.is_none());
        let log = OpenOptions::new().create(true).append(true).open(self.home.join("node.log")).unwrap();
        let mut command = command_of(&self.program);
        command.arg("node").arg("--home").arg(&self.home).arg("--stop-on-stdin-eof").args(&self.options);
        command.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(log);
        self.running = Some(command.spawn().unwrap());
    }

    /// Stops the node as an operator would, and waits for it to exit.
    pub(crate) fn stop(&mut self) {
        if let Some(mut child) = self.running.take() {
            drop(child.stdin.take());
            assert!(child.wait().unwrap().success());
        }
    }

    /// Kills the node's process, without waiting for it to exit.
    pub(crate) fn kill(&mut self) {
        if let Some(child) = &mut self.running {
            child.kill().unwrap();
        }
    }

    /// Waits for the killed process to exit.
    pub(crate) fn wait(&mut self) {
        if let Some(mut child) = self.running.take() {
            child.wait().unwrap();
        }
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        if let Some(mut child) = self.running.take() {
            if std::thread::panicking() {
                eprintln!("--- {}: {}", self.home.display(), doing(&mut child));
            }
            let _ = child.kill();
            let _ = child.wait();
        }
    }
}

/// Describes a process's exit status or where its threads are blocked, because the log of a hung or killed
/// node shows neither.
fn doing(child: &mut Child) -> String {
    if let Ok(Some(status)) = child.try_wait() {
        return status.to_string();
    }
    let threads = fs::read_dir(format!("/proc/{}/task", child.id())).into_iter().flatten().flatten();
    let threads = threads.map(|thread| {
        let [name, waits] =
            ["comm", "wchan"].map(|file| fs::read_to_string(thread.path().join(file)).unwrap_or_default());
        format!("{} ({waits})", name.trim())
    });
    threads.collect::<Vec<_>>().join(", ")
}
