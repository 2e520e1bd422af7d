// Package observe reads volumes from Kubernetes and Ceph, and never changes anything. The rules that judge what it has
// read are in packages volume and status.
//
// Find lists the selected volumes of two clusters, and Volumes reads all that decides whether they are protected into
// an Observation. A Watcher does both for the volume agent, which only knows the other cluster from its pools and from
// the records of the agent there. The remaining functions read one fact again, or refuse a volume because of one, for a
// command that is about to change the volume.
//
// A function whose comment says that it reads something once keeps the answer for as long as the volume.Inventory is
// used, which is one command or one round of the agent.
package observe
