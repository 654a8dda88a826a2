//! Signs through an external program, such as a client of a key management service.

use crate::KeyError;
use crate::import::decode_signature;
use std::io::{self, Read, Write};
use std::process::{Child, Command, Stdio};
use std::sync::mpsc;
use std::time::{Duration, Instant};

/// The time that the program has for one signature, which allows for an approval by a person.
pub(crate) const COMMAND_TIMEOUT: Duration = Duration::from_secs(120);
/// Maximum output of the signing program in bytes. A longer output cannot be a signature.
const OUTPUT_BYTES: u64 = 1024;

/// Runs the program with the message on its standard input. It must print a signature in binary, hex or base64.
pub(crate) fn sign(command: &[String], message: &[u8], timeout: Duration) -> Result<Vec<u8>, KeyError> {
    let program = command.first().map_or("", String::as_str);
    let failed =
        |cause: &dyn std::fmt::Display| KeyError(format!("the signing command {program:?} failed: {cause}"));
    let mut child = Command::new(program);
    // These variables unlock other keys.
    for secret in ["QUORATE_PASSPHRASE", "QUORATE_PASSPHRASE_FILE", "QUORATE_PIN", "QUORATE_PIN_FILE"] {
        child.env_remove(secret);
    }
    let child = child.args(command.iter().skip(1)).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn();
    let mut child = child.map_err(|error| failed(&error))?;
    let output = exchange(&mut child, message.to_vec(), Instant::now() + timeout);
    let _ = child.kill();
    let _ = child.wait();
    let output = output.map_err(|error| failed(&error))?;
    // A plain signature has 64 or 65 bytes, and one in DER form at most 72.
    let signature = Some(decode_signature(&output)).filter(|signature| (60..=72).contains(&signature.len()));
    signature.ok_or_else(|| failed(&"it printed neither a binary signature nor one in hex or base64"))
}

fn exchange(child: &mut Child, message: Vec<u8>, deadline: Instant) -> io::Result<Vec<u8>> {
    let (mut input, output) = child.stdin.take().zip(child.stdout.take()).ok_or(io::ErrorKind::BrokenPipe)?;
    let (sender, printed) = mpsc::channel();
    std::thread::Builder::new().name("signing command".into()).spawn(move || {
        // A program that exits without reading is reported by its exit status.
        let _ = input.write_all(&message);
        drop(input);
        let mut bytes = Vec::new();
        let _ = sender.send(output.take(OUTPUT_BYTES).read_to_end(&mut bytes).map(|_| bytes));
    })?;
    let late = || io::Error::other("it did not finish in time");
    let bytes =
        printed.recv_timeout(deadline.saturating_duration_since(Instant::now())).map_err(|_| late())??;
    loop {
        match child.try_wait()? {
            Some(status) if status.success() => return Ok(bytes),
            Some(status) => return Err(io::Error::other(status.to_string())),
            None if Instant::now() > deadline => return Err(late()),
            None => std::thread::sleep(Duration::from_millis(1)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn run(script: &str, timeout: Duration) -> Result<Vec<u8>, KeyError> {
        sign(&["sh", "-c", script].map(str::to_owned), &[b'a'; 64], timeout)
    }

    #[test]
    fn a_signature_is_raw_or_hexadecimal_and_failures_are_named() {
        assert_eq!(run("cat", COMMAND_TIMEOUT), Ok(vec![b'a'; 64]));
        assert_eq!(run("a=$(cat); echo $a$a", COMMAND_TIMEOUT), Ok(vec![0xaa; 64]));
        assert!(run("cat; exit 3", COMMAND_TIMEOUT).unwrap_err().0.contains("exit status: 3"));
        assert!(run("echo denied", COMMAND_TIMEOUT).unwrap_err().0.contains("neither"));
        assert!(run("exec sleep 600", Duration::from_millis(50)).unwrap_err().0.contains("in time"));
    }
}
