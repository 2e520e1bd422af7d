// Package webhook is the mutating admission webhook that puts global IPs into the objects that Rook writes. Its
// handlers read the cluster, wait and respond, while the decisions are pure functions that belong in the packages
// advertise and monlist.
//
// For the Deployment of a Ceph daemon:
//
//   - deployment.go gathers the input for the decision.
//   - wait_for_export.go holds the request for a new mon or OSD until its export is Valid and has a global IP.
//   - advertise/public_addr.go rewrites --public-addr.
//
// For the addresses of the mons in other objects:
//
//   - endpoints.go corrects Rook's mon list, the rook-ceph-mon-endpoints ConfigMap.
//   - mon_copies.go corrects the objects that Rook copies this list into.
//   - mon_service.go lets Rook recreate a mon's Service.
//
// setup.go registers the paths, handler.go and answer.go have what all paths share, and holds.go limits how many
// requests may wait and for how long.
//
// Any client on the network can reach the webhook's port. So the server limits connections and memory (connections.go,
// bodies.go, limits.go), and doesn't treat a request as proof of what is in the cluster.
package webhook
