package pvc

import (
	"cmp"
	"encoding/json"
	"os"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
)

// ParameterPrefix is the prefix of the StorageClass parameters that are meant for the CSI sidecars of Kubernetes rather
// than for the driver.
const ParameterPrefix = "csi.storage.k8s.io/"

// PoolsOf returns the pools in which a StorageClass creates RBD images, including its topologyConstrainedPools. It
// returns nil if the provisioner isn't ceph-csi's RBD driver.
func PoolsOf(class storagev1.StorageClass) []string {
	if !strings.HasSuffix(class.Provisioner, RBDDriver) {
		return nil
	}
	var constrained []struct {
		PoolName string `json:"poolName"`
	}
	// A malformed list is ignored here, because the driver reports it.
	_ = json.Unmarshal([]byte(class.Parameters["topologyConstrainedPools"]), &constrained)
	pools := []string{class.Parameters["pool"]}
	for _, pool := range constrained {
		pools = append(pools, pool.PoolName)
	}
	return pools
}

// secretOf returns the Secret that a StorageClass names for a purpose such as node-stage, or nil if it doesn't name
// one. Placeholders such as ${pvc.name} are filled in from source, in the same way as the CSI provisioner does it.
func secretOf(class storagev1.StorageClass, purpose string, source *Volume) *corev1.SecretReference {
	prefix := ParameterPrefix + purpose + "-secret-"
	if class.Parameters[prefix+"name"] == "" {
		prefix = ParameterPrefix + "secret-"
	}
	if class.Parameters[prefix+"name"] == "" {
		return nil
	}
	values := map[string]string{
		"pv.name": source.PV.Name, "pvc.name": source.Claim.Name, "pvc.namespace": source.Claim.Namespace,
	}
	for key, value := range source.Claim.Annotations {
		values["pvc.annotations['"+key+"']"] = value
	}
	expand := func(field string) string {
		return os.Expand(class.Parameters[prefix+field], func(key string) string { return values[key] })
	}
	return &corev1.SecretReference{Name: expand("name"), Namespace: expand("namespace")}
}

// AnyClass makes ClassFor accept any StorageClass for the pool. It is for callers that only have to find the copy, and
// don't create a PersistentVolume.
const AnyClass = "*"

// ClassFor returns the StorageClass in this cluster that supplies the driver and the Secrets for a copy of source in
// the pool. A class is suitable if it uses that pool and names a node-stage Secret.
//
// chosen is the name that the user has asked for, AnyClass, or empty. If it is empty, ClassFor prefers the class with
// the same name as the source's, and otherwise takes the only suitable one. It returns a refusal if no class is
// suitable, or if the user has to choose.
func (i *Inventory) ClassFor(source *Volume, pool, chosen string) (storagev1.StorageClass, error) {
	wanted := cmp.Or(chosen, source.PV.Spec.StorageClassName)
	var fitting []storagev1.StorageClass
	var names []string
	for _, class := range i.Classes {
		if !slices.Contains(PoolsOf(class), pool) || secretOf(class, "node-stage", source) == nil {
			continue
		}
		if chosen == AnyClass || class.Name == wanted {
			return class, nil
		}
		fitting = append(fitting, class)
		names = append(names, class.Name)
	}
	switch {
	case len(fitting) == 0:
		return storagev1.StorageClass{}, obstacle.Refuse("%s has no StorageClass for pool %s: create one, because the "+
			"copy takes its CSI driver and Secrets from it", i.Name, pool)
	case len(fitting) > 1 || chosen != "":
		return storagev1.StorageClass{}, obstacle.Refuse("the StorageClasses for pool %s in %s are %s. Choose one "+
			"with volume protect --storage-class, or create one named %s",
			pool, i.Name, strings.Join(names, ", "), wanted)
	}
	return fitting[0], nil
}

// classNamed returns the StorageClass with this name, or nil if there is none.
func (i *Inventory) classNamed(name string) *storagev1.StorageClass {
	for n := range i.Classes {
		if i.Classes[n].Name == name {
			return &i.Classes[n]
		}
	}
	return nil
}
