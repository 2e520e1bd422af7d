#!/usr/bin/env bash
# reset.sh PREFIX SERVICE removes the agents, and the namespaces, volumes and images whose names or pools begin with PREFIX, from the contexts
# east and west. The pools, the StorageClasses and their connection stay.
set -euo pipefail
prefix=$1 service=$2

# ours KIND FIELD prints the names of the objects in which the field begins with the prefix.
ours() { k get "$1" -o json | jq -r --arg prefix "$prefix" ".items[] | select($2 // \"\" | startswith(\$prefix)) | .metadata.name"; }
k() { kubectl --context "$site" "$@"; }
force_delete() {
	k delete "$1" --wait=false --ignore-not-found
	k patch "$1" --type=merge -p '{"metadata":{"finalizers":null}}' 2>/dev/null || true
}

remove_objects() {
	local name attachment
	helm --kube-context "$site" -n rook-ceph uninstall rook-clusterset-agent --ignore-not-found --wait
	k -n rook-ceph delete cephclient rook-clusterset-agent --ignore-not-found
	k -n rook-ceph delete service "$service" --ignore-not-found
	ours namespaces .metadata.name | xargs -r kubectl --context "$site" delete namespace --timeout=10m
	for name in $(ours persistentvolumes .spec.storageClassName); do
		# The driver can't detach a copy.
		for attachment in $(prefix=$name ours volumeattachments .spec.source.persistentVolumeName); do
			force_delete "volumeattachment/$attachment"
		done
		force_delete "persistentvolume/$name"
	done
}

# empty_pools fails if an image is left, for example because a clone or a node still uses it.
empty_pools() {
	# shellcheck disable=SC2016
	k -n rook-ceph exec deployment/rook-ceph-tools -- sh -c '
		left=
		for pool in $(ceph osd pool ls | grep "^$0"); do
			# In this order, recovery points come before their parents.
			for image in $(rbd ls $pool | sort -r); do
				rbd mirror image disable --force $pool/$image
				rbd snap purge --no-progress $pool/$image
				rbd rm --no-progress $pool/$image
			done
			for id in $(rbd trash ls --all $pool | cut -d " " -f 1); do
				rbd snap purge --no-progress --pool $pool --image-id $id
				rbd trash rm --no-progress --force $pool/$id
			done
			rados -p $pool ls | grep -E "^(rook-clusterset|csi)\." | xargs -r rados -p $pool rm
			left=$left$(rbd ls $pool; rbd trash ls --all $pool)
		done
		test -z "$left"' "$prefix"
}

site=east remove_objects &
site=west remove_objects
wait $!
for _ in {1..20}; do
	left=
	for site in east west; do empty_pools || left=$site; done
	[ -n "$left" ] || exit 0
	sleep 5
done
echo "The pools of the test in $left still have images." >&2
exit 1
