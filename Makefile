MAKEFLAGS += --warn-undefined-variables --no-print-directory
SHELL := bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := help

# The release version. `make generate` copies it to the other files.
VERSION := $(shell cat VERSION)
ARCH ?= $(shell go env GOARCH)
DEFAULT_IMAGE := ghcr.io/rook-clusterset/rook-clusterset:$(VERSION)
IMAGE ?= $(DEFAULT_IMAGE)
FUZZ_TIME ?= 10s

# Programs and tests use the same flags, so that each package is compiled once. e2e/support/assets/common.sh has the same flags. Without DWARF
# data, compiling takes about a tenth less CPU time.
export CGO_ENABLED := 0
GOFLAGS ?=
export GOFLAGS := $(GOFLAGS) -trimpath -gcflags=all=-dwarf=false
export GOWORK := off
# `make lint` runs go vet, which would otherwise analyze all dependencies a second time.
GOFLAGS += -vet=off

# The cache for programs that are built once. e2e/support/assets/common.sh has the same.
ROOK_CLUSTERSET_CACHE ?=
XDG_CACHE_HOME ?=
CACHE := $(or $(ROOK_CLUSTERSET_CACHE),$(or $(XDG_CACHE_HOME),$(HOME)/.cache)/rook-clusterset)

LINT_MODULE := .ci/tools/lint
IMAGE_MODULE := .ci/tools/image
CHART_MODULE := .ci/tools/chart
ACTIONLINT_MODULE := .ci/tools/actionlint
# Older releases of macOS have only shasum.
SHA256 := $(if $(shell command -v sha256sum || true),sha256sum,shasum -a 256)
LINTER := $(CACHE)/golangci-lint-$(shell cat $(LINT_MODULE)/go.mod $(LINT_MODULE)/go.sum | $(SHA256) | cut -c1-12)
# The linter caches its reports with absolute paths. The exclusions would not match those of another checkout.
export GOLANGCI_LINT_CACHE := $(CURDIR)/bin/lint-cache

# The targets that `make help` shows.
MAIN_TARGETS := demo|demo-disaster|playground|build|push|generate|clean|lint|format|test|test-all|e2e|site

# A line that starts with ##@ is the heading of the targets below it. The argument is a regular expression for their names.
list_targets = awk -F ':.*\#\# ' '/^\#\#@ / {heading = "\n" substr($$0, 5) "\n"} \
  /^[a-z0-9-]+:.*\#\# / && $$1 ~ /^($(1))$$/ {printf "%s  %-18s %s\n", heading, $$1, $$2; heading = ""}' $(MAKEFILE_LIST)

.PHONY: help help-all
help:
	@$(call list_targets,$(MAIN_TARGETS))
	@printf '\n%s\n' '`make help-all` also lists the long tests, the benchmarks and the release targets.'

help-all:
	@$(call list_targets,.*)

# With micromamba, the first run need not compile etcd and kube-apiserver. `make test CONDA=` uses the current Kubernetes instead.
CONDA ?= 1
demo demo-disaster playground test: export ROOK_CLUSTERSET_CONDA := $(CONDA)
# The compiler needs less CPU time if it collects garbage less often.
test: export GOGC ?= 400

##@ Try it out

.PHONY: demo
demo: ## Show on a real API server why Ceph daemons need global IPs, and how they get them
	@e2e/demo/run.sh

.PHONY: demo-disaster
demo-disaster: export PATH := $(PATH):/usr/sbin:/sbin
demo-disaster: ## Lose a site and get its data back, with real Ceph (root, Debian). KEEP=1 leaves the clusters running
	@[ "$$(id -u)" = 0 ] || { echo "This demo needs root, because Ceph runs in namespaces of its own." >&2; exit 1; }
	@[ -f /etc/debian_version ] || { echo "This demo needs Debian, from whose packages it installs Ceph." >&2; exit 1; }
	@unshare --net --pid --mount --fork true || { echo "This demo has to create namespaces. In a container, use --privileged." >&2; exit 1; }
	@e2e/support/assets/debian.sh
	@e2e/support/assets/ceph.sh newest >/dev/null & trap wait EXIT; $(MAKE) -s build; e2e/support/assets/program.sh etcd kube-apiserver kubectl >/dev/null; wait $$!
	@go test -c -o bin/e2e/demo-disaster ./e2e/demo/disaster
	@cd e2e/demo/disaster && exec "$(CURDIR)/bin/e2e/demo-disaster" -test.run '^TestDisasterDemo$$' -demo "$(CURDIR)/bin/rook-clusterset" $(if $(KEEP),-keep-demo)

# The directory for the kubeconfig and the programs of the playground.
PLAYGROUND ?= bin/playground

.PHONY: playground
playground: ## Keep the clusters of the demo running until Ctrl-C, and suggest what to try
	@e2e/demo/run.sh -playground "$(PLAYGROUND)"

##@ Build

BUILD := go build -ldflags "-s -w -X main.version=$(VERSION)"

.PHONY: build
build: ## Build bin/rook-clusterset for this machine. It is also the kubectl plugin
	$(BUILD) -o bin/rook-clusterset .

PACK = go -C $(IMAGE_MODULE) run . -binary $(CURDIR)/bin/linux-$(ARCH)/rook-clusterset -license $(CURDIR)/LICENSE \
  -notices $(CURDIR)/bin/linux-$(ARCH)/THIRD_PARTY_NOTICES -arch $(ARCH) -o $(CURDIR)/bin/rook-clusterset-image.tar

.PHONY: image-content
image-content:
	GOOS=linux GOARCH=$(ARCH) $(BUILD) -o bin/linux-$(ARCH)/rook-clusterset .
	@hack/notices linux/$(ARCH) >bin/linux-$(ARCH)/THIRD_PARTY_NOTICES

.PHONY: image
image: image-content ## Build bin/rook-clusterset-image.tar, an OCI archive for Linux on ARCH, without a container engine
	@$(PACK) -reference $(IMAGE)

.PHONY: push
push: ## Build the image, push it to IMAGE, and write manifests that name it to bin/manifests
	@[ "$(origin IMAGE)" = "command line" ] && [ -n "$(IMAGE)" ] || { \
	  echo "Name your registry, as in: make push IMAGE=registry.example/rook-clusterset" >&2; exit 1; }
	@$(MAKE) image-content
	@$(PACK) -reference $(DEFAULT_IMAGE) -push "$(IMAGE)" -manifests $(CURDIR)/manifests -manifests-out $(CURDIR)/bin/manifests

.PHONY: generate
generate: ## Generate the CRD and deep copies from api/, the manifests from the chart, and the reference pages
	go generate .

.PHONY: clean
clean: ## Remove bin and dist
	rm -rf bin dist

##@ Check the code

.PHONY: lint
lint: $(LINTER) lint-dependencies lint-workflows lint-scripts ## Run all linters, including go vet
	$(LINTER) run --allow-serial-runners ./...
	cd $(CHART_MODULE) && $(LINTER) run --allow-serial-runners ./...
	go -C $(IMAGE_MODULE) vet ./...

.PHONY: lint-dependencies
lint-dependencies: ## Check that neither the program nor its tests depend on a heavy library, even indirectly
	@.ci/lint-dependencies

# actionlint would also use shellcheck and pyflakes if they are installed, so that its result would depend on the machine.
.PHONY: lint-workflows
lint-workflows: ## Check the GitHub workflows with actionlint, and that each action is pinned to a commit
	go tool -modfile=$(ACTIONLINT_MODULE)/go.mod actionlint -shellcheck= -pyflakes= .github/workflows/*.yaml
	@if grep -nE '^[ -]*uses:' .github/workflows/*.yaml | grep -vE 'uses: \./|@[0-9a-f]{40} # v[0-9]+\.[0-9]+\.[0-9]+$$'; then \
	  echo "Pin these actions to the commit of a release, and name the release in a comment." >&2; exit 1; fi

.PHONY: lint-scripts
lint-scripts: ## Check the shell scripts with ShellCheck and the Python files with Pyflakes and mypy, and for Python 3.9
	@.ci/lint-scripts

$(LINTER):
	@.ci/install-linter $@

.PHONY: format
format: $(LINTER) ## Format the code
	$(LINTER) fmt ./...

.PHONY: verify
verify: ## Check go.mod and go.sum of all modules, and that the generated files are current
	@for module in . e2e/support/assets/programs e2e/support/assets/apiserver hack/tools $(IMAGE_MODULE) $(CHART_MODULE) $(ACTIONLINT_MODULE); do \
	  go -C $$module mod tidy -diff; done
	@e2e/support/assets/versions.sh
	@sums() { find api docs manifests -type f -exec sha256sum {} + | sort; }; before=$$(sums); go generate .; \
	  diff <(echo "$$before") <(sums) || { echo "These files were outdated, and are generated again now. Commit them." >&2; exit 1; }

.PHONY: vulnerabilities
vulnerabilities: ## Search the dependencies for known vulnerabilities (VULNERABILITY_DATABASE=URL selects another database)
	@.ci/vulnerabilities

##@ Test without Ceph

# .ci/run sets NO_REPEATS=1, because it also runs test-packages and test-scenarios. test then keeps only one of the main scenarios, and
# leaves the packages that have more tests without -short to test-packages, which leaves out the packages that test has run.
NO_REPEATS ?=
PRODUCT_PACKAGES = $(shell GOWORK=off go list ./... | grep -v /e2e/)
LONG_PACKAGES = $(shell GOWORK=off go list $(sort $(dir $(addprefix ./,$(shell git grep -lF 'testing.Short()' -- '*_test.go')))))
SHORT_PACKAGES = $(filter-out $(if $(NO_REPEATS),$(LONG_PACKAGES)),$(PRODUCT_PACKAGES))
OTHER_PACKAGES = $(filter-out %/e2e/scenarios %/e2e/simulate $(if $(NO_REPEATS),$(SHORT_PACKAGES)),$(shell GOWORK=off go list ./...))

.PHONY: test
test: ## Run the unit tests and the main scenarios on a real API server, before each commit
	@e2e/support/assets/program.sh etcd kube-apiserver controllers cert-manager >/dev/null
	@e2e/support/assets/skipped.sh
	@$(MAKE) -j 2 main-scenarios unit-tests

# The scenarios mostly wait, so the unit tests run beside them, and use the CPU time that the API server leaves.
.PHONY: main-scenarios unit-tests
unit-tests:
	@nice -n 19 go test -short $(SHORT_PACKAGES)

# test-all runs all scenarios with the other release of Submariner, so CI covers both.
main-scenarios:
	@go test -short -count=1 -timeout 60m $(if $(NO_REPEATS),-run '^TestNewCluster$$') ./e2e/scenarios -submariner-0.19

.PHONY: test-all
test-all: verify test-offline test-packages test-scenarios ## Run all tests that need no real Ceph, before a release

.PHONY: test-offline
test-offline: ## Run the tests that wait for nothing: the simulation, the chart and the build tools
	@e2e/support/assets/helm.sh >/dev/null
	go test -timeout 60m ./e2e/simulate
	go -C $(IMAGE_MODULE) test ./...
	go -C $(CHART_MODULE) test ./...

.PHONY: test-packages
test-packages: ## Run the tests of all packages, also those that start an API server
	@e2e/support/assets/program.sh etcd kube-apiserver kubectl controllers cert-manager >/dev/null
	@e2e/support/assets/helm.sh >/dev/null
	@go test -timeout 60m $(OTHER_PACKAGES)

# A pattern of go test for the scenarios that test-scenarios leaves out.
SKIP_SCENARIOS ?=

# The scenarios need both cores of a small machine. A replica loses its Lease if its API server stalls for 10 s.
.PHONY: test-scenarios
test-scenarios: ## Run all scenarios on a real API server
	@e2e/support/assets/program.sh etcd kube-apiserver kubectl controllers cert-manager >/dev/null
	@e2e/support/assets/helm.sh >/dev/null
	@# Without a package in its arguments, go test shows the times that the scenarios print.
	go -C e2e/scenarios test -timeout 60m -skip '$(SKIP_SCENARIOS)'

# The tag or commit from which test-upgrade starts. The default is the last release.
FROM ?=

.PHONY: test-upgrade
test-upgrade: build ## Upgrade from the last release (or FROM) to this tree while a mon is moving
	@e2e/support/assets/program.sh etcd kube-apiserver controllers cert-manager >/dev/null
	earlier=$$(e2e/support/assets/earlier.sh $(FROM)); go test -count=1 -timeout 30m -v -run '^TestUpgrade$$' ./e2e/scenarios \
	  -upgrade-from "$$earlier" -upgrade-to "$(CURDIR)/bin/rook-clusterset"

.PHONY: race
race: ## Run the unit tests with the race detector (gcc)
	@command -v gcc >/dev/null || { echo "The race detector needs gcc, so the tests are SKIPPED." >&2; exit 77; }
	CGO_ENABLED=1 go test -short -race -timeout 40m $(PRODUCT_PACKAGES)

.PHONY: fuzz
fuzz: ## Run each fuzz test for FUZZ_TIME (10s)
	@for package in $$(go list ./... | grep -v /e2e); do \
	  for target in $$(go test -list '^Fuzz' $$package | grep '^Fuzz' || true); do \
	    go test -run '^$$' -fuzz "^$$target$$" -fuzztime $(FUZZ_TIME) $$package; \
	  done; \
	done

##@ Test with real Ceph, Rook or Submariner

# `make e2e STEPS=clusters,ceph,lose-globalnet` runs only these steps of e2e/README.md.
STEPS ?=
# With KEEP=1, the clusters run until Ctrl-C, after the last step or after a failure.
KEEP ?=
PROOF_TIMEOUT := 55m
# The first variable enables the tests, which need root. `go test ./e2e/...` skips them without it.
WITH_NODES = ROOK_CLUSTERSET_PROOF=1 ROOK_CLUSTERSET_IMAGE=$(CURDIR)/bin/rook-clusterset-image.tar
PROOF = $(WITH_NODES) ROOK_CLUSTERSET_STEPS=$(STEPS) ROOK_CLUSTERSET_KEEP_CLUSTERS=$(KEEP) \
  go test -count=1 -p 1 -timeout $(if $(KEEP),0,$(PROOF_TIMEOUT)) -v

NODE_CONTROLS := TestCleanUpAfterACrash|TestPodsOfAllKindsOfNodesReachEachOther
MAIN_PROOF = $(PROOF) -skip '^(TestRange|TestMoveFaults|TestControls|$(NODE_CONTROLS))$$' ./e2e/support/node ./e2e/proof
GUEST_PACKAGES := qemu-system-x86 e2fsprogs xz-utils

E2E_TARGETS := e2e e2e-short e2e-controls e2e-range e2e-move-faults e2e-rook e2e-prepare
.PHONY: $(E2E_TARGETS)
$(E2E_TARGETS): export PATH := $(PATH):/usr/sbin:/sbin

e2e: e2e-prepare ## Test two real clusters with overlapping networks and real Ceph (root, Debian 12)
ifeq ($(STEPS),)
	$(MAIN_PROOF)
	$(PROOF) -parallel 8 ./e2e/movemon
	@e2e/proof/cephfs.sh
else
	$(PROOF) -run '^TestProof$$' ./e2e/proof
endif

e2e-short: e2e-prepare ## Test the same without CephFS and without the script that moves a mon
	$(MAIN_PROOF)

e2e-controls: e2e-prepare ## Test what e2e assumes about Ceph and about its own nodes
	@e2e/support/assets/debian.sh $(GUEST_PACKAGES)
	$(PROOF) -run '^($(NODE_CONTROLS)|TestControls)$$' ./e2e/support/node ./e2e/proof

e2e-range: e2e-prepare ## Test two real clusters with the range provider, without Submariner
	$(PROOF) -run '^TestRange$$' ./e2e/proof

e2e-move-faults: e2e-prepare ## Test faults while mons move, with real Ceph
	$(PROOF) -run '^TestMoveFaults$$' ./e2e/proof

# CEPH_IMAGE is the archive of a Ceph image, with which e2e-volumes then runs instead of Debian's Ceph.
CEPH_IMAGE ?=
# The releases of Ceph for e2e-volumes. newest is the newest that Debian has, and its number means the same. 18+newest has the daemons of
# 18 and the client of the newest, which comes closest to Ceph 19.
RELEASES ?= $(if $(CEPH_IMAGE),image,18 newest 18+newest)
# TESTS is a regular expression that selects tests of e2e-volumes.
TESTS ?= .
# The packages whose tests use the world of dr/drtest, without the demo and the benchmarks.
VOLUME_PACKAGES = $(sort $(dir $(addprefix ./,$(shell git grep --untracked -lF '/dr/drtest"' -- 'dr/*_test.go' 'e2e/support/*_test.go'))))
# go test runs all of these packages at once, and dr/drtest applies -parallel to their clusters together. It skips the model's tests.
VOLUME_TEST = go test -count=1 -v -p $(words $(VOLUME_PACKAGES)) -parallel 4

.PHONY: e2e-volumes e2e-volumes-short e2e-volumes-prepare e2e-groups bench-groups bench-link
e2e-volumes e2e-volumes-short e2e-groups bench-groups bench-link: export PATH := $(PATH):/usr/sbin:/sbin

e2e-volumes: e2e-volumes-prepare ## Cut the link between two real Ceph clusters, and check the data after the volume commands (root, CEPH_IMAGE)
	@e2e/support/assets/debian.sh $(GUEST_PACKAGES) tcpdump $(if $(CEPH_IMAGE),skopeo umoci)
	$(if $(CEPH_IMAGE),@e2e/support/assets/ceph-image.sh "$(abspath $(CEPH_IMAGE))" >/dev/null)
	ROOK_CLUSTERSET_CEPH="$(RELEASES)" ROOK_CLUSTERSET_CEPH_IMAGE="$(abspath $(CEPH_IMAGE))" \
	  $(VOLUME_TEST) -timeout 170m -run '$(TESTS)' $(VOLUME_PACKAGES)

e2e-volumes-short: e2e-volumes-prepare ## Test only a forced failover after the main cuts, a resync, verify and a repair, with the newest Ceph
	@# The installation of Ceph mostly waits for the network and the disk, so it runs beside the compiler.
	@e2e/support/assets/ceph.sh newest >/dev/null & trap wait EXIT; go list -export -test ./dr/failover ./dr/verify >/dev/null; wait $$!
	ROOK_CLUSTERSET_CEPH=newest ROOK_CLUSTERSET_MAIN_CUTS=1 $(VOLUME_TEST) -timeout 30m \
	  -run '^(TestVolumeHasTheDataOfTheTimeShown|TestVerifyFindsEachKindOfDamageAndRepairsIt|TestFailoverOnlyReadsWhatHasChangedSinceItsPreparation)$$/^Ceph' \
	  ./dr/failover ./dr/verify

# How often e2e-groups cuts the link.
CUTS ?= 20

e2e-groups: e2e-volumes-prepare ## Fail over a consistency group again and again while a kernel client writes to it (root)
	@e2e/support/assets/debian.sh $(GUEST_PACKAGES)
	ROOK_CLUSTERSET_CEPH=newest go test -count=1 -timeout 2h -v -run '^TestForcedFailoverOfAGroupKeepsTheOrder' ./dr/group -cuts $(CUTS)
	ROOK_CLUSTERSET_CEPH=newest go test -count=1 -timeout 30m -parallel 1 -v -run '^TestWriter' ./dr/group -outages

bench-groups: e2e-volumes-prepare ## Measure how the pause of a set grows with the size of its group, with real Ceph (root, GROUP_SIZES)
	ROOK_CLUSTERSET_CEPH=newest go test -C e2e/bench/volumes -count=1 -timeout 1h -v -run '^$$' \
	  -bench '^BenchmarkGroup$$' -benchtime 1x $(if $(GROUP_SIZES),-group-sizes $(GROUP_SIZES))

bench-link: e2e-volumes-prepare ## Measure the pause of writes on a full link, and the speed of transfers on a long one, with real Ceph (root)
	@e2e/support/assets/debian.sh $(GUEST_PACKAGES) vde-switch vde-wirefilter
	ROOK_CLUSTERSET_CEPH=newest go test -count=1 -timeout 2h -v -run '^$$' -bench '^Benchmark.*Link$$' -benchtime 1x ./e2e/bench/volumes

e2e-volumes-prepare:
	@[ "$$(id -u)" = 0 ] || { echo "this test needs root for network namespaces and mounts" >&2; exit 1; }
	@e2e/support/assets/debian.sh

# A release of Rook and its CSI driver, and what some recipes need besides. The tests run in another directory, so they get absolute paths.
ROOK_EXAMPLES ?=
ROOK_IMAGE ?=
ROOK_PROGRAM ?=
CSI ?=
SUBMARINER ?=
GITOPS ?=
CNPG ?=
ROOK := $(foreach name,ROOK_EXAMPLES ROOK_IMAGE ROOK_PROGRAM CSI SUBMARINER GITOPS CNPG,$(name)="$(abspath $($(name)))")
PREPARE_ROOK = $(MAKE) e2e-prepare CEPH=newest PACKAGES="$(GUEST_PACKAGES) jq ipset nftables"

.PHONY: release-check sites-up sites-down e2e-migration e2e-story
sites-up sites-down: export PATH := $(PATH):/usr/sbin:/sbin

# After a failure, the sites keep running, so that the target that has failed can run again.
release-check: ## Run what a release needs after CI: e2e-migration and e2e-story on new sites, and e2e-volumes (root, the inputs of sites-up)
	@times=; for target in 'sites-up OLD_EAST=1' e2e-migration e2e-story sites-down 'e2e-volumes RELEASES=newest'; do \
	  began=$$SECONDS; $(MAKE) $$target EAST= WEST= CUT= HEAL= STEPS= APPS=; times+="$$((SECONDS - began)) s  make $$target"$$'\n'; done; \
	  printf '\nThe release check has passed in %s s:\n%s' $$SECONDS "$$times"

# With OLD_EAST=1, east has a Ceph cluster at ClusterIPs, which e2e-migration then migrates.
OLD_EAST ?=

sites-up: ## Start two sites with the real Rook, CSI driver and Ceph, and leave them running (root, ROOK_EXAMPLES, ROOK_IMAGE or ROOK_PROGRAM, CSI)
	@$(ROOK) e2e/sites/inputs.sh sites
	@$(PREPARE_ROOK)
	@$(ROOK) $(WITH_NODES) OLD_EAST=$(OLD_EAST) e2e/sites/run.sh up

sites-down: ## Remove these sites
	@$(WITH_NODES) e2e/sites/run.sh down

# Two contexts of your kubeconfig, and the commands that cut and heal the link between them. The default is the sites of sites-up.
EAST ?=
WEST ?=
CUT ?=
HEAL ?=
export EAST WEST CUT HEAL
# APPS=helm,points runs e2e-story with only these applications.
APPS ?=
ATTACHED = ROOK_CLUSTERSET_PROGRAM=$(CURDIR)/bin/rook-clusterset ROOK_CLUSTERSET_STEPS=$(STEPS) ROOK_CLUSTERSET_APPS=$(APPS) \
  go test -count=1 -timeout 2h -v

e2e-migration: build ## Migrate east of the running sites while pods write
	@[ -z "$$EAST$$WEST$$CUT$$HEAL" ] || { echo "This test only runs on the sites of make sites-up, because it has their addresses." >&2; exit 1; }
	$(ATTACHED) ./e2e/rook/migration

e2e-story: build ## Test all volume features and one disaster on the running sites, or on your own (EAST, WEST, CUT, HEAL)
	$(ATTACHED) ./e2e/rook/volumes

# RECIPES=mcs,peers runs only these recipes of e2e/README.md.
RECIPES ?=
# CONTROL=1 makes the submariner recipe repeat its gateway failover with Ceph's default timeout.
CONTROL ?=

e2e-rook: PROOF_TIMEOUT := 10h
e2e-rook: ## Follow the other pages with the real Rook, on clusters of their own (the inputs of sites-up, SUBMARINER, GITOPS, CNPG)
	@$(ROOK) e2e/sites/inputs.sh "$(RECIPES)"
	@$(PREPARE_ROOK)
	$(ROOK) CONTROL=$(CONTROL) ROOK_CLUSTERSET_RECIPES=$(RECIPES) $(PROOF) -run '^TestRecipes$$' ./e2e/rook/recipes

# The programs of Submariner's Globalnet and Lighthouse agent, and a directory with the CRDs of the same release.
GLOBALNET ?=
LIGHTHOUSE_AGENT ?=
SUBMARINER_CRDS ?=

.PHONY: e2e-submariner
e2e-submariner: export PATH := $(PATH):/usr/sbin:/sbin
e2e-submariner: ## Lose and restore global IPs with the real Submariner (root, GLOBALNET, LIGHTHOUSE_AGENT, SUBMARINER_CRDS)
	@[ "$$(id -u)" = 0 ] || { echo "this test needs root for network namespaces and iptables" >&2; exit 1; }
	@[ -x "$(GLOBALNET)" ] && [ -x "$(LIGHTHOUSE_AGENT)" ] && [ -d "$(SUBMARINER_CRDS)" ] || { \
	  echo "Set GLOBALNET, LIGHTHOUSE_AGENT and SUBMARINER_CRDS. See e2e/README.md#with-the-real-submariner." >&2; exit 1; }
	@e2e/support/assets/debian.sh nftables
	SUBMARINER_GLOBALNET="$(abspath $(GLOBALNET))" SUBMARINER_AGENT="$(abspath $(LIGHTHOUSE_AGENT))" \
	  SUBMARINER_CRDS="$(abspath $(SUBMARINER_CRDS))" go test -count=1 -timeout 60m -v -run '^TestRealSubmariner' ./e2e/scenarios

CEPH := 18
PACKAGES :=

e2e-prepare:
	@[ "$$(id -u)" = 0 ] || { echo "this test needs root for network namespaces, mounts and cgroups" >&2; exit 1; }
	@e2e/support/assets/debian.sh $(PACKAGES)
	@ROOK_CLUSTERSET_PROOF=1 go test -count=1 -run '^TestMachineMeetsRequirements$$' ./e2e/support/node
	@# The installation of Ceph mostly waits for the network and the disk, so it runs beside the compiler.
	@e2e/support/assets/ceph.sh $(CEPH) >/dev/null & trap wait EXIT; $(MAKE) image; e2e/support/assets/nodes.sh >/dev/null; wait $$!

##@ Simulate faults

# The number of simulated runs, and the seed of the first one.
SIMULATE_SCHEDULES ?= 100000
SIMULATE_FIRST ?= 1

.PHONY: simulate
simulate: ## Run 100,000 simulations with faults, in virtual time (an hour or more)
	@go run ./e2e/simulate -schedules $(SIMULATE_SCHEDULES) -first $(SIMULATE_FIRST)

SIMULATE_MOVES ?= 5000

.PHONY: simulate-moves
simulate-moves: ## Run 5,000 simulations in which mons move
	@go run ./e2e/simulate -moves -schedules $(SIMULATE_MOVES) -first $(SIMULATE_FIRST)

.PHONY: simulate-broken
simulate-broken: ## Disable each guard in turn, and check that the simulation finds a violation
	ROOK_CLUSTERSET_ALL_GUARDS=1 go test -count=1 -v -timeout 30m -run '^TestSimulationFindsEachDisabledGuard$$' ./e2e/simulate

# The number of seeds, and the first one.
DISASTER_SEEDS ?= 2000
DISASTER_FIRST ?= 1

.PHONY: simulate-disasters
simulate-disasters: export GOGC ?= 400
simulate-disasters: ## Run 2,000 random series of disasters and volume commands on the model of Ceph
	go test -count=1 -v -timeout 3h -run '^TestDisasters$$' ./dr/disasters -seeds $(DISASTER_SEEDS) -first $(DISASTER_FIRST)

##@ Measure

.PHONY: bench
bench: ## Measure the performance with 100, 300 and 1,000 OSDs, and check its limits (15 to 25 minutes)
	@go run ./e2e/bench

.PHONY: bench-short
bench-short: ## Measure less (5 minutes)
	@go run ./e2e/bench -short

# A regular expression that selects among the cases of e2e/bench/README.md, such as 4GiB or sets-200.
VOLUMES ?=
# The number of planned failovers of one volume, with the plugin and by hand. With 0, it depends on the volume.
RUNS ?= 0
# With OUTPUT=1, each line of the plugin's output is shown with its time since the application stopped.
OUTPUT ?=
# Flags for the case sets-200, such as -set-volumes=10. e2e/bench/README.md lists them.
SETS ?=

.PHONY: bench-volumes
bench-volumes: export PATH := $(PATH):/usr/sbin:/sbin
bench-volumes: e2e-volumes-prepare build ## Measure failovers and the cost of sets with real Ceph, and check their limits (root, VOLUMES)
	@e2e/support/assets/program.sh etcd kube-apiserver >/dev/null
	go test -C e2e/bench/volumes -count=1 -timeout 2h -v -run '^TestDowntime$$/($(VOLUMES))' \
	  -program "$(CURDIR)/bin/rook-clusterset" -runs $(RUNS) $(if $(OUTPUT),-show-output) $(SETS)

.PHONY: stress
stress: ## Cause faults and attacks while Rook writes, and check for wrong addresses and failed calls (20 to 25 minutes)
	@GOGC=400 go run ./e2e/stress

.PHONY: stress-short
stress-short: ## Cause fewer faults (7 minutes)
	@GOGC=400 go run ./e2e/stress -short -rate 10

##@ Documentation

.PHONY: site
site: ## Build the documentation site in bin/site, and check its links and its navigation (MkDocs)
	@hack/site/build

.PHONY: recording
recording: ## Record the suggestions of the playground in docs/playground.svg (termtosvg)
	go test -count=1 -timeout 60m ./e2e/demo -asciicast $(CURDIR)/bin/playground.cast
	termtosvg render bin/playground.cast docs/playground.svg --template window_frame --max-frame-duration 6000 --loop-delay 6000

##@ Release

.PHONY: release
release: ## Build a release in dist/ from a clean tree: manifests, chart, images, plugins, SBOM, checksums
	@.ci/release

.PHONY: verify-release
verify-release: ## Build the release twice from two clones, and compare the digests
	@.ci/verify-release

.PHONY: publish
publish: ## Publish and sign the images and the chart, and the other files on GitHub (docker, helm, gh, cosign)
	@.ci/publish
