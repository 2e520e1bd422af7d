package main

// guard is a safety check of the product that can be disabled.
type guard struct {
	// name describes what the guard ensures.
	name string
	// A run with this seed violates an invariant without the guard. rare is set if few other seeds do. often has the faults, separated by
	// commas, that these runs need more often.
	seed  uint64
	rare  bool
	often string
	edits []edit
}

// edit replaces a text that occurs once in a source file. DISABLED in the replacement is the condition that the guard is disabled.
type edit struct{ file, text, replacement string }

// guards are in the order: running daemons, corrections, global IPs.
var guards = []guard{
	{name: "exports are not owned by the CephCluster", seed: 12, edits: []edit{
		{"exporter/execute.go", "newExport(gvk, f.daemon)); err", "ownedIf(DISABLED, newExport(gvk, f.daemon), t.cluster)); err"},
		{"exporter/ensure.go", "newExport(gvk, daemon))\n}", "ownedIf(DISABLED, newExport(gvk, daemon), cluster))\n}" + `

func ownedIf(disabled bool, export *unstructured.Unstructured, cluster rook.Cluster) *unstructured.Unstructured {
	if disabled {
		export.SetOwnerReferences([]metav1.OwnerReference{rook.ControlledBy(cluster)})
	}
	return export
}`},
	}},
	{name: "a Deployment without an owner is still a daemon of Rook", seed: 323, often: "CephCluster restored,export deleted", edits: []edit{
		{"rook/daemon.go", "if owner := metav1.GetControllerOfNoCopy(d); owner != nil", "owner := metav1.GetControllerOfNoCopy(d); if DISABLED && owner == nil { return Daemon{}, reason.ForeignOwner }; if owner != nil"},
	}},
	{name: "the address of a running daemon is in use", seed: 12, often: "two addresses swapped,address replaced,export deleted", edits: []edit{
		{"view/inuse.go", "for _, other := range others {\n", "if DISABLED { others = nil }; for _, other := range others {\n"},
	}},
	{name: "the address of a running daemon in another namespace is in use", seed: 36, often: "two addresses swapped,address replaced,export deleted", edits: []edit{
		{"view/inuse.go", "if kind, _, _ := rook.ParseName(other.Name); kind != rook.Mon", `if DISABLED && other.Namespace != "rook-ceph" { continue }; if kind, _, _ := rook.ParseName(other.Name); kind != rook.Mon`},
	}},
	{name: "the ClusterIP that Rook requests for a deleted Service is removed", seed: 5, edits: []edit{
		{"webhook/mon_service.go", "if err != nil || isClusterIP {", "if err != nil || isClusterIP || DISABLED {"},
	}},
	{name: "the sources are read again before a mon is created", seed: 275, often: "address replaced,mon killed", edits: []edit{
		{"view/resolve.go", "if v.sources == nil ||", "if DISABLED || v.sources == nil ||"},
	}},
	{name: "a stored entry does not wait for a mon without a Service", seed: 237, edits: []edit{
		{"rook/endpoints_table.go", "len(f.Mons[e.ID].ClusterIPs) == 0)", "!DISABLED && len(f.Mons[e.ID].ClusterIPs) == 0)"},
	}},

	{name: "corrections use the stored mon endpoints", seed: 38, edits: []edit{
		{"view/endpoints.go", "live, cancel := context", "if DISABLED { endpoints, err = v.MonEndpoints(ctx, namespace); return endpoints, true, err }; live, cancel := context"},
	}},
	{name: "mon_host is corrected", seed: 209, often: "Service deleted,operator restarted", edits: []edit{
		{"webhook/mon_copies.go", "return stored[s.Namespace].UpdateMonHost", "return !DISABLED && stored[s.Namespace].UpdateMonHost"},
	}},
	{name: "the EndpointSlices of the mons are corrected", seed: 1, edits: []edit{
		{"webhook/mon_copies.go", "return stored[s.Namespace].UpdateEndpointSlice", "return !DISABLED && stored[s.Namespace].UpdateEndpointSlice"},
	}},
	{name: "the CSI config is corrected", seed: 5, often: "mon killed", edits: []edit{
		{"webhook/mon_copies.go", "\t\t\tif changed {", "\t\t\tif changed = changed && !DISABLED; changed {"},
	}},
	{name: "the CephConnection is corrected", seed: 2, edits: []edit{
		{"webhook/mon_copies.go", "return stored[u.GetName()].UpdateCephConnection", "return !DISABLED && stored[u.GetName()].UpdateCephConnection"},
	}},

	{name: "a mon uses an address only after the network routes it", seed: 227, often: "second address,mon killed", edits: []edit{
		{"resolver/internalservice.go", "if !needed ||", "if DISABLED || !needed ||"},
	}},
	{name: "a global IP that differs from the pinned address is reported", seed: 1, often: "address replaced", edits: []edit{
		{"exporter/addresses.go", "wanted.GlobalIP = p.resolution.answer.IP", "if !DISABLED || !wanted.Advertised.IsValid() { wanted.GlobalIP = p.resolution.answer.IP }"},
	}},
}
