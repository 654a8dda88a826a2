# A node as an image, from the root of the checkout:  docker build -f docker/Dockerfile -t quorate .

# The workspace without its code: the manifests, and a stub for each file that Cargo takes for the root of a target.
FROM rust:1.100-slim-bookworm AS skeleton
WORKDIR /source
COPY . .
RUN mkdir /skeleton && echo 'fn main() {}' >/stub.rs \
    && find . -name Cargo.toml -exec cp --parents -t /skeleton Cargo.lock .cargo/config.toml docker/build.sh {} + \
    && find . -regextype posix-extended \
        -regex '.*/(src/lib|main|build|(tests|examples|benches)/[^/]+)\.rs' ! -path '*/src/*/*' \
        -exec sh -ec 'for file; do install -D -m 644 /stub.rs "/skeleton/$file"; done' sh {} +

FROM rust:1.100-slim-bookworm AS build
RUN apt-get update && apt-get install -y --no-install-recommends age python3 && rm -rf /var/lib/apt/lists/*
WORKDIR /build

# The dependencies are built first, in a layer that stays cached for as long as the skeleton does not change.
COPY --from=skeleton /skeleton .
RUN docker/build.sh

COPY . .
ARG QUORATE_COMMIT=unknown
# Cargo looks at times, and those of the checkout may be older than the stubs above.
RUN find . -path ./target -prune -o -name '*.rs' -exec touch {} + \
    && docker/build.sh \
    && install -D target/dist/quorate /staged/bin/quorate \
    && docker/notices.py /staged/share/doc/quorate \
    && install -D -m 644 -t /staged/share/quorate/prometheus docker/prometheus/alerts.yml \
    && install -D -m 644 -t /staged/share/quorate/grafana docker/grafana/dashboards/*.json
# `quorate private export` and `import` run the program age.
RUN install /usr/bin/age /staged/bin/ && install -D -m 644 /usr/share/doc/age/copyright /staged/share/doc/age/copyright

FROM debian:bookworm-slim
# Any user id may create files in these directories. A node gives its own files the modes that they need.
RUN useradd --uid 10001 --no-create-home --home-dir /quorate --shell /usr/sbin/nologin quorate \
    && install -d -m 1777 -o quorate -g quorate /quorate /consortium /private
COPY --from=build /staged /usr/local
# Kubernetes can check `runAsNonRoot` only for a numeric id.
USER 10001
# The root file system may be read-only: everything that a node writes is in its home. On this address, the API needs a token
# or QUORATE_RPC_OPEN=true.
ENV HOME=/quorate QUORATE_HOME=/quorate QUORATE_RPC_LISTEN=0.0.0.0:26600 QUORATE_P2P_LISTEN=0.0.0.0:26601
# The API, the peers, and the vault if config.toml enables one.
EXPOSE 26600 26601 26700
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s CMD ["quorate", "query", "live"]
ENTRYPOINT ["quorate"]
CMD ["node"]
