// Package addaddress is the command of the init container that gives the pod of a Ceph daemon its global IP.
package addaddress
