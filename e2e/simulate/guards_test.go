package main

// guard is a safety check of the product that can be disabled.
type guard struct {
	// name describes what the guard ensures.
	name string
	// marker names the line "// +guard=MARKER" in the product. If the guard is disabled, the statements in bypass run
	// there.
	marker, bypass string
	// A run with this seed violates an invariant without the guard. often has the
	// faults, separated by commas, that these runs need more often.
	seed  uint64
	often string
	// provider is the value of -provider. The default is mcs.
	provider string
	// moves is the value of -moves.
	moves bool
}

const addressFaults = "two addresses swapped,address replaced,export deleted"

// guards are in the order: running daemons, corrections, global IPs, load balancers, fallback Services, moves.
var guards = []guard{
	{
		name: "exports are not owned by the CephCluster", seed: 16,
		marker: "export-without-owner", bypass: `if owners := o.world.store.all(clusterKind, object.GetNamespace());
			kindOf(object) == exportVersion.GroupKind() && len(owners) > 0 {
			owner := metav1.NewControllerRef(owners[0], clusterKind.WithVersion("v1"))
			object.SetOwnerReferences([]metav1.OwnerReference{*owner})
		}`,
	},
	{
		name: "a Deployment without an owner is still a daemon of Rook", seed: 402,
		often:  "CephCluster restored,export deleted",
		marker: "daemon-without-owner",
		bypass: "if len(d.OwnerReferences) == 0 { return Daemon{}, reason.NotRookDaemon }",
	},
	{
		name: "the address of a running daemon is in use", seed: 13, often: addressFaults,
		marker: "address-in-use", bypass: "others = nil",
	},
	{
		name: "the address of a running daemon in another namespace is in use", seed: 41, often: addressFaults,
		marker: "address-in-other-namespace", bypass: `if other.Namespace != "rook-ceph" { continue }`,
	},
	{
		name: "an export with the address of another mon is withdrawn", seed: 1, often: addressFaults,
		marker: "export-has-no-mon-address", bypass: "return false",
	},
	{
		name: "the ClusterIP that Rook requests for a deleted Service is removed", seed: 5,
		marker: "requested-cluster-ip", bypass: "isClusterIP = true",
	},
	{
		name: "the sources are read again before a mon is created", seed: 275, often: "address replaced,mon killed",
		marker: "resolve-new-mon", bypass: "return d, nil",
	},
	{
		name: "a stored entry does not wait for a mon without a Service", seed: 237,
		marker: "mon-without-service", bypass: "hasService = true",
	},
	{
		name: "corrections use the stored mon endpoints", seed: 38,
		marker: "latest-mon-endpoints",
		bypass: "cached, err := v.MonEndpoints(ctx, namespace); return cached, true, err",
	},
	{
		name: "mon_host is corrected", seed: 209, often: "Service deleted,operator restarted",
		marker: "mon-host", bypass: "return false, nil",
	},
	{
		name: "the EndpointSlices of the mons are corrected", seed: 1, marker: "endpoint-slices",
		bypass: "return false, nil",
	},
	{
		name: "the CSI config is corrected", seed: 5, often: "mon killed", marker: "csi-config",
		bypass: "return false, nil",
	},
	{name: "the CephConnection is corrected", seed: 2, marker: "ceph-connection", bypass: "return false, nil"},
	{
		name: "a mon uses an address only after the network routes it", seed: 227, often: "second address,mon killed",
		marker: "address-is-routed", bypass: "return nil",
	},
	{
		name: "a global IP that differs from the pinned address is reported", seed: 1, often: "address replaced",
		marker: "drift-is-reported",
		bypass: "if wanted.Advertised.IsValid() { p.recordRefusal(wanted, p.in.resolution.refusal); return }",
	},
	{
		name: "a new mon does not get an advertised address", seed: 4, provider: "range",
		often:  "Services and status lost,mon replaced",
		marker: "advertised-address-is-taken", bypass: "return isRequested",
	},
	{
		name: "a namespace does not get the addresses that another one advertises", seed: 82, provider: "range",
		often:  "range changed,Services and status lost,range removed",
		marker: "address-of-other-namespace", bypass: "d.advertised = netip.Addr{}",
	},
	{
		name: "a fallback Service yields to another backend", seed: 2, provider: "fallback", often: addressFaults,
		marker: "fallback-has-no-rival", bypass: "rival = nil",
	},
	{
		name: "a fallback Service only serves a confirmed address", seed: 1, provider: "fallback",
		often:  "address forged",
		marker: "fallback-is-confirmed", bypass: "isAccepted = isAccepted || existing == nil",
	},
	{
		name: "only a MonMove changes the address of a mon", seed: 6, moves: true, often: "mon annotated",
		marker: "move-needs-record", bypass: "if !in.MoveTo.IsValid() { in.MoveTo = in.Export.GlobalIP }",
	},
	{
		name: "a mon does not move to the address of another", seed: 868, moves: true,
		often:  "addresses of mons swapped",
		marker: "move-to-free-address", bypass: "return false",
	},
	{
		name: "only the container confirms a move", seed: 8, moves: true, often: "mon crashed",
		marker: "move-is-confirmed", bypass: "pod.Mover.MovedTo = move.To",
	},
	{
		name: "a lost mon only moves if the others have a quorum", seed: 232, moves: true,
		often:  "address blocked,mon crashed",
		marker: "move-needs-quorum", bypass: "return reason.Reason{}",
	},
	{
		name: "a mon only returns if all others are in quorum", seed: 8, moves: true, often: "mon crashed",
		marker: "return-needs-all-others", bypass: "return reason.Reason{}",
	},
}
