// Package disasters only has a test. From each seed, it makes up the life of one namespace on the model of Ceph: PVCs
// come and go, transfers stall, clocks are wrong, sites are lost, and an admin runs the volume commands, some of which
// are killed. The application writes the same increasing instant to all of its volumes, so their bytes tell which data
// a command has handed out.
//
//   - world_test.go has the sites, their agents and the application.
//   - events_test.go has what happens to them, and commands_test.go what the admin does.
//   - admin_test.go runs a command to its end, through kills and doubts.
//   - oracle_test.go has the properties. It only goes by the bytes and by what a user sees.
//
// `make simulate-disasters` runs many seeds.
package disasters
