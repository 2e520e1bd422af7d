package webhook

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	admissionv1 "k8s.io/api/admission/v1"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func TestInternalErrorsOnlyRefuseNewDaemons(t *testing.T) {
	undecodable := func(req admission.Request) admission.Request {
		req.Object = runtime.RawExtension{Raw: []byte(`{"metadata":{"labels":"none"},"spec":7,"data":"none"}`)}
		req.OldObject = req.Object
		return req
	}
	faults := map[string]struct {
		breakCluster func(*fakeCluster)
		spoilRequest func(admission.Request) admission.Request
		said         string
	}{
		"a cache that is not ready": {
			breakCluster: func(w *fakeCluster) { w.unreadable = errCacheNotReady }, said: errCacheNotReady.Error(),
		},
		"a namespace that cannot be read": {
			breakCluster: func(w *fakeCluster) { w.namespaceUnreadable = errCacheNotReady },
			said:         errCacheNotReady.Error(),
		},
		"a panic": {
			breakCluster: func(w *fakeCluster) { w.panicking = "index out of range" }, said: "panic",
		},
		"an object that cannot be decoded": {spoilRequest: undecodable, said: "decode the"},
	}
	canary := mon("a", "")
	canary.Name += "-canary"
	for fault, f := range faults {
		for request, tc := range map[string]struct {
			path    string
			req     admission.Request
			refused bool
		}{
			"a new OSD":           {DeploymentPath, creation(t, osd("3")), true},
			"a new mon":           {DeploymentPath, creation(t, mon("a", "10.96.0.1")), true},
			"an update of an OSD": {DeploymentPath, update(t, osd("3"), osdAt("3", "242.1.255.9")), false},
			"mon endpoints":       {MonEndpointsPath, creation(t, monEndpointsOf("a=10.96.0.1:6789")), false},
			"the Secret":          {CephConfigPath, creation(t, cephConfig("a", "[v2:10.96.0.1:3300]")), false},
			"an EndpointSlice": {
				ActiveMonsPath, creation(t, activeMons(rook.ActiveMonsIPv4Name, "10.96.0.1")), false,
			},
			"the CSI ConfigMap": {
				CSIConfigPath, creation(t, csiConfig(`[{"clusterID":"rook-ceph","monitors":["10.96.0.1:3300"]}]`)),
				false,
			},
			"a CephConnection": {
				CephConnectionPath, creation(t, cephConnection(rookNamespace, "10.96.0.1:3300")), false,
			},
			"a mon Service": {MonServicePath, creation(t, monService("a", "242.1.255.1")), false},
		} {
			t.Run(fault+" on "+request, func(t *testing.T) {
				w := newFakeCluster()
				s := newStage(t, w, Options{Hold: shortHold, MaxHeld: 1})
				req := tc.req
				if f.spoilRequest != nil {
					req = f.spoilRequest(req)
				} else {
					f.breakCluster(w)
				}
				response := s.handle(t.Context(), tc.path, req)
				require.Equal(t, reason.InternalFault, reasonOf(response))
				require.Equal(t, tc.refused, !response.Allowed)
				if tc.req.Operation == admissionv1.Update && f.spoilRequest == nil {
					require.Equal(t, osdAt("3", "242.1.255.9").Spec,
						patchedObject[appsv1.Deployment](t, req, response).Spec, "the OSD does not restart")
				} else {
					require.Empty(t, response.Patch)
				}
				if tc.refused {
					require.Contains(t, response.Result.Message,
						"Deployment rook-ceph/"+req.Name+" caused an internal error in rook-clusterset (")
					require.Contains(t, response.Result.Message, f.said)
					require.Contains(t, response.Result.Message, "Rook will retry")
				} else {
					require.Len(t, response.Warnings, 1)
					require.Contains(t, response.Warnings[0], "caused an internal error in rook-clusterset")
					require.Contains(t, response.Warnings[0], f.said)
				}
			})
		}
	}

	t.Run("a new OSD while the API server does not answer", func(t *testing.T) {
		w := newFakeCluster()
		w.exports["rook-ceph-osd-3"] = ready("242.1.255.9")
		w.latestUnreadable = fmt.Errorf("read Service rook-ceph/rook-ceph-osd-3: %w", context.DeadlineExceeded)
		s := newStage(t, w, Options{Hold: shortHold, MaxHeld: 1})
		response := s.handle(t.Context(), DeploymentPath, creation(t, osd("3")))
		require.False(t, response.Allowed)
		require.Equal(t, reason.APIServerSilent, reasonOf(response),
			"the cause is the API server, and not rook-clusterset")
		require.Contains(t, response.Result.Message,
			"Deployment rook-ceph/rook-ceph-osd-3 can't be processed while the API server isn't responding (read "+
				"Service")
		require.Contains(t, response.Result.Message, "Rook will retry")
	})
	t.Run("a creation while the API server is slow", func(t *testing.T) {
		first := monEndpointsOf("a=10.96.0.1:6789")
		first.Data[rook.EndpointsMaxMonIDKey] = "-1"
		for left, wanted := range map[time.Duration]time.Duration{
			29 * time.Second: 10 * time.Second, 6 * time.Second: 6 * time.Second, time.Second: time.Second,
		} {
			synctest.Test(t, func(t *testing.T) {
				w := newFakeCluster()
				w.mons["a"] = newMon(ready("242.1.255.1"), "10.96.0.1")
				w.exports["rook-ceph-osd-3"] = ready("242.1.255.9")
				s := newStage(t, w, Options{Hold: shortHold, MaxHeld: 1})
				ctx, cancel := context.WithTimeout(t.Context(), left)
				defer cancel()
				s.handle(ctx, MonEndpointsPath, creation(t, first))
				s.handle(ctx, DeploymentPath, creation(t, osd("3")))
				require.Equal(t, []time.Duration{wanted, wanted, wanted}, w.patient,
					"the mon is read and stored, and the OSD is read")
			})
		}
	})
	t.Run("an update while the API server does not answer", func(t *testing.T) {
		w := newFakeCluster()
		w.unreadable = context.DeadlineExceeded
		s := newStage(t, w, Options{Hold: shortHold, MaxHeld: 1})
		response := s.handle(t.Context(), DeploymentPath, update(t, osd("3"), osdAt("3", "242.1.255.9")))
		require.True(t, response.Allowed)
		require.Equal(t, reason.InternalFault, reasonOf(response),
			"the alert RookClustersetInternalError uses this reason")
	})
	t.Run("a canary that cannot be decoded", func(t *testing.T) {
		s := newStage(t, newFakeCluster(), Options{})
		response := s.handle(t.Context(), DeploymentPath, undecodable(creation(t, canary)))
		require.True(t, response.Allowed)
		require.NotEmpty(t, response.Warnings)
	})
}

func TestExportFailureIsReportedAfterTheHold(t *testing.T) {
	w := newFakeCluster()
	w.unwritable = errors.New(`serviceexports is forbidden`)
	s := newStage(t, w, Options{Hold: shortHold, MaxHeld: 1})
	response := s.handle(t.Context(), DeploymentPath, creation(t, osd("3")))
	require.False(t, response.Allowed)
	require.Equal(t, reason.InternalFault, reasonOf(response))
	require.Equal(t, `osd "3" could not be exported: serviceexports is forbidden; Rook will retry`,
		response.Result.Message)
}

func TestSecretsAreNotLogged(t *testing.T) {
	const secret = "do-not-log"
	for name, tc := range map[string]struct {
		world *fakeCluster
		req   admission.Request
	}{
		"after a correction": {
			world: newFakeCluster(), req: creation(t, cephConfig("a", "[v2:10.96.0.1:3300]"+secret)),
		},
		"after a panic whose message contains it": {world: newFakeCluster(), req: creation(t, cephConfig("a", secret))},
		"after a decoding error": {world: newFakeCluster(), req: func() admission.Request {
			req := creation(t, cephConfig("", ""))
			req.Object.Raw = []byte(`{"data":{"mon_host":"` + secret + `"}}`)
			return req
		}()},
	} {
		t.Run(name, func(t *testing.T) {
			tc.world.mons["a"] = createdMon("242.1.255.1", "10.96.0.1")
			s := newStage(t, tc.world, Options{})
			if name == "after a panic whose message contains it" {
				tc.world.panicking = secret
			}
			response := s.handle(t.Context(), CephConfigPath, tc.req)
			require.True(t, response.Allowed)
			require.NotEmpty(t, s.log.String())
			require.NotContains(t, s.log.String(), secret)
			for _, warning := range response.Warnings {
				require.NotContains(t, warning, secret)
			}
		})
	}
}
