//! Tests that a call needs no thread of its own, and only a small stack (C29).

use crate::bytecode::*;
use crate::world::*;
use quorate_chain::{Call, ContractEngine, RunResult};
use quorate_types::{Address, Word};

/// A quarter of the stack that Rust gives a thread.
const STACK_BYTES: usize = 512 * 1024;
/// The highest gas limit of a transaction.
const GAS_OF_CALL: u64 = 1 << 24;

fn output(world: &World, to: Address, input: &[u8]) -> Vec<u8> {
    let call = Call::new(wallet(1), Some(to), Word::ZERO, GAS_OF_CALL, input);
    match world.executor.run(world, &world.environment(), &call).unwrap().result {
        RunResult::Success(effects) => effects.output,
        failure => panic!("{failure:?}"),
    }
}

/// Runs a test on a small stack, and checks that it starts no thread.
fn on_one_small_thread(name: &'static str, test: fn()) {
    let run = move || {
        test();
        if cfg!(target_os = "linux") {
            // A new thread inherits the name of the thread that starts it.
            let threads = std::fs::read_dir("/proc/self/task").unwrap().flatten();
            let names = threads.filter_map(|thread| std::fs::read_to_string(thread.path().join("comm")).ok());
            assert_eq!(names.filter(|found| found.trim_end() == name).count(), 1);
        }
    };
    std::thread::Builder::new().name(name.into()).stack_size(STACK_BYTES).spawn(run).unwrap().join().unwrap();
}

#[test]
fn the_bls_precompiles_need_no_thread_and_a_small_stack() {
    on_one_small_thread("bls", || {
        let world = World::new();
        let precompile =
            |number: u128, input: &[u8]| output(&world, Address::from_word(number.into()), input);
        let field = [vec![0; 17], vec![0x5a; 47]].concat();
        let g1 = precompile(0x10, &field);
        let g2 = precompile(0x11, &field.repeat(2));
        for (multiply, point) in [(0x0c, &g1), (0x0e, &g2)] {
            let term = |point: &[u8], scalar: usize| [point, &Word::from(scalar as u128).0].concat();
            let infinity = term(&vec![0; point.len()], 5);
            // blst keeps its tables on the stack for up to 31 points, and uses another algorithm for more.
            for count in [1, 30, 31] {
                let sum = precompile(multiply, &[term(point, 3).repeat(count), infinity.clone()].concat());
                assert_eq!(sum, precompile(multiply, &term(point, 3 * count)));
            }
        }
        assert_eq!(precompile(0x0f, &[g1, g2].concat().repeat(17)), Word::ZERO.0);
    });
}

#[test]
fn nested_calls_do_not_grow_the_stack() {
    on_one_small_thread("nested", || {
        let mut world = World::new();
        // Each frame calls its own contract with all gas, and returns one more than that call has returned.
        let recurse = [PUSH1, 32, PUSH0, PUSH0, PUSH0, ADDRESS, GAS, STATICCALL];
        let count = [PUSH0, MLOAD, PUSH1, 1, ADD, PUSH0, MSTORE, PUSH1, 32, PUSH0, RETURN];
        let contract = world.deploy(&[&recurse[..], &count].concat());
        let depth = Word(output(&world, contract, &[]).try_into().unwrap());
        assert!(depth > Word::from(300), "{depth:?}");
    });
}
