# shellcheck shell=sh
# Fills the node directory from the pod's Secrets and ConfigMaps. The argument is `open` if the API needs no tokens.toml.
trap 'exit 1' TERM
place() {
    case $1 in
        */consensus*.json | */network*.json) echo keys ;;
        *.toml) echo . ;;
        *) echo secrets ;;
    esac
}
cp /consortium/genesis.* .
# The node rejects key files that its group can read, as it can those of a Secret. Other files are linked, so that changes arrive.
for file in /member/*; do
    test ! -e "$file" || install -m 600 "$file" "$(place "$file")"
done
for file in /files/* /settings/*; do
    test ! -e "$file" || ln -sf "$file" "$(place "$file")"
done
# A new volume has no record that tokens were required, and release 0.6.0 keeps none, so a lost Secret must not remove this file.
if ! test -e tokens.toml && { test "$1" != open || test -L tokens.toml; }; then
    echo "There is no tokens.toml, so the API rejects all clients. Add the file to the Secret, and restart the pod."
    rm -f tokens.toml
    echo 'token = []' >tokens.toml
fi
find . -maxdepth 1 -xtype l -delete
# Only the operator knows whether a missing vote log is that of a new key or was lost.
for key in keys/consensus*.json; do
    log=data/journal/votes$(basename "$key" .json | sed s/^consensus//)
    if test -e "$key" && ! test -e "$log"; then
        echo "Waiting for the vote log (vote record) of $key. If the key is new, run hand-over.sh. If the volume was lost, rotate the keys."
        until test -e "$log"; do sleep 1; done
    fi
done
