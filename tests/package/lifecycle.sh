# What check.sh has root do in the Debian that it made.
set -uo pipefail
cd /root
home=/var/lib/quorate
fail() { echo "FAILED: $1"; systemctl status --no-pager quorate; journalctl -n 30 --no-pager -u quorate; exit 1; }
is() { [ "$(systemctl is-active quorate)" = "$1" ] || fail "the service should be $1"; }
show() { systemctl show --value -p "$1" quorate; }
height() { quorate query status --json | sed -n 's/.*"height":\([0-9]*\).*/\1/p'; }
for _ in $(seq 300); do [[ $(systemctl is-system-running 2>/dev/null) =~ running|degraded ]] && break; sleep 0.2; done
[[ $(systemctl is-system-running 2>/dev/null) =~ running|degraded ]] || { echo "skipped: systemd does not start in a container here"; exit 77; }

apt-get install -y ./quorate.deb >installed 2>&1 || { cat installed; fail "it can't be installed"; }
is inactive
[ "$(systemctl is-enabled quorate)" = enabled ] || fail "it does not start with the machine"
[ -z "$(systemctl --failed --quiet)" ] || fail "without keys something fails"
systemd-analyze verify quorate.service || fail "the unit has mistakes"
systemd-analyze security --threshold=25 quorate >exposure || { cat exposure; fail "the unit is too open"; }
tail -1 exposure
echo "installed; it waits for keys"

# The commands that the package printed, in their order.
mapfile -t steps < <(tr -d '\r' <installed | sed -n 's/^  //p' | grep -E '^(runuser|install|systemctl) ')
[ ${#steps[@]} = 3 ] || fail "three steps should be printed: ${steps[*]}"
eval "${steps[0]}" >/dev/null || fail "${steps[0]}"
account=$(quorate keys account --out account.json --json | sed -n 's/.*"address":"\([0-9a-f]*\)".*/\1/p')
quorate genesis merge "$home/card.json" --account "$account=1000" --out genesis.json >/dev/null || fail "no genesis document"
eval "${steps[1]}" && eval "${steps[2]}" || fail "${steps[2]}"
is active
[ "$(height)" = 0 ] || fail "it said that it is ready, and does not answer"
quorate tx transfer --key account.json --to "$account" --amount 1 --wait >/dev/null || fail "no transfer"
echo "it serves as soon as it is started, and commits"
for _ in $(seq 50); do [[ $(show StatusText) == "height 1. "* ]] && break; sleep 0.2; done
[[ $(show StatusText) == "height 1. "* ]] || fail "systemctl status says: $(show StatusText)"

# After a crash a child looks at the store. What the unit forbids must not make it find damage.
systemctl kill -s KILL quorate
for _ in $(seq 100); do [ "$(show NRestarts)" = 1 ] && [ "$(systemctl is-active quorate)" = active ] && break; sleep 0.2; done
is active
[ "$(height)" = 1 ] || fail "a block is gone"
if compgen -G "$home/data/state.damaged*" >/dev/null; then fail "the store was taken for damaged"; fi
echo "killed, it comes back by itself"

systemctl stop quorate
[ "$(show Result) $(show ExecMainStatus)" = "success 0" ] || fail "it does not stop cleanly"
dpkg -i quorate.deb >/dev/null 2>&1 || fail "no upgrade"
is inactive
systemctl start quorate
echo 'log = "debug"' >>/etc/quorate/config.toml
systemctl reload quorate
journalctl -u quorate --grep 'changed the log filter' >/dev/null || fail "a reload does not read what to log"
before=$(show MainPID)
dpkg -i quorate.deb >/dev/null 2>&1 || fail "no upgrade"
is active
[ "$(show MainPID)" != "$before" ] || fail "after an upgrade the old program runs"
[ "$(height)" = 1 ] || fail "an upgrade loses data"
grep -q '^log = "debug"' "$home/config.toml" || fail "an upgrade changes the configuration"
echo "stopped cleanly, it stays so; an upgrade restarts it if it runs, data and configuration stay"

apt-get remove -y quorate >/dev/null 2>&1 || fail "it can't be removed"
if grep -qx quorate /proc/[0-9]*/comm; then fail "it runs without its package"; fi
apt-get install -y ./quorate.deb >/dev/null 2>&1
is inactive
systemctl start quorate
[ "$(height)" = 1 ] || fail "a removal loses data"

mv "$home/keys/identity.json" /etc/quorate/ && chown root /etc/quorate/identity.json && cp account.json /etc/quorate/
printf '#!/bin/sh\nexec quorate keys sign --identity /etc/quorate/identity.json\n' >/etc/quorate/sign && chmod 700 /etc/quorate/sign
eval "$(sed -n 's/^#   //p' /usr/share/quorate/supervised.conf)" && systemctl daemon-reload && systemctl restart quorate
timeout 60 quorate supervise --dir "$home.supervisor" --now >recovered || fail "no recovery"
grep -q '^found *nothing' recovered && ! grep warning recovered || fail "the recovery says: $(cat recovered)"
systemctl restart quorate
for _ in $(seq 100); do quorate query live >/dev/null 2>&1 && break; sleep 0.2; done
quorate tx transfer --key account.json --to "$account" --amount 1 --wait >/dev/null || fail "no transfer under a supervisor"
systemctl stop quorate
[ "$(show Result)" = success ] || fail "the supervisor does not stop cleanly"
rm -r /etc/systemd/system/quorate.service.d /etc/quorate/{sign,*.json} && systemctl daemon-reload && systemctl start quorate
echo "under a supervisor it recovers"

apt-get purge -y quorate >purged 2>&1 || fail "it can't be purged"
ls "$home"/keys/consensus*.json "$home"/data/journal/votes*/RECORD >/dev/null || fail "a purge costs the seat"
[ -e /etc/quorate ] && fail "a purge leaves the configuration"
eval "$(tr -d '\r' <purged | sed -n 's/^To delete it permanently: //p')" >/dev/null 2>&1 || fail "the command to give it up"
echo "removed and installed again, it goes on when told to; purged, its keys stay"

apt-get install -y ./quorate.deb >/dev/null 2>&1 && apt-get purge -y quorate >/dev/null 2>&1
[ -e "$home" ] && fail "a node that never ran leaves something"
echo "the package lifecycle holds"
