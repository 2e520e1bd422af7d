#!/usr/bin/env bash
# kube-apiserver 1.34.3 (conda-forge). The source of 1.37.2 has the same code.
#
# Expected: a ValidatingAdmissionPolicy whose parameter is a ConfigMap works the same after it has been uninstalled and installed again.
# Actual:   when the last policy with that paramKind is deleted, the API server stops its shared informer for ConfigMaps, and never starts
#           it again. The second installation doesn't find its new ConfigMap, and so refuses a valid request until the server restarts.
# Output:   first installation: accepted
#           second installation: no params found
set -euo pipefail
tmp=$(mktemp -d)
pids=()
trap 'kill -9 "${pids[@]}" 2>/dev/null; wait 2>/dev/null; rm -rf "$tmp"' EXIT
cd "$tmp"

micromamba create -qy -p env/ --override-channels -c conda-forge kubernetes-server==1.34.3 etcd==3.4.16 >/dev/null
openssl genrsa -out account.key 2048 2>/dev/null
echo 'token,admin,1,system:masters' >tokens.csv
env/bin/etcd --data-dir data --listen-client-urls http://127.0.0.1:42479 --advertise-client-urls http://127.0.0.1:42479 \
	--listen-peer-urls http://127.0.0.1:42480 >etcd.log 2>&1 &
pids+=($!)
env/bin/kube-apiserver --etcd-servers http://127.0.0.1:42479 --bind-address 127.0.0.1 --advertise-address 192.0.2.1 --secure-port 46543 \
	--cert-dir certs --token-auth-file tokens.csv --service-account-issuer https://issuer.example --service-account-key-file account.key \
	--service-account-signing-key-file account.key --service-cluster-ip-range 10.96.0.0/24 --feature-gates WatchList=false \
	>apiserver.log 2>&1 &
pids+=($!)

# call METHOD PATH [BODY]
call() { curl -sk -X "$1" "https://127.0.0.1:46543$2" -H 'Authorization: Bearer token' -H 'Content-Type: application/json' -d "${3:-}"; }
for _ in $(seq 300); do call GET /api/v1/namespaces/default | grep -q Active && break || sleep 1; done

policies=/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies
bindings=/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings
configmaps=/api/v1/namespaces/default/configmaps
# try NAME installs a policy that allows everything, with a ConfigMap of that name. It tries a write, and removes all three objects again.
# The API server reloads its policies every second.
try() {
	{
		call POST $configmaps '{"metadata": {"name": "'"$1"'"}}'
		call POST $policies '{"metadata": {"name": "p"}, "spec": {"paramKind": {"apiVersion": "v1", "kind": "ConfigMap"},
			"matchConstraints": {"resourceRules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"],
			"resources": ["serviceaccounts"]}]}, "validations": [{"expression": "true"}]}}'
		call POST $bindings '{"metadata": {"name": "p"}, "spec": {"policyName": "p", "validationActions": ["Deny"],
			"paramRef": {"name": "'"$1"'", "namespace": "default", "parameterNotFoundAction": "Deny"}}}'
	} >/dev/null
	sleep 10
	call POST '/api/v1/namespaces/default/serviceaccounts?dryRun=All' '{"metadata": {"name": "accepted"}}' >answer
	grep -o -m 1 'no params found' answer || { grep -q '"kind": "ServiceAccount"' answer && echo accepted; }
	{ call DELETE $bindings/p && call DELETE $policies/p && call DELETE "$configmaps/$1"; } >/dev/null
	sleep 5
}
seen="first installation: $(try first)
second installation: $(try second)"
echo "$seen"
[ "$seen" = $'first installation: accepted\nsecond installation: no params found' ] || { echo "The behaviour changed." >&2 && exit 1; }
