#!/usr/bin/env bash
# Compares the public items of all library crates with those of a release, with all features and without `v0_5`.
#
#   tests/releases/semver.sh COMMIT
#
# The tool gets finished rustdoc files. By itself, it would build each crate separately and ignore Cargo.lock, which takes hours.
set -euo pipefail
cd "$(dirname "$0")/../.."
command -v jq >/dev/null 2>&1 || { echo "skipped: jq is needed (Debian: apt-get install jq)"; exit 77; }
CARGO_BUILD_BUILD_DIR=$(realpath -m "${CARGO_TARGET_DIR:-target}")
export CARGO_BUILD_BUILD_DIR

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
tests/releases/unpack.sh "$1" "$work/release"
tool=$(tests/runner/cargo-tool.sh cargo-semver-checks 0.51.0)
# JSON output is unstable. Only rustdoc gets RUSTC_BOOTSTRAP, because the dependencies would otherwise be compiled again.
cat >"$work/rustdoc" <<'END'
#!/bin/sh
RUSTC_BOOTSTRAP=1 exec rustdoc "$@" -Zunstable-options --output-format json --document-private-items --document-hidden-items --cap-lints allow
END
chmod +x "$work/rustdoc"

# compare NAME CARGO_OPTION...
compare() {
    local old=$work/$1-old new=$work/$1-new file status=0
    local document=(env "RUSTDOC=$work/rustdoc" cargo doc --quiet --locked --no-deps --lib "${@:2}")
    # The wrapper does nothing, but makes Cargo keep the release's output apart from that of the checkout.
    (cd "$work/release" && RUSTC_WORKSPACE_WRAPPER=$(command -v env) "${document[@]}" --target-dir "$old") || return
    "${document[@]}" --target-dir "$new" || return
    for file in "$old"/doc/*.json; do
        echo "== ${file##*/}, $1"
        # Without a release type, a higher version such as 0.6.0 would allow any change.
        "$tool" semver-checks --release-type minor --baseline-rustdoc "$file" --current-rustdoc "$new/doc/${file##*/}" || status=1
    done
    return $status
}

# Lists the features of each crate in the current directory, and those that are enabled by default.
features() {
    cargo metadata --no-deps --format-version 1 |
        jq -r '.packages[] | "\(.name)/\(.features | keys[])", "\(.name)/\(.features.default[]?) by default"' | sort
}

# Cargo merges the features of the crates that it builds together, so crates that enable `v0_5` are left out of this list.
without_v0_5=()
tree() { (cd "$work/release" && cargo tree --locked --prefix none --edges normal "$@"); }
packages=$(tree --workspace --exclude quorate-shim --depth 0 | cut -d ' ' -f 1)
for package in $packages; do
    enabled=$(tree --package "$package" --format '{f}')
    [[ $enabled == *v0_5* ]] || without_v0_5+=(--package "$package")
done

failed=0
# Rustdoc's files do not list the features.
(cd "$work/release" && features) >"$work/old-features"
features >"$work/new-features"
gone=$(comm -23 "$work/old-features" "$work/new-features")
[ -z "$gone" ] || { echo "FAILED: these features are gone: $gone"; failed=1; }
compare all-features --workspace --exclude quorate-shim --all-features || failed=1
compare default-features "${without_v0_5[@]:?}" || failed=1
exit $failed
