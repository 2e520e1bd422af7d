package webhook

import (
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"
)

func TestWhichRejectionsAreStored(t *testing.T) {
	newList := update(t, monEndpointsOf("a=242.1.255.1:6789,b=10.96.0.2:6789"), monEndpointsOf("a=242.1.255.1:6789"))
	newDeployment := creation(t, mon("b", "10.96.0.2"))
	for name, c := range map[string]struct {
		path     string
		request  admission.Request
		isStored bool
	}{
		"Rook's list of mons":        {MonEndpointsPath, newList, true},
		"Rook's Deployment":          {DeploymentPath, newDeployment, true},
		"a dry run of the list":      {MonEndpointsPath, dryRun(newList), false},
		"a dry run of a Deployment":  {DeploymentPath, dryRun(newDeployment), false},
		"the Deployment of an admin": {DeploymentPath, byHand(newDeployment), false},
	} {
		t.Run(name, func(t *testing.T) {
			w := newFakeCluster()
			w.endpoints = monEndpointsOf("a=242.1.255.1:6789")
			w.mons["a"], w.mons["b"] = createdMon("242.1.255.1", "10.96.0.1"), newMon(waiting(), "10.96.0.2")
			w.exports["rook-ceph-mon-b"] = waiting()
			response := newStage(t, w, Options{Hold: shortHold, MaxHeld: 1}).handle(t.Context(), c.path, c.request)

			require.False(t, response.Allowed)
			if !c.isStored {
				require.Empty(t, w.rejections)
				return
			}
			require.Len(t, w.rejections, 1)
			require.Regexp(t, `^rook-ceph-mon-b: .*awaiting aggregation`, w.rejections[0])
		})
	}
}
