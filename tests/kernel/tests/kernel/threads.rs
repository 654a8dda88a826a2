//! Scheduling, clocks, signals and shortages.

use crate::{change, create, execution, is_simulated, output, simulated, start};
use quorate_kernel::control::{Crash, FIRST_HOST, Request, Shortage};
use std::collections::HashSet;
use std::fs::{self, File};
use std::os::unix::process::ExitStatusExt;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc;
use std::thread::{self, sleep};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

#[test]
#[ignore = "needs root or user namespaces"]
fn every_source_of_chance_repeats_with_the_seed() {
    simulated(|| {
        let (sender, receiver) = mpsc::channel();
        thread::scope(|scope| {
            for number in 0..8 {
                let sender = sender.clone();
                scope.spawn(move || (0..20).for_each(|_| sender.send((number, Instant::now())).unwrap()));
            }
        });
        let race: Vec<_> = receiver.try_iter().collect();
        assert_eq!(race.len(), 160);
        // SAFETY: every x86-64 processor has the instruction.
        let cycles = unsafe { std::arch::x86_64::_rdtsc() };
        let order: HashSet<_> = (0..50).collect();
        let machine = output(start(FIRST_HOST, "head -c 9 /dev/urandom | od; stat -c %i,%y /tmp/*; echo $$"));
        // The digest covers all written bytes.
        let seen = format!("{race:?} {cycles} {order:?} {:p} {:?} {machine}", &order, SystemTime::now());
        fs::write("seen", seen).unwrap();
    });
    assert!(is_simulated() || execution("1") != execution("2"));
}

#[test]
#[ignore = "needs root or user namespaces"]
fn threads_that_spin_let_the_others_run() {
    simulated(|| {
        let flag = AtomicBool::new(false);
        let started = Instant::now();
        thread::scope(|scope| {
            scope.spawn(|| {
                while !flag.load(Ordering::Acquire) {
                    std::hint::spin_loop();
                }
            });
            scope.spawn(|| while started.elapsed() < Duration::from_millis(2) {});
            sleep(Duration::from_millis(5));
            flag.store(true, Ordering::Release);
        });
        assert_eq!(started.elapsed().as_millis(), 5);
    });
}

#[test]
#[ignore = "needs root or user namespaces"]
fn each_host_has_its_own_wall_clock_and_waiting_takes_no_real_time() {
    simulated(|| {
        create("a", 2);
        let script = start("a", "date +%s; sleep 2000; date +%s; nproc");
        sleep(Duration::from_secs(1_000));
        change("a", Request::ClockOffset(-60_000));
        assert_eq!(output(script), "1893456000\n1893457940\n3");

        let before = Instant::now();
        change(FIRST_HOST, Request::ClockOffset(5_000));
        assert_eq!(SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs(), 1_893_458_005);
        assert_eq!(before.elapsed().as_secs(), 0);
    });
}

#[test]
#[ignore = "needs root or user namespaces"]
fn processes_take_signals_freeze_and_crash() {
    simulated(|| {
        create("a", 2);
        let script = "kill -WINCH $$; sleep 9 & kill $!; trap 'echo caught; exit' TERM; (sleep 1; kill $$) & while :; do sleep 0.3; done";
        assert_eq!(output(start("a", script)), "caught");

        let started = Instant::now();
        let frozen = start("a", "sleep 1; echo awake");
        change("a", Request::Freeze(true));
        sleep(Duration::from_secs(5));
        change("a", Request::Freeze(false));
        assert_eq!(output(frozen), "awake");
        assert_eq!(started.elapsed().as_secs(), 6);

        let mut killed = start("a", "(sleep 2; touch late) & sleep 9");
        sleep(Duration::from_secs(1));
        change("a", Request::Crash(Crash::Kill, 0));
        assert_eq!(killed.wait().unwrap().signal(), Some(libc::SIGKILL));
        assert_eq!(output(start("a", "sleep 5; ls")), "");
    });
}

#[test]
#[ignore = "needs root or user namespaces"]
fn a_host_runs_short_of_threads_descriptors_and_memory() {
    simulated(|| {
        let with = |shortage| change(FIRST_HOST, Request::Shortage(shortage));
        let spawn = || thread::Builder::new().spawn(|| ()).map(|thread| thread.join().unwrap());
        with(Shortage { memory: true, ..Shortage::default() });
        assert!(spawn().is_err());
        with(Shortage { threads: true, ..Shortage::default() });
        assert!(spawn().is_err());
        with(Shortage { spare_descriptors: Some(1), resident_bytes: Some(8192), ..Shortage::default() });
        assert!(spawn().is_ok());
        assert!(fs::read_to_string("/proc/self/statm").unwrap().starts_with("2 2 "));
        let _last = File::open("/tmp").unwrap();
        assert_eq!(File::open("/tmp").unwrap_err().raw_os_error(), Some(libc::EMFILE));
        with(Shortage::default());
    });
}
