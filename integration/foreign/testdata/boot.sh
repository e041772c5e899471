# Boots a disposable copy of this machine with systemd, and runs the script $1 there as root, in a copy of
# the directory $2, with the remaining arguments. It prints the script's output, and fails if the script does.
# It must be process 1 of new mount, network and process namespaces. An overlay takes all writes.
set -euo pipefail
[ $$ = 1 ]
script=$1 files=$2 root=/run/root
shift 2

mount -t tmpfs tmpfs /run
mkdir /run/{upper,work,root,cgroup}
mount -t overlay overlay -o lowerdir=/,upperdir=/run/upper,workdir=/run/work $root
cp -r "$files" $root/trial
cp "$script" $root/trial/script

# None of this machine's services start, and packages may start theirs.
rm -rf $root/etc/systemd/system/* $root/usr/lib/systemd/system/*.wants $root/usr/lib/systemd/system-generators $root/usr/sbin/policy-rc.d
install -m 644 /dev/null $root/etc/machine-id
cat >$root/etc/systemd/system/trial.service <<END
[Unit]
Wants=systemd-journald.service
After=systemd-journald.service
SuccessAction=exit-force
FailureAction=exit-force
[Service]
Type=oneshot
WorkingDirectory=/trial
Environment=HOME=/root
ExecStart=/bin/bash script $*
StandardOutput=append:/trial/output
END

mount -t tmpfs -o mode=755 tmpfs $root/run
mount -t tmpfs -o mode=1777 tmpfs $root/tmp
mount -t tmpfs -o mode=755 tmpfs $root/dev
cp -a /dev/{null,zero,full,random,urandom,tty} $root/dev
mkdir $root/dev/pts
mount -t devpts -o newinstance devpts $root/dev/pts
ln -s pts/ptmx $root/dev/ptmx
mount -t sysfs -o ro sysfs $root/sys
mount -t cgroup2 cgroup2 /run/cgroup
group=$(mktemp -d "/run/cgroup$(sed -n 's/^0:://p' /proc/self/cgroup)/erwik-test-XXXXXX")
chmod 755 "$group"

status=0
(
	echo 0 >"$group/cgroup.procs"
	exec unshare --mount --pid --fork --cgroup --uts --ipc sh -ec '
		cd "$0"
		mount -t proc proc proc
		mount --bind -o ro proc/sys proc/sys
		mount -t cgroup2 cgroup2 sys/fs/cgroup
		pivot_root . mnt
		umount --lazy /mnt
		exec env -i container=other /lib/systemd/systemd --unit=trial.service' $root
) || status=$?
find "$group" -depth -type d -delete
cat $root/trial/output
exit $status
