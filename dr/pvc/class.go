package pvc

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
)

// PoolsOf returns the pools in which a StorageClass creates RBD images, including its topologyConstrainedPools. It
// returns nil if the provisioner isn't ceph-csi's RBD driver.
func PoolsOf(class storagev1.StorageClass) []string {
	if !strings.HasSuffix(class.Provisioner, RBDDriver) {
		return nil
	}
	var pools []string
	for _, pool := range poolPairsOf(class) {
		pools = append(pools, pool.Name)
	}
	return pools
}

// DataPoolsOf returns the pools in which a StorageClass puts the data of the images that it creates in a pool.
func DataPoolsOf(class storagev1.StorageClass, pool string) (dataPools []string) {
	for _, pair := range poolPairsOf(class) {
		if pair.Name == pool && pair.DataPool != "" {
			dataPools = append(dataPools, pair.DataPool)
		}
	}
	return dataPools
}

// poolPair is an entry of ceph-csi's parameter topologyConstrainedPools.
type poolPair struct {
	Name     string `json:"poolName"`
	DataPool string `json:"dataPool"`
	Segments []struct {
		Label string `json:"domainLabel"`
		Value string `json:"value"`
	} `json:"domainSegments"`
}

func poolPairsOf(class storagev1.StorageClass) []poolPair {
	var constrained []poolPair
	// A malformed list is ignored here, because the driver reports it.
	_ = json.Unmarshal([]byte(class.Parameters["topologyConstrainedPools"]), &constrained)
	return append([]poolPair{{Name: class.Parameters["pool"], DataPool: class.Parameters["dataPool"]}}, constrained...)
}

// affinityOf returns the node affinity that ceph-csi gives a volume of the StorageClass in a pool, or nil. Its node
// plugin labels each node with topology.DRIVER/LABEL (ceph-csi v3.17, internal/util/topology.go).
func affinityOf(class storagev1.StorageClass, pool string) *corev1.VolumeNodeAffinity {
	var terms []corev1.NodeSelectorTerm
	for _, pair := range poolPairsOf(class) {
		if pair.Name != pool || len(pair.Segments) == 0 {
			continue
		}
		var term corev1.NodeSelectorTerm
		for _, segment := range pair.Segments {
			term.MatchExpressions = append(term.MatchExpressions, corev1.NodeSelectorRequirement{
				Key:      "topology." + strings.ToLower(class.Provisioner) + "/" + segment.Label,
				Operator: corev1.NodeSelectorOpIn, Values: []string{segment.Value},
			})
		}
		terms = append(terms, term)
	}
	if terms == nil {
		return nil
	}
	return &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{NodeSelectorTerms: terms}}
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
		if !slices.Contains(PoolsOf(class), pool) || nodeStageSecret.inClass(class, source) == nil {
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
