// Package inventory describes a CephCluster, its daemons and their exports as plain values, and derives each daemon's
// target and state from them. It only has pure functions, so reading the objects belongs in package view, and acting on
// them belongs in the webhook, the exporter and the migration.
//
// The types build on each other. An Export is a daemon's request for a global IP. Observed adds the daemon's Deployment
// and Service, Daemon adds what only the rest of the namespace shows, and a Snapshot has all daemons of a namespace
// together with their Cluster. Cluster.TargetOf says where a daemon should be, and Daemon.State says how it is doing.
package inventory
