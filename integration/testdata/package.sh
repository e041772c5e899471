# Installs, runs, upgrades and purges the package in the directory $1, whose version is $2.
# It runs in namespaces of its own, where overlays keep all changes away from the machine.
set -euo pipefail
trap 'echo "failed in line $LINENO: $BASH_COMMAND"; cat /run/*.log' ERR
[ $$ = 1 ]
mount -t tmpfs -o mode=755 tmpfs /run
for dir in /etc /usr /var; do
	mkdir -p /run/{upper,work}$dir
	mount -t overlay overlay -o lowerdir=$dir,upperdir=/run/upper$dir,workdir=/run/work$dir $dir
done
ip link set lo up
cd /
PATH=/usr/sbin:/usr/bin
unit=/lib/systemd/system/erwik.service

await() { timeout 120 sh -c "until $1; do sleep 0.2; done" >/dev/null 2>&1; }
setting() { sed -n "s/^$1=-\?//p" $unit; }

# Starts the unit's command with its user and variables. No systemd runs here.
start() {
	setpriv --reuid "$(setting User)" --regid "$(setting User)" --init-groups --no-new-privs \
		env -i $(grep -v '^#' "$(setting EnvironmentFile)") $(setting ExecStart) >>/run/first.log 2>&1 &
	node=$!
	await 'erwik status'
}

dpkg --path-include '/usr/share/*' --install "$1"/erwik_*.deb
[ "$(erwik version)" = "erwik $2" ]
grep -q '^==== github.com/hashicorp/raft@' /usr/share/doc/erwik/NOTICES
grep -q '^==== npm:mermaid' /usr/share/doc/erwik/NOTICES
bash -c '. /usr/share/bash-completion/completions/erwik && complete -p erwik'
[ -z "$(systemd-analyze verify $unit 2>&1)" ]
systemd-analyze security --offline=true --threshold=25 $unit | tail -1

start
echo kept | erwik page put Plan
erwik token --data /var/lib/erwik >/run/token # as root
erwik serve --listen :8001 --data /run/second --name second --join 127.0.0.1:8000 --token-file /run/token >/run/second.log 2>&1 &
second=$!
await 'erwik page get Plan --node http://127.0.0.1:8001'
await 'ls /var/backups/erwik/*.backup'
kill $node $second
wait $node $second

echo 'site = "Ours"' >>/etc/erwik/erwik.toml
dpkg --install "$1"/erwik_*.deb
grep -q Ours /etc/erwik/erwik.toml
dpkg --purge erwik
[ ! -e /usr/bin/erwik ]
dpkg --install "$1"/erwik_*.deb
start
[ "$(erwik page get Plan)" = kept ]
