// Package drtest provides the world in which the operations of dr and the volume agent are tested: two sites, each with
// a fake Kubernetes client and a Ceph cluster, whose images a test can write and read. Only tests import it.
//
// WithModel gives a test a model of Ceph in virtual time. WithEachCeph does too, but `make e2e-volumes` runs such a
// test against two real Ceph clusters, which keeps the model true to Ceph.
//
// A Command runs an Action, such as ToWest, as an admin would, and can be killed after any of its writes:
//
//	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
//		want := w.WithProtected("a").East.Write("a", "second")
//		w.Command("a").Must(drtest.ToWest)
//		drtest.RequireData(t, want, w.West.Read("a"), "west")
//	})
//
// The tests themselves are beside the packages that they test, and so is each function that only one package needs.
package drtest
