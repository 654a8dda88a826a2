#!/usr/bin/env bash
# Lints and tests the Go SDK, and builds its conformance adapter, its benchmark worker and its devnet tests into WORK/go.
#
#   tests/sdk/go.sh WORK
#
# Exits with 77 if Go is missing or too old.
set -euo pipefail
work=$(realpath -m "$1")/go
cd "$(dirname "$0")/../../rpc/sdk"
# Outside the module, so that a damaged go.mod fails the checks below and does not skip them.
version=$(cd / && go env GOVERSION 2>/dev/null) || version=
if [[ ! $version =~ go1\.([0-9]+) ]] || ((BASH_REMATCH[1] < 27)); then
    echo "skipped: the Go SDK needs Go 1.27 or later, but found ${version:-none}"
    exit 77
fi

gofmt -d embed.go go | diff /dev/null -
go vet . ./go/...
if ! go/reference.sh | diff ../../docs/reference/go-sdk.md -; then
    echo "The reference is out of date. Run rpc/sdk/go/reference.sh > docs/reference/go-sdk.md and commit the result."
    exit 1
fi
go test -vet=off -timeout 5m ./go/quorate ./go/internal/core
go build -buildvcs=false -o "$work/" ./go/internal/adapter ./go/internal/benchmark
go test -vet=off -c -o "$work/records.test" ./go/internal/records
