package webhook

import (
	"context"
	"net/netip"

	admissionv1 "k8s.io/api/admission/v1"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// monServices lets Rook recreate a mon's Service after it was deleted. Rook asks for the address in the mon endpoints
// as the Service's ClusterIP. If that is a global IP, the API server would reject the Service and every Rook reconcile
// would fail, so monServices removes the requested ClusterIP.
type monServices struct {
	view   View
	global GlobalRange
}

func (s *monServices) decide(ctx context.Context, req admission.Request) (answer, error) {
	incoming, err := decodeService(req.Object)
	if err != nil {
		return answer{}, err
	}
	kind, id, known := rook.ParseName(incoming.Name)
	requested, _ := netip.ParseAddr(incoming.Spec.ClusterIP)
	if req.Operation != admissionv1.Create || !known || kind != rook.Mon || !requested.IsValid() {
		return answer{code: reason.AlreadyRight}, nil
	}
	isClusterIP, err := s.isClusterIP(ctx, req.Namespace, id, requested.Unmap())
	// +guard=requested-cluster-ip
	if err != nil {
		return answer{code: reason.AlreadyRight}, err
	}
	if isClusterIP {
		return answer{code: reason.AlreadyRight}, nil
	}
	corrected := incoming.DeepCopy()
	corrected.Spec.ClusterIP = ""
	corrected.Spec.ClusterIPs = nil
	patch, err := objectPatch(incoming, corrected)
	return answer{code: reason.ClusterIPDropped, patch: patch}, err
}

// isClusterIP returns whether the requested address may really be a ClusterIP of this cluster. A mon that was deployed
// with its ClusterIP must get the same one back, because that address is in the monmap.
func (s *monServices) isClusterIP(ctx context.Context, namespace, id string, requested netip.Addr) (bool, error) {
	ctx, cancel := readContext(ctx)
	defer cancel()
	if s.global.IsGlobal(ctx, namespace, requested) {
		return false, nil
	}
	mons, err := s.view.Mons(ctx, namespace)
	if err != nil {
		return false, err
	}
	endpoints, _, err := s.view.LatestMonEndpoints(ctx, namespace)
	if err != nil {
		return false, err
	}
	// A mon that was deployed at any address other than its global IP keeps its ClusterIP.
	mon := mons[id]
	at, _ := mon.ActualAddress()
	if mon.Floating {
		return true, nil
	}
	isAtGlobalIP := at.IsValid() && at == mon.Export.GlobalIP
	return monlist.LifecycleOf(mon, endpoints, id) != monlist.Planned && !isAtGlobalIP, nil
}
