//! Recognises the panics that this machine causes, such as by a lack of memory (rule C29 in
//! `docs/internals/contracts.md`). Other nodes do not have them with the same call, so they must never become a call's
//! result.

use std::any::Any;

/// The phrases by which a panic's message shows a local cause. A contract can make no system call, so an error from the
/// operating system is never its fault. "capacity overflow" is missing, because it happens on every machine.
const LOCAL_CAUSES: [&str; 7] = [
    "Os { code: ",
    "(os error ",
    "AllocError",
    "memory allocator returned an error",
    "failed to generate random data",
    "ThreadRng",
    "instance has previously been poisoned",
];

/// Returns the message of a panic if it shows a shortage of threads, memory, files or random numbers, or a library that
/// has failed to initialise.
pub(crate) fn local_cause(panic: &(dyn Any + Send)) -> Option<&str> {
    let formatted = panic.downcast_ref::<String>().map(String::as_str);
    let message = formatted.or_else(|| panic.downcast_ref::<&str>().copied())?;
    LOCAL_CAUSES.iter().any(|cause| message.contains(cause)).then_some(message)
}

#[cfg(test)]
mod tests {
    use crate::EvmExecutor;
    use crate::transact::Request;
    use quorate_chain::{Call, Environment, RunResult};
    use quorate_types::contracts::{ContractMode, ContractSettings, ContractsEntry};
    use quorate_types::parameters::Parameters;
    use quorate_types::state::{StateError, StateKey, StateReader, StateValue};
    use quorate_types::{Address, Height, ResultHash, TimestampMs, Word};
    use std::hint::black_box;
    use std::sync::{LazyLock, Once};

    /// A size in bytes that no machine can allocate.
    const TOO_LARGE: usize = usize::MAX / 4;

    struct Empty;

    impl StateReader for Empty {
        fn get(&self, _: &StateKey) -> Result<Option<StateValue>, StateError> {
            Ok(None)
        }
    }

    /// Returns the result of a call during which `crash` runs.
    fn call_with(crash: fn()) -> Result<RunResult, StateError> {
        let contracts = ContractsEntry::new(ContractSettings::new(ContractMode::Open, 1), 0);
        let environment = Environment::new(
            &contracts,
            &Parameters::default(),
            Height(1),
            TimestampMs(1),
            ResultHash([0; 32]),
        );
        let call = Call::new(Address([1; 20]), Some(Address([2; 20])), Word::ZERO, 21_000, &[]);
        let request = Request::new(&environment, &call);
        EvmExecutor::default().guarded(&Empty, request, |_| crash()).map(|(run, ())| run.result)
    }

    fn start_a_thread() {
        std::thread::Builder::new().stack_size(TOO_LARGE).spawn(|| ()).unwrap();
    }

    fn reserve(bytes: usize) {
        let mut reserved = Vec::<u8>::new();
        reserved.try_reserve_exact(black_box(bytes)).unwrap();
        black_box(reserved);
    }

    #[test]
    fn a_shortage_never_becomes_a_receipt() {
        static LIBRARY: Once = Once::new();
        static TABLE: LazyLock<()> = LazyLock::new(start_a_thread);
        let initialise = || LIBRARY.call_once(start_a_thread);
        let look_up = || *TABLE;
        // The second initialisation finds that the first one has failed.
        for shortage in [initialise, initialise, look_up, look_up, || reserve(TOO_LARGE)] as [fn(); 5] {
            let result = call_with(shortage);
            assert!(matches!(&result, Err(StateError::Store(why)) if why.contains("lacks")), "{result:?}");
        }
    }

    #[test]
    fn a_panic_that_every_node_has_fails_only_the_call() {
        for bug in [|| panic!("attempt to add with overflow"), || reserve(usize::MAX)] as [fn(); 2] {
            assert_eq!(call_with(bug), Ok(RunResult::Fault));
        }
    }
}
