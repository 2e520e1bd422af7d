#!/usr/bin/env bash
# kube-apiserver 1.34.3 (conda-forge).
#
# Expected: after an update of the subresource scale, managedFields names the client as the manager of spec.replicas. So an operator can
#           see who has stopped a Deployment, as Rook's admins do with a mon.
# Actual:   that holds for every number except 0. A Scale omits `replicas: 0`, so the update counts as the removal of the field, and no
#           manager is recorded. Server-side apply of the same Scale records it.
# Output:   update to 2: tester
#           update to 0: none
#           apply of 0: tester
set -euo pipefail
tmp=$(mktemp -d)
pids=()
trap 'kill -9 "${pids[@]}" 2>/dev/null; wait 2>/dev/null; rm -rf "$tmp"' EXIT
cd "$tmp"

micromamba create -qy -p env/ --override-channels -c conda-forge kubernetes-server==1.34.3 etcd==3.4.16 >/dev/null
openssl genrsa -out account.key 2048 2>/dev/null
echo 'token,admin,1,system:masters' >tokens.csv
env/bin/etcd --data-dir data --listen-client-urls http://127.0.0.1:42379 --advertise-client-urls http://127.0.0.1:42379 \
	--listen-peer-urls http://127.0.0.1:42380 >etcd.log 2>&1 &
pids+=($!)
env/bin/kube-apiserver --etcd-servers http://127.0.0.1:42379 --bind-address 127.0.0.1 --advertise-address 192.0.2.1 --secure-port 46443 \
	--cert-dir certs --token-auth-file tokens.csv --service-account-issuer https://issuer.example --service-account-key-file account.key \
	--service-account-signing-key-file account.key --service-cluster-ip-range 10.96.0.0/24 >apiserver.log 2>&1 &
pids+=($!)

# call METHOD PATH [CONTENT-TYPE BODY]
call() {
	curl -fsk -X "$1" "https://127.0.0.1:46443$2" -H 'Authorization: Bearer token' -H "Content-Type: application/${3:-json}" -d "${4:-}"
}
for _ in $(seq 300); do call GET /api/v1/namespaces/default >/dev/null && break || sleep 1; done

deployments=/apis/apps/v1/namespaces/default/deployments
# manager NAME METHOD CONTENT-TYPE REPLICAS [QUERY] creates a Deployment, scales it, and prints the manager of the subresource scale.
manager() {
	call POST "$deployments?fieldManager=creator" json '{"metadata": {"name": "'"$1"'"}, "spec": {"replicas": 1,
		"selector": {"matchLabels": {"app": "a"}},
		"template": {"metadata": {"labels": {"app": "a"}}, "spec": {"containers": [{"name": "a", "image": "a"}]}}}}' >/dev/null
	call "$2" "$deployments/$1/scale?fieldManager=tester${5:-}" "$3" \
		'{"apiVersion": "autoscaling/v1", "kind": "Scale", "metadata": {"name": "'"$1"'"}, "spec": {"replicas": '"$4"'}}' >/dev/null
	call GET "$deployments/$1" | python3 -c 'import json, sys
print(next((f["manager"] for f in json.load(sys.stdin)["metadata"]["managedFields"] if f.get("subresource") == "scale"), "none"))'
}
seen="update to 2: $(manager two PUT json 2)
update to 0: $(manager zero PUT json 0)
apply of 0: $(manager applied PATCH apply-patch+yaml 0 '&force=true')"
echo "$seen"
[ "$seen" = $'update to 2: tester\nupdate to 0: none\napply of 0: tester' ] || { echo "The behaviour changed." >&2 && exit 1; }
