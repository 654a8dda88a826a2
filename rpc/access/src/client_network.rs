//! The address by which limits tell clients apart.

use std::net::{IpAddr, Ipv6Addr};

/// Returns the address that per-client limits apply to. For IPv6 this is the /64 network, because one
/// customer controls all of its addresses.
#[must_use]
pub const fn client_network(address: IpAddr) -> IpAddr {
    // A listener on `[::]` reports IPv4 clients as `::ffff:a.b.c.d`, which would all fall into one network.
    match address.to_canonical() {
        IpAddr::V4(address) => IpAddr::V4(address),
        IpAddr::V6(address) => IpAddr::V6(Ipv6Addr::from_bits(address.to_bits() >> 64 << 64)),
    }
}
