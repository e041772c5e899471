#!/bin/bash
# A real one-node Kubernetes cluster for testing the chart: kubelet, controllers, scheduler, kube-proxy and CoreDNS.
# It lives in namespaces of its own (network, mounts, processes, cgroups), has no route out, and pulls no image.
#
#   kubernetes.sh up                    start it, and wait until a pod can run
#   kubernetes.sh image NAME BINARY     import an image of erwik, laid out as the Dockerfile does
#   kubernetes.sh run COMMAND...        run kubectl, helm or curl inside; Services and pods are reachable there
#   kubernetes.sh down                  end it, and remove its data and cgroups
#
# Needs root, cc, openssl, containerd, runc, nftables and iproute2, and on the PATH the tools that "make deploy-tools" installs.
# Its volumes belong to root, and the kubelet applies fsGroup to them, as it does to block storage.
set -euo pipefail
NAME=${CLUSTER_NAME:-erwik-kube}
DIR=${CLUSTER_DIR:-${TMPDIR:-/tmp}/$NAME}
NODE=10.244.0.1
export KUBECONFIG=$DIR/kubeconfig CONTAINERD_NAMESPACE=k8s.io
export HELM_CACHE_HOME=$DIR/helm HELM_CONFIG_HOME=$DIR/helm HELM_DATA_HOME=$DIR/helm KUBECACHEDIR=$DIR/cache
unset http_proxy https_proxy HTTP_PROXY HTTPS_PROXY

run() { nsenter --target "$(pgrep -P "$(cat "$DIR/pid")")" --all --wd="$PWD" "$@"; }

await() { # await WHAT COMMAND...
  for _ in $(seq 300); do "${@:2}" >/dev/null 2>&1 && return; sleep 1; done
  echo "gave up waiting for $1; see $DIR/log" >&2; exit 1
}

hierarchies() { awk '$3 ~ /^cgroup2?$/ {print $2, $3, $4}' /proc/self/mounts; }

# own_cgroup MOUNT TYPE OPTIONS: the folder of this process in that hierarchy
own_cgroup() {
  local controllers path
  while IFS=: read -r _ controllers path; do
    if [[ $2 = cgroup2 && -z $controllers || $2 = cgroup && -n $controllers && ,$3, = *,$controllers,* ]]; then echo "$1${path%/}"; fi
  done </proc/self/cgroup
}

import() { # import NAME:TAG ROOT CONFIG: makes an image of one layer from the folder ROOT
  local t; t=$(mktemp -d "$DIR/image.XXXX")
  tar -C "$2" --numeric-owner -cf "$t/layer.tar" .
  printf '{"architecture":"%s","os":"linux","config":%s,"rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
    "$(dpkg --print-architecture)" "$3" "$(sha256sum <"$t/layer.tar" | cut -c-64)" >"$t/config.json"
  printf '[{"Config":"config.json","RepoTags":["%s"],"Layers":["layer.tar"]}]' "$1" >"$t/manifest.json"
  tar -C "$t" -c manifest.json config.json layer.tar | run ctr images import - >/dev/null
  rm -r "$t" "$2"
}

image() {
  local root; root=$(mktemp -d "$DIR/root.XXXX"); chmod 755 "$root"
  install -m 755 "$2" "$root/erwik"; install -d -o 65532 -g 65532 "$root/data"
  import "$1" "$root" \
    '{"User":"65532:65532","Env":["ERWIK_DATA=/data"],"Volumes":{"/data":{}},"Entrypoint":["/erwik"],"Cmd":["serve"]}'
}

configure() {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=kube \
    -addext "subjectAltName=IP:$NODE" -keyout key.pem -out cert.pem 2>/dev/null
  local token; token=$(openssl rand -hex 16)
  echo "$token,admin,1,system:masters" >tokens.csv
  cat >kubeconfig <<E
apiVersion: v1
kind: Config
current-context: c
clusters: [{name: c, cluster: {server: "https://$NODE:6443", certificate-authority: $DIR/cert.pem}}]
users: [{name: u, user: {token: "$token"}}]
contexts: [{name: c, context: {cluster: c, user: u}}]
E
  local plugins; plugins=$(find "$(dirname "$(command -v kubelet)")/.." -name host-local -type f -printf '%h' -quit)
  cat >containerd.toml <<E
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "localhost/pause:1"
  restrict_oom_score_adj = true # works without CAP_SYS_RESOURCE
  disable_apparmor = true
  cni = {bin_dir = "$plugins", conf_dir = "$DIR/cni"}
E
  cat >cni/pods.conflist <<E
{"cniVersion": "0.4.0", "name": "pods", "plugins": [{"type": "bridge", "bridge": "pods", "isDefaultGateway": true, "hairpinMode": true,
  "ipam": {"type": "host-local", "subnet": "10.244.0.0/24"}}]}
E
  cat >kubelet.yaml <<E
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
cgroupDriver: cgroupfs
clusterDNS: [$NODE]
clusterDomain: cluster.local
resolvConf: ""
failSwapOn: false
oomScoreAdj: 0
maxOpenFiles: $(ulimit -Hn)
makeIPTablesUtilChains: false
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: 1Mi}
volumePluginDir: /var/lib/kubelet/volume-plugins
E
  # The times are kubeadm's. Nothing is forwarded.
  cat >Corefile <<E
.:53 {
  bind $NODE
  kubernetes cluster.local in-addr.arpa {
    kubeconfig $DIR/kubeconfig c
    ttl 30
  }
  cache 30
}
E
}

inside() { # process 1 of the new namespaces
  cd "$DIR"; hostname node
  local mounts path type options file; mounts=$(hierarchies)
  # Mounted anew in the cgroup namespace, each hierarchy shows only the cluster's subtree.
  umount -R /sys
  mount -t sysfs sysfs /sys
  [[ $mounts = "/sys/fs/cgroup "* ]] || mount -t tmpfs tmpfs /sys/fs/cgroup
  while read -r path type options; do mkdir -p "$path"; mount -t "$type" -o "$options" "$type" "$path"; done <<<"$mounts"
  mount -t tmpfs tmpfs /run; mount --bind lib /var/lib; mount --bind log /var/log
  # The kubelet writes these settings, which belong to the whole machine. It gets copies.
  for file in vm/overcommit_memory vm/panic_on_oom kernel/panic kernel/panic_on_oops kernel/keys/root_max{keys,bytes}; do
    [ -e "/proc/sys/$file" ] || continue
    cat "/proc/sys/$file" >"/run/${file//\//-}"; mount --bind "/run/${file//\//-}" "/proc/sys/$file"
  done
  printf 'nameserver %s\nsearch default.svc.cluster.local svc.cluster.local cluster.local\n' $NODE >resolv.conf
  mount --bind resolv.conf /etc/resolv.conf
  mount --make-rshared /

  ip link set lo up
  ip link add pods address 02:00:00:00:00:01 type bridge; ip address add $NODE/24 dev pods; ip link set pods up
  ip route add 10.96.0.0/24 dev pods
  echo 1 >/proc/sys/net/ipv4/ip_forward

  start() { "$@" >"log/$1.log" 2>&1 & }
  start containerd --config containerd.toml
  start etcd --data-dir etcd
  start kube-apiserver --etcd-servers=http://127.0.0.1:2379 --advertise-address=$NODE --service-cluster-ip-range=10.96.0.0/24 \
    --tls-cert-file=cert.pem --tls-private-key-file=key.pem --token-auth-file=tokens.csv --kubelet-preferred-address-types=InternalIP \
    --service-account-key-file=cert.pem --service-account-signing-key-file=key.pem --service-account-issuer=https://$NODE:6443
  await "the API server" kubectl get --raw=/readyz
  start kube-controller-manager --kubeconfig=kubeconfig --leader-elect=false --secure-port=0 --root-ca-file=cert.pem \
    --flex-volume-plugin-dir=/var/lib/kubelet/volume-plugins
  start kube-scheduler --kubeconfig=kubeconfig --leader-elect=false --secure-port=0
  start kubelet --kubeconfig=kubeconfig --config=kubelet.yaml --node-ip=$NODE
  start kube-proxy --kubeconfig=kubeconfig --proxy-mode=nftables --cluster-cidr=10.244.0.0/24 --conntrack-max-per-core=0
  start coredns -conf Corefile
  while :; do sleep 3600 & wait $! || :; done # and reap orphans
}

volumes() {
  cat <<E
---
{apiVersion: storage.k8s.io/v1, kind: StorageClass, provisioner: kubernetes.io/no-provisioner, metadata: {name: standard,
  annotations: {storageclass.kubernetes.io/is-default-class: 'true'}}}
E
  for i in $(seq 24); do
    mkdir -m 755 "$DIR/volumes/$i"
    cat <<E
---
{apiVersion: v1, kind: PersistentVolume, metadata: {name: volume-$i}, spec: {storageClassName: standard,
  capacity: {storage: 100Gi}, accessModes: [ReadWriteOnce, ReadWriteMany], local: {path: $DIR/volumes/$i},
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}}}
E
  done
}

up() {
  hash kubelet kube-apiserver kubectl helm etcd coredns containerd runc nft
  local self path type options group; self=$(realpath "$0"); SECONDS=0
  mkdir "$DIR"; cd "$DIR"; mkdir cni lib log volumes pause
  configure
  hierarchies | while read -r path type options; do
    group=$(own_cgroup "$path" "$type" "$options")/$NAME
    mkdir "$group"; echo "$group" >>cgroups
    if [[ $type = cgroup && $options = *cpuset* ]]; then for f in cpus mems; do cat "$group/../cpuset.$f" >"$group/cpuset.$f"; done; fi
  done
  (
    while read -r group; do echo $BASHPID >"$group/cgroup.procs"; done <cgroups
    exec setsid unshare --net --mount --pid --cgroup --uts --ipc --fork --kill-child --mount-proc bash "$self" inside
  ) </dev/null >log/init.log 2>&1 &
  echo $! >pid
  await "the API server" run kubectl get --raw=/readyz
  echo '#include <unistd.h>
    #include <signal.h>
    int main(void) { signal(SIGTERM, _exit); for (;;) pause(); }' | cc -static -x c -o pause/pause -
  import localhost/pause:1 pause '{"User":"65535:65535","Entrypoint":["/pause"]}'
  volumes | run kubectl create -f - >/dev/null
  await "the node" run kubectl wait --for=condition=Ready node/node --timeout=1s
  await "the controllers" run kubectl get serviceaccount default
  await "DNS" run getent hosts kubernetes.default.svc.cluster.local
  echo "the cluster is up after $SECONDS s"
}

down() {
  local init; init=$(pgrep -P "$(cat "$DIR/pid")") && kill -KILL "$init" # which ends all processes and mounts inside
  while read -r group; do
    await "the end of $group" sh -c '[ ! -d "$1" ] || find "$1" -depth -type d -delete' - "$group"
  done <"$DIR/cgroups"
  rm -rf "$DIR"
}

case ${1:-} in
  up | down | image | run | inside) "$@" ;;
  *) sed -n '2,11s/^# \?//p' "$0" >&2; exit 2 ;;
esac
