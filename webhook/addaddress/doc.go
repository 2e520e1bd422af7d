// Package addaddress implements the init container that adds the global IP of an MDS or mgr to its pod, so that the
// daemon can bind that address. It only configures the pod's network: package advertise decides which pods get the
// container, and with which address.
package addaddress
