//! Reads the processor time and memory of local nodes and of this program from `/proc`.

use crate::target_network::Node;
use quorate_platform::memory::resident_of;
use rustix::param::clock_ticks_per_second;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

/// A process whose resource usage is sampled.
#[derive(Debug, Default)]
struct Process {
    name: String,
    directory: PathBuf,
    last: Option<(Instant, Duration)>,
    usage: Usage,
}

/// What a process used, second by second.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Usage {
    /// Processor time: percent of one core.
    pub(crate) cpu_percent: Vec<f64>,
    /// Resident memory, MiB.
    pub(crate) rss_mib: Vec<f64>,
    /// The total CPU time over all samples.
    pub(crate) cpu: Duration,
}

impl Usage {
    /// Returns the process's mean CPU usage, in percent of one core.
    pub(crate) fn cpu_mean(&self) -> f64 {
        self.cpu_percent.iter().sum::<f64>() / self.cpu_percent.len().max(1) as f64
    }

    /// Returns the peak resident memory, in MiB.
    pub(crate) fn rss_max(&self) -> f64 {
        self.rss_mib.iter().copied().fold(0.0, f64::max)
    }
}

/// All processes whose resource usage is sampled.
#[derive(Debug)]
pub(crate) struct Processes(Vec<Process>);

impl Processes {
    /// Selects the node processes on this machine, followed by this program. A process id that now belongs to
    /// another program is skipped.
    pub(crate) fn new(nodes: &[Node]) -> Self {
        let of_node = |node: &Node| {
            let (pid, home) = node.process.as_ref()?;
            let directory = PathBuf::from(format!("/proc/{pid}"));
            let home = home.to_string_lossy();
            let arguments = std::fs::read(directory.join("cmdline")).ok()?;
            let is_it = arguments.split(|byte| *byte == 0).any(|argument| argument == home.as_bytes());
            is_it.then(|| Process { name: node.name.clone(), directory, ..Process::default() })
        };
        let own = Process { name: "bench".to_owned(), directory: "/proc/self".into(), ..Process::default() };
        Self(nodes.iter().filter_map(of_node).chain([own]).collect())
    }

    /// Samples all processes. Call it once per second. The first call only sets the baseline.
    pub(crate) fn sample(&mut self) {
        self.0.iter_mut().for_each(Process::sample);
    }

    /// Returns each process's name and resource usage. The list is empty on a system without `/proc`.
    pub(crate) fn usages(self) -> Vec<(String, Usage)> {
        let seen = self.0.into_iter().filter(|process| !process.usage.rss_mib.is_empty());
        seen.map(|process| (process.name, process.usage)).collect()
    }
}

impl Process {
    fn sample(&mut self) {
        let now = Instant::now();
        let Some((cpu, rss_bytes)) = read(&self.directory) else { return };
        if let Some((then, before)) = self.last.replace((now, cpu)) {
            let spent = cpu.saturating_sub(before);
            let percent = 100.0 * spent.as_secs_f64() / (now - then).as_secs_f64().max(0.001);
            self.usage.cpu += spent;
            self.usage.cpu_percent.push(percent);
            self.usage.rss_mib.push(rss_bytes as f64 / f64::from(1 << 20));
        }
    }
}

/// Reads a process's CPU time and resident bytes from its directory in `/proc`.
fn read(directory: &Path) -> Option<(Duration, u64)> {
    let stat = std::fs::read_to_string(directory.join("stat")).ok()?;
    Some((cpu_time(&stat, clock_ticks_per_second())?, resident_of(directory)?.total))
}

/// Parses the CPU time from fields 14 and 15 of `/proc/PID/stat`. Fields are counted from the end of the
/// process name, which may contain any character.
fn cpu_time(stat: &str, ticks_per_second: u64) -> Option<Duration> {
    let (_, fields) = stat.rsplit_once(')')?;
    let ticks: u64 = fields.split_whitespace().skip(11).take(2).map(|field| field.parse().unwrap_or(0)).sum();
    Some(Duration::from_millis(ticks * 1000 / ticks_per_second.max(1)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn processor_time_is_read_behind_the_name() {
        let stat = "7 (a name) 1 2) S 1 7 7 0 -1 4194560 100 0 0 0 250 50 9 9 20 0 1";
        assert_eq!(cpu_time(stat, 100), Some(Duration::from_secs(3)));
        assert_eq!(cpu_time("", 100), None);
    }

    #[test]
    fn this_program_is_always_looked_at_and_others_only_if_they_are_the_nodes() {
        let client = quorate_rpc_client::Client::new("http://127.0.0.1:1").unwrap();
        let process = Some((std::process::id(), PathBuf::from("/no/such/home")));
        let mut processes = Processes::new(&[Node { name: "other".to_owned(), client, process }]);
        processes.sample();
        processes.sample();
        let usages = processes.usages();
        let names: Vec<_> = usages.iter().map(|(name, _)| name.as_str()).collect();
        assert_eq!(names, ["bench"]);
        assert!(usages[0].1.rss_max() > 0.0 && usages[0].1.cpu_percent.len() == 1);
    }
}
