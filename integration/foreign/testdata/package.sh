# Follows docs/operate/install.md with the package in this directory, whose version is $1. Only boot.sh may run it.
set -euo pipefail
[ "$PWD" = /trial ]
trap 'echo "failed in line $LINENO: $BASH_COMMAND"; journalctl --no-pager -n 60; cat ./*.log' ERR
PATH=/usr/sbin:/usr/bin
config=/etc/erwik/erwik.toml data=(--data /var/lib/erwik)

await() { timeout 120 sh -c "until $1; do sleep 0.2; done" >/dev/null 2>&1; }
service() { systemctl show --value --property "$1" erwik; }
kept() { await 'erwik status' && [ "$(erwik page get Plan)" = kept ]; }

# The package has all its parts, and starts nothing.
dpkg --path-include '/usr/share/*' --install erwik_*.deb
[ "$(erwik version)" = "erwik $1" ]
grep -q '^==== github.com/hashicorp/raft@' /usr/share/doc/erwik/NOTICES
test -s /usr/share/doc/erwik/operate/access.md
grep -q 'PDFium Authors' /usr/share/doc/erwik/NOTICES
grep -q 'The FreeType Project LICENSE' /usr/share/doc/erwik/NOTICES
grep -q '^==== npm:mermaid' /usr/share/doc/erwik/NOTICES
grep -q 'venn.js' /usr/share/doc/erwik/NOTICES # only in a file THIRD_PARTY_NOTICES
grep -q '^Its source code.* github.com/hashicorp/raft@' /usr/share/doc/erwik/NOTICES
bash -c '. /usr/share/bash-completion/completions/erwik && complete -p erwik'
[ -z "$(systemd-analyze verify erwik.service 2>&1)" ]
systemd-analyze security --threshold=25 erwik.service | tail -1
[ "$(service ActiveState)" = inactive ]

# It serves a wiki that a second node joins.
systemctl enable --now erwik
erwik doctor
echo kept | erwik page put Plan
erwik token "${data[@]}" >token
erwik serve --listen :8001 --data second --name second --join 127.0.0.1:8000 --token-file token >second.log 2>&1 &
await 'erwik page get Plan --node http://127.0.0.1:8001'
kill $!
wait $!

# systemd restarts a node that was killed or has crashed, and gives up on one with invalid settings.
systemctl kill --signal KILL erwik
await '[ "$(systemctl show --value --property NRestarts erwik)" = 1 ]'
kept
kill -ABRT "$(service MainPID)"
await '[ "$(systemctl show --value --property NRestarts erwik)" = 2 ]'
kept
journalctl -u erwik | grep status=2/ >/dev/null
[ "$(service OOMPolicy)" = continue ]
mkdir -p /run/systemd/system/erwik.service.d
printf '[Service]\nRestartSec=10ms\n' >/run/systemd/system/erwik.service.d/hurry.conf
systemctl daemon-reload
echo 'lsten = 1' >>$config
systemctl restart erwik && false
await 'journalctl -u erwik | grep "repeated too quickly"'
[ "$(service ActiveState)" = failed ]
await 'journalctl -u erwik | grep lsten'
sed -i /^lsten/d $config
systemctl reset-failed erwik

# The sandbox leaves room for a low port, for compilers and for each driver that needs no engine.
printf 'dns = "127.0.0.1:53"\nruntime = ["js", "wasm", "process"]\n' >>$config
systemctl restart erwik
echo 'function handle() { return "from js" }' >script.js
erwik run script.js "${data[@]}"
erwik run hello-c "${data[@]}"
erwik run server --driver process "${data[@]}"
for name in script hello-c server; do curl -fsS http://127.0.0.1:8000/-/call/$name/; done
[ -n "$(dig +short @127.0.0.1 script.service.erwik)" ]

# A scheduled backup restores.
systemctl stop erwik
rm /var/backups/erwik/*.backup
systemctl start erwik
await 'ls /var/backups/erwik/*.backup'
systemctl stop erwik
mv /var/lib/erwik /var/lib/erwik.old
erwik restore /var/backups/erwik/*.backup "${data[@]}"
systemctl start erwik
kept

# An upgrade restarts the node and keeps its settings. A purge stops it and keeps its data.
before=$(service MainPID)
dpkg --install erwik_*.deb
[ "$(service MainPID)" != "$before" ]
grep -q ^dns $config
kept
dpkg --purge erwik
[ ! -e /usr/bin/erwik ]
[ "$(service ActiveState)" = inactive ]
dpkg --path-include '/usr/share/*' --install erwik_*.deb
systemctl enable --now erwik
kept

# With the override of the manual, the node backs up a private folder of an image's user, and restores its owner.
sed -n '/^\[Service\]$/,/^```$/p' /usr/share/doc/erwik/operate/install.md | sed '$d' >/run/systemd/system/erwik.service.d/root.conf
echo 'runtime = ["process"]' >>$config
systemctl daemon-reload
systemctl restart erwik
[ "$(service User)" = root ]
erwik run server --name store --driver process --volume "${data[@]}"
private=/var/lib/erwik/volumes/store/private
install -d -o 999 -g 999 -m 2700 $private
install -o 999 -g 999 -m 600 /dev/null $private/rows
systemctl stop erwik
rm /var/backups/erwik/*.backup
systemctl start erwik
await 'ls /var/backups/erwik/*Z.backup'
await "erwik doctor ${data[*]} | grep '^ok  *backup'"
systemctl stop erwik
mv /var/lib/erwik /var/lib/erwik.root
erwik restore /var/backups/erwik/*Z.backup "${data[@]}"
systemctl start erwik
kept
[ "$(stat -c '%u %a' $private/rows)" = '999 600' ]
