package health_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
)

func TestADaemonIsOnlyOKWhileItsAddressIsServed(t *testing.T) {
	const name, cause = "rook-ceph-mon-a", "Service rook-ceph/submariner-abc is missing"
	for title, c := range map[string]struct {
		edit func(*health.Input)
		want reason.Code
	}{
		"nothing else is known": {func(*health.Input) {}, reason.InternalServiceBroken},
		"a fallback Service serves it": {func(in *health.Input) {
			in.Daemons[0].Fallback = &corev1.Service{
				Annotations: map[string]string{v1alpha1.CauseAnnotation: "address_not_served"},
			}
		}, reason.InternalServiceBroken},
		"the mon doesn't answer": {func(in *health.Input) {
			in.Reported.UnreachableMons = &v1alpha1.UnreachableMons{Mons: []string{"a"}}
		}, reason.InternalServiceBroken},
		"a rollback depends on the stored state": {func(in *health.Input) {
			in.Reported.Unhealthy = map[string]reason.Code{"mon-a": reason.DaemonUnreachable}
		}, reason.DaemonUnreachable},
	} {
		t.Run(title, func(t *testing.T) {
			mon := inventory.Daemon{Observed: fixture.CreatedMon("242.0.0.1", "10.96.0.1")}
			mon.Daemon, mon.Listed = fixture.MonA, mon.Address
			in := health.Input{
				Enabled: true, Cluster: &inventory.Cluster{}, Daemons: []inventory.Daemon{mon},
				Unserved: map[string]reason.Reason{name: {Code: reason.InternalServiceBroken, Detail: cause}},
			}
			c.edit(&in)
			found := health.Diagnose(in).Daemons[0]
			require.Equal(t, c.want, found.Code)
			require.Equal(t, reason.Unhealthy, found.Class)
			require.Contains(t, found.Message, cause)
			require.Contains(t, found.Remedy.Words, "annotate service "+name)
		})
	}
}

func TestTheLeadersVerdictStandsInForObjectsThatTheUserMayNotRead(t *testing.T) {
	for stored, want := range map[reason.Code]reason.Code{
		reason.AllocationLost:         reason.AllocationLost,
		reason.InternalServiceDeleted: reason.InternalServiceDeleted,
		// The user can see this one, so the stored state is outdated.
		reason.EndpointWrong: reason.OK,
	} {
		mon := inventory.Daemon{Observed: fixture.CreatedMon("242.0.0.1", "10.96.0.1")}
		mon.Daemon, mon.Listed = fixture.MonA, mon.Address
		var in health.Input
		in.Enabled, in.Cluster, in.Daemons = true, &inventory.Cluster{}, []inventory.Daemon{mon}
		in.Reported.Unhealthy = map[string]reason.Code{"mon-a": stored}
		in.Unserved = in.ReportedUnserved()
		require.Equal(t, want, health.Diagnose(in).Daemons[0].Code)
	}
}

func TestRefusalIsReportedForARunningMon(t *testing.T) {
	for _, code := range append(reason.With(reason.Unconfirmed), reason.With(reason.Ownership)...) {
		mon := inventory.Daemon{Observed: fixture.CreatedMon("242.0.0.1", "10.96.0.1")}
		mon.Daemon, mon.Listed, mon.Export.Refused = fixture.MonA, mon.Address, code
		in := health.Input{Enabled: true, Cluster: &inventory.Cluster{}, Daemons: []inventory.Daemon{mon}}
		diagnosis := health.Diagnose(in)
		require.Equal(t, code, diagnosis.Daemons[0].Code)
		require.Contains(t, []reason.Class{reason.Unhealthy, reason.Unknown}, diagnosis.Class, code)
		require.Equal(t, code.Is(reason.Ownership), diagnosis.Token.Code == code, code)

		if code.Is(reason.Unconfirmed) {
			in.Unserved = map[string]reason.Reason{mon.Daemon.Name(): {Code: reason.AllocationLost}}
			require.Equal(t, reason.AllocationLost, health.Diagnose(in).Daemons[0].Code, "the cause comes first")
		}
	}
}
