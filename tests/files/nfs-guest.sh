#!/bin/bash
# The first process of a kernel that check.py starts. It has this machine's files to read, and no network but its own.
export PATH=/usr/sbin:/usr/bin:/sbin:/bin
trap 'cat /mnt/*.log; echo o > /proc/sysrq-trigger; sleep 5' EXIT
set -e
mount -t proc proc /proc
mount -t tmpfs tmpfs /mnt
cd /mnt
for module in sunrpc grace lockd nfs_acl netfs fscache nfs nfsv3; do
    find "$MODULES" -name "$module.ko" -exec insmod {} \;
done
ip link set lo up
grep -q nfs /proc/filesystems
echo "the guest runs"

# Starts a server, and fails if it ends before it is ready. It does not poll, because a new process is slow in this kernel.
start() {
    : >"$1"
    mkfifo "$1.pipe"
    "$QUORATE" "${@:2}" >"$1" 2>&1 &
    tail -n +1 -f --pid=$! "$1" >"$1.pipe" &
    grep -q '^ready' "$1.pipe"
}
start devnet.log devnet --dir net --validators 1
export QUORATE_GENESIS=net/genesis.json
QUORATE_FOLDER=$("$QUORATE" files init --public --key net/accounts/demo-1.json | awk '$1 == "folder" { print $2 }')
export QUORATE_FOLDER
(umask 077; echo 'open sesame' >password)
start writer.log files serve --password-file password --key net/accounts/demo-1.json --nfs 127.0.0.1:26949
start reader.log files serve --password-file password --listen 127.0.0.1:26901 --nfs 127.0.0.1:26950 --strict
mkdir -p writer reader tree/deep/er
for one in writer:26949 reader:26950; do
    secret=$(grep -om1 '127.0.0.1:/[0-9a-f]*' "${one%:*}.log")
    mount -i -t nfs -o "vers=3,proto=tcp,port=${one#*:},mountport=${one#*:},mountproto=tcp,nolock,addr=127.0.0.1" "$secret" "${one%:*}"
done

for number in $(seq 20); do echo "$number" >"tree/deep/$number"; done
head -c 1200000 /dev/urandom >tree/deep/er/large
ln -s deep/1 tree/link
cp -r tree writer/
for top in tree writer/tree; do
    echo more >>"$top/deep/2"
    echo less >"$top/deep/3"
    mv "$top/deep/4" "$top/deep/5"
    rm "$top/deep/6"
done
diff -r tree writer/tree
diff -r tree reader/tree
if touch reader/new 2>/dev/null; then false; fi
rm -r writer/tree
"$QUORATE" files fsck | grep -E '^files +0,'
echo "NFS passes"
