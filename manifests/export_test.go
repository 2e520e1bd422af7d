package manifests

// The tests of package manifests_test use these. They import e2e/support/install, which imports this package.
var (
	APIServer     = apiServer
	ManagerClient = managerClient
	RequireDenial = requireDenial
	Decoded       = decoded
)
