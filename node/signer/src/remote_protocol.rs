//! The messages between a node and its remote signer.
//!
//! Each request gets one response. Both are encoded with borsh and prefixed with their length as a `u32`.

use crate::node_ticket::NodeTicket;
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_consensus::Record;
use quorate_consensus::message::Signable;
use quorate_types::codec::{List, encode, invalid};
use quorate_types::{ChainId, PublicKey};
use std::io;
use std::time::Duration;

/// The version of the protocol between a node and its remote signer.
pub(crate) const VERSION: u16 = 1;
/// The maximum size of a frame in bytes. The largest messages, a vote log just before its compaction or a
/// group of the largest records, take a third of it.
pub(crate) const FRAME_BYTES_MAX: usize = 32 * 1024 * 1024;
/// The maximum number of records in one request. A record of one byte takes hundreds in memory, so the size of a frame is no
/// sufficient limit.
pub(crate) const RECORDS_MAX: usize = 65_536;
/// The interval at which a node must send an empty write to keep its connection to a remote signer.
pub const PING_EVERY: Duration = Duration::from_secs(1);
/// The time without any message after which the other side counts as disconnected.
pub(crate) const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);

/// The first frame that a node sends to its signer. The signer responds with `()` once the node has exclusive
/// use of the keys.
#[derive(BorshSerialize, BorshDeserialize)]
pub(crate) struct Hello {
    pub(crate) version: u16,
    pub(crate) chain: ChainId,
}

/// The [`Hello`] with the ticket that a supervised node appends to it. Without a ticket, nothing is appended.
/// A ticket is a random secret that admits the node to its signer until the node's next proactive recovery.
pub(crate) struct Greeting {
    pub(crate) hello: Hello,
    pub(crate) ticket: Option<NodeTicket>,
}

impl BorshSerialize for Greeting {
    fn serialize<W: io::Write>(&self, writer: &mut W) -> io::Result<()> {
        self.hello.serialize(writer)?;
        self.ticket.as_ref().map_or(Ok(()), |ticket| ticket.serialize(writer))
    }
}

impl BorshDeserialize for Greeting {
    fn deserialize_reader<R: io::Read>(reader: &mut R) -> io::Result<Self> {
        let hello = Hello::deserialize_reader(reader)?;
        let mut rest = Vec::new();
        reader.read_to_end(&mut rest)?;
        let ticket = (!rest.is_empty()).then(|| borsh::from_slice(&rest)).transpose()?;
        Ok(Self { hello, ticket })
    }
}

/// A request to a remote signer. The variants correspond to the methods of the `Signer` trait.
#[derive(BorshSerialize, BorshDeserialize)]
#[borsh(use_discriminant = true)]
#[repr(u8)]
pub(crate) enum Request {
    /// Requests the signer's keys. The response is [`Keys`].
    Keys = 1,
    /// Selects a consensus key for voting. The response is the state in that key's vote log (double-sign
    /// protection). The flag is set if the node had no ledger before.
    TakeUp(PublicKey, bool) = 2,
    /// Makes records durable in the vote log of the selected key.
    Write(#[borsh(deserialize_with = "read_records")] Vec<Record>) = 3,
    /// Requests a signature by the selected consensus key.
    Sign(Signable) = 4,
    /// Erases a consensus key together with its vote log.
    Erase(PublicKey) = 5,
}

fn read_records<R: io::Read>(reader: &mut R) -> io::Result<Vec<Record>> {
    List::<Record, 0, RECORDS_MAX>::deserialize_reader(reader).map(List::into_inner)
}

/// The signer's public consensus keys, and the secret seeds of its network keys.
pub(crate) type Keys = (Vec<PublicKey>, Vec<[u8; 32]>);

/// The signer's response to a request, or its error message.
pub(crate) type Answer<T> = Result<T, String>;

/// Encodes a message with its length prefix, which borsh adds when it encodes the bytes a second time.
pub(crate) fn frame<T: BorshSerialize>(content: &T) -> Vec<u8> {
    encode(&encode(content))
}

/// Allocates the buffer for a frame with this length prefix. Fails if the frame exceeds the size limit.
pub(crate) fn frame_buffer(length: [u8; 4]) -> io::Result<Vec<u8>> {
    match u32::from_le_bytes(length) as usize {
        length if length <= FRAME_BYTES_MAX => Ok(vec![0; length]),
        _ => Err(invalid(
            "received a message that exceeds the size limit of the signer protocol. Check that the other \
             end is a Quorate node or signer",
        )),
    }
}
