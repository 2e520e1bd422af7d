// Package drtest tests the operations in dr together, as an admin and the volume agents use them, and checks the
// bytes of the images afterwards. The tests use a model of Ceph in virtual time, and `make e2e-volumes` also runs them
// against two real Ceph clusters.
package drtest
