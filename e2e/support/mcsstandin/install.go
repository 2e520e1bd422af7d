package mcsstandin

import (
	_ "embed"
	"fmt"
	"slices"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	mcscrd "sigs.k8s.io/mcs-api/config/crd"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
)

// MCSVersions selects the versions of the CRDs in multicluster.x-k8s.io.
type MCSVersions int

const (
	// V1Beta1 serves v1alpha1 and v1beta1, like the CRDs of mcs-api v0.5.
	V1Beta1 MCSVersions = iota
	// V1Alpha1Only only serves v1alpha1, and allows conditions without a reason, like the CRDs of Submariner 0.19.
	V1Alpha1Only
	// V1Alpha1 only serves v1alpha1 too, but requires a reason, like the CRDs of Submariner 0.24.
	V1Alpha1
)

//go:embed kinds.yaml
var submarinerKinds []byte

// Install installs all CRDs and waits until the API server serves them.
func Install(cfg *rest.Config, versions MCSVersions) error {
	if err := InstallMCS(cfg, versions); err != nil {
		return err
	}
	return InstallSubmariner(cfg)
}

// InstallSubmariner installs the CRDs of Submariner and ClusterProperty.
func InstallSubmariner(cfg *rest.Config) error {
	var kinds struct {
		Items []*apiextensionsv1.CustomResourceDefinition `json:"items"`
	}
	if err := yaml.UnmarshalStrict(submarinerKinds, &kinds); err != nil {
		return fmt.Errorf("decode the CRDs of Submariner: %w", err)
	}
	return install(cfg, kinds.Items)
}

func install(cfg *rest.Config, crds []*apiextensionsv1.CustomResourceDefinition) error {
	if _, err := envtest.InstallCRDs(cfg,
		envtest.CRDInstallOptions{CRDs: crds, MaxTime: process.HangTimeout}); err != nil {
		return fmt.Errorf("install the CRDs of the MCS API: %w", err)
	}
	return nil
}

// InstallMCS installs the CRDs of ServiceExport and ServiceImport.
func InstallMCS(cfg *rest.Config, versions MCSVersions) error {
	var crds []*apiextensionsv1.CustomResourceDefinition
	for _, data := range [][]byte{mcscrd.ServiceExportCRD, mcscrd.ServiceImportCRD} {
		crd := &apiextensionsv1.CustomResourceDefinition{}
		if err := yaml.Unmarshal(data, crd); err != nil {
			return fmt.Errorf("decode the CRDs of the MCS API: %w", err)
		}
		if versions != V1Beta1 {
			keepV1Alpha1(crd)
		}
		if versions == V1Alpha1Only {
			allowNoReason(crd)
		}
		crds = append(crds, crd)
	}
	return install(cfg, crds)
}

// keepV1Alpha1 removes other versions.
func keepV1Alpha1(crd *apiextensionsv1.CustomResourceDefinition) {
	crd.Spec.Versions = slices.DeleteFunc(crd.Spec.Versions,
		func(v apiextensionsv1.CustomResourceDefinitionVersion) bool {
			return v.Name != "v1alpha1"
		})
	crd.Spec.Versions[0].Storage = true
}

// allowNoReason makes the reason of a condition optional, as before mcs-api v0.2.
func allowNoReason(crd *apiextensionsv1.CustomResourceDefinition) {
	condition := crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["status"].Properties["conditions"].Items.Schema
	condition.Required = slices.DeleteFunc(condition.Required, func(name string) bool {
		return name == "reason" || name == "message"
	})
	condition.Properties["reason"] = apiextensionsv1.JSONSchemaProps{Type: "string"}
}
