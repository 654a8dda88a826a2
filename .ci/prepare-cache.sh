#!/usr/bin/env bash
# Copies the current directory's checkout, with its uncommitted changes, to CACHE/source, and removes from CACHE the
# output that Cargo would wrongly keep.
#
#   .ci/prepare-cache.sh CACHE
#
# Cargo recognises sources by their paths and modification times, which differ in every checkout. In the copy, the paths
# never change, and a file gets a new time exactly when its contents change.
set -euo pipefail
copy=$1/source build=$1/optimised
largest_build_gb=30

# Cargo does not notice a changed wrapper, and it never deletes the output of dependencies that are gone.
mkdir -p "$build/examples"
size_gb=$(du -s -BG "$build" | cut -dG -f1)
if [ "$size_gb" -gt $largest_build_gb ] || ! cmp -s .cargo/rustc-wrapper.sh "$copy/.cargo/rustc-wrapper.sh"; then
    rm -r "$build"
else
    # A script must not find a program that this checkout lacks. Cargo restores the others from its hashed copies.
    find "$build" "$build/examples" -maxdepth 1 -type f -regextype egrep ! -regex '.*-[0-9a-f]{16}(\.d)?' -delete
fi

# The cache may be inside the checkout, and the previous run may have been killed.
[ -e "$1/.gitignore" ] || echo '*' >"$1/.gitignore"
git init --quiet "$copy"
find "$copy/.git" -name '*.lock' -delete

git -C "$copy" fetch --quiet --update-shallow "$PWD" HEAD
git -C "$copy" update-ref --no-deref HEAD FETCH_HEAD
tree=$(
    git ls-files -z --cached --others --exclude-standard | while IFS= read -rd '' file; do
        if [ -f "$file" ] || [ -L "$file" ]; then printf '%s\0' "$file"; fi
    done | {
        export GIT_DIR=$copy/.git GIT_WORK_TREE=$PWD GIT_INDEX_FILE=$copy/.git/checkout-index
        git read-tree --empty && git update-index --add -z --stdin && git write-tree
    }
)
git -C "$copy" read-tree -u --reset "$tree"
git -C "$copy" clean --quiet -ffdx
