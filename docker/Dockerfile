# A node as an image, from the root of the checkout:  docker build -f docker/Dockerfile -t quorate .
FROM rust:1.95-slim-bookworm AS build
WORKDIR /build

# The libraries of others first: they change rarely and take most of the time. Cargo wants to see every member.
COPY Cargo.toml Cargo.lock ./
COPY .cargo/config.toml .cargo/
COPY docker/build.sh docker/
COPY chain/Cargo.toml chain/
COPY chain/journal/Cargo.toml chain/journal/
COPY chain/ledger/Cargo.toml chain/ledger/
COPY chain/mempool/Cargo.toml chain/mempool/
COPY chain/types/Cargo.toml chain/types/
COPY consensus/Cargo.toml consensus/
COPY p2p/Cargo.toml p2p/
COPY rpc/Cargo.toml rpc/
COPY rpc/client/Cargo.toml rpc/client/
COPY rpc/files/Cargo.toml rpc/files/
COPY rpc/types/Cargo.toml rpc/types/
COPY rpc/verifier/Cargo.toml rpc/verifier/
COPY genesis/Cargo.toml genesis/
COPY node/Cargo.toml node/
COPY tests/Cargo.toml tests/
COPY tests/shim/Cargo.toml tests/shim/
RUN for member in chain chain/*/ consensus p2p rpc rpc/*/ genesis tests tests/shim; do \
        mkdir -p $member/src && touch $member/src/lib.rs; \
    done \
    && mkdir -p node/src chain/benches/ledger && touch chain/benches/ledger/main.rs && echo 'fn main() {}' > node/src/main.rs \
    && docker/build.sh

COPY . .
ARG QUORATE_COMMIT=unknown
# Cargo looks at times, and those of the checkout may be older than the empty files above.
RUN find . -path ./target -prune -o -name '*.rs' -exec touch {} + \
    && docker/build.sh

FROM debian:bookworm-slim
RUN useradd --uid 10001 --create-home --home-dir /quorate --shell /usr/sbin/nologin quorate \
    && install -d -o quorate -g quorate /consortium
COPY --from=build /build/target/release/quorate /usr/local/bin/quorate
USER quorate
# The root file system may be read-only: everything that a node writes is in its home.
ENV QUORATE_HOME=/quorate QUORATE_RPC_LISTEN=0.0.0.0:26600 QUORATE_P2P_LISTEN=0.0.0.0:26601
EXPOSE 26600 26601
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s CMD ["quorate", "query", "live"]
ENTRYPOINT ["quorate"]
CMD ["node"]
