#!/usr/bin/env bash
# kube-apiserver 1.34.3 and etcd 3.4.16 of conda-forge. Tested on Debian 12. It needs root, micromamba, curl and openssl, and uses its
# own network namespace.
#
# Expected: an API server that is ready serves an ordinary watch, or refuses to start with an etcd that is too old.
# Actual:   it answers a watch without a resource version with "Too large resource version", if the kind has not just changed. The same
#           watch works with the feature gate WatchList=false.
set -euo pipefail
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
cd "$tmp"
micromamba create -qy -p "$tmp/env" --override-channels -c conda-forge kubernetes-server==1.34.3 etcd==3.4.16 >/dev/null
export PATH=$PATH:/usr/sbin
openssl genrsa -out key 2048 2>/dev/null
echo 'example,admin,1,system:masters' >tokens

cat >run.sh <<'END'
ip link set lo up
env/bin/etcd --data-dir "etcd$#" >&2 &
env/bin/kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir certs --advertise-address 192.0.2.1 --token-auth-file tokens \
	--service-account-issuer example --service-account-key-file key --service-account-signing-key-file key "$@" >&2 &
get() { curl -sf --cacert certs/apiserver.crt -H 'Authorization: Bearer example' "https://localhost:6443/$1"; }
until get readyz >&2 && get api/v1/namespaces/default >&2; do sleep 1; done
get 'api/v1/namespaces?watch=true&pretty=false&timeoutSeconds=2' | head -n 1 | grep -oE '^\{"type":"[A-Z]+"|Too large resource version' | uniq
END
# The servers end with the PID namespace.
for gates in "" --feature-gates=WatchList=false; do
	timeout -s KILL 120 unshare --net --pid --kill-child --mount-proc bash run.sh $gates 2>log || tail log >&2
done >actual
# The output seen:
cat >expected <<'END'
{"type":"ERROR"
Too large resource version
{"type":"ADDED"
END
diff -u expected actual || { echo "The behaviour changed." >&2 && exit 1; }
cat actual
