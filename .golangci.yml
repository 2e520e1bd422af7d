version: "2"

run:
  # This only catches a hang. On a busy machine, the first run took 20 minutes.
  timeout: 2h

linters:
  # Named one by one, so that a new release of golangci-lint brings no surprise.
  default: none
  enable:
    # Mistakes.
    - asciicheck
    - bidichk
    - bodyclose
    - containedctx
    - copyloopvar
    - durationcheck
    - errcheck
    - errorlint
    - exhaustive
    - fatcontext
    - forcetypeassert
    - gocheckcompilerdirectives
    - gosec
    - govet
    - ineffassign
    - intrange
    - loggercheck
    - makezero
    - mirror
    - modernize
    - nilerr
    - nilnesserr
    - noctx
    - nolintlint
    - predeclared
    - promlinter
    - reassign
    - sloglint
    - staticcheck
    - testifylint
    - unconvert
    - unparam
    - unused
    - usetesting
    - wastedassign
    # Names, comments and imports.
    - depguard
    - dupword
    - forbidigo
    - godoclint
    - importas
    - lll
    - misspell
    - revive
  settings:
    # Which directory may import which. The rules select by path, so layout_test.go checks that their paths exist.
    depguard:
      rules:
        api:
          files: ["**/api/**", "!$test"]
          list-mode: lax
          allow:
            - github.com/rook-clusterset/rook-clusterset/api/
          deny:
            - {pkg: github.com/rook-clusterset/rook-clusterset, desc: "the API depends on no other package"}
            - {pkg: sigs.k8s.io/controller-runtime, desc: "the API has no client"}
        leaves:
          files: ["**/internal/kube/**", "**/dr/obstacle/*", "**/certs/*", "!$test"]
          list-mode: lax
          deny:
            - {pkg: github.com/rook-clusterset/rook-clusterset, desc: "it depends on no other package of the product"}
        rook:
          files: ["**/internal/rook/**", "!$test"]
          list-mode: lax
          allow:
            - github.com/rook-clusterset/rook-clusterset/api/reason
            - github.com/rook-clusterset/rook-clusterset/internal/rook
          deny:
            - {pkg: github.com/rook-clusterset/rook-clusterset, desc: "rook only knows Rook"}
            - {pkg: sigs.k8s.io/controller-runtime, desc: "a decision is a pure function"}
            - {pkg: k8s.io/client-go, desc: "a decision is a pure function"}
            - {pkg: net/http, desc: "a decision is a pure function"}
            - {pkg: log, desc: "a decision returns a reason and logs nothing"}
        model:
          files: ["**/internal/model/**", "**/webhook/advertise/*", "!$test"]
          list-mode: lax
          allow:
            - github.com/rook-clusterset/rook-clusterset/api/
            - github.com/rook-clusterset/rook-clusterset/internal/rook
            - github.com/rook-clusterset/rook-clusterset/internal/model/
          deny:
            - {pkg: github.com/rook-clusterset/rook-clusterset, desc: "a decision is a pure function"}
            - {pkg: sigs.k8s.io/controller-runtime, desc: "a decision is a pure function"}
            - {pkg: k8s.io/client-go, desc: "a decision is a pure function"}
            - {pkg: net/http, desc: "a decision is a pure function"}
            - {pkg: log, desc: "a decision returns a reason and logs nothing"}
        state:
          files: ["**/internal/state/**", "!$test"]
          list-mode: lax
          allow:
            - github.com/rook-clusterset/rook-clusterset/api/
            - github.com/rook-clusterset/rook-clusterset/internal/kube
            - github.com/rook-clusterset/rook-clusterset/internal/rook
            - github.com/rook-clusterset/rook-clusterset/internal/model/
            - github.com/rook-clusterset/rook-clusterset/internal/state/
            - github.com/rook-clusterset/rook-clusterset/resolver$
          deny:
            - {pkg: github.com/rook-clusterset/rook-clusterset, desc: "state reads and writes the cluster for the controllers and commands, and depends on neither"}
        health:
          files: ["**/internal/state/health/*", "!$test"]
          list-mode: lax
          deny:
            - {pkg: sigs.k8s.io/controller-runtime, desc: "the diagnosis is a pure function"}
        network:
          files: ["**/internal/network/**", "!$test"]
          list-mode: lax
          allow:
            - github.com/rook-clusterset/rook-clusterset/api/
            - github.com/rook-clusterset/rook-clusterset/internal/rook
            - github.com/rook-clusterset/rook-clusterset/internal/model/
          deny:
            - {pkg: github.com/rook-clusterset/rook-clusterset, desc: "network only tests connections"}
        # It can run in a peer cluster, without access to an API server.
        probe:
          files: ["**/internal/network/probe/*", "!$test"]
          list-mode: strict
          allow: [$gostd, golang.org/x/sync/errgroup, github.com/rook-clusterset/rook-clusterset/api/advice]
        resolver:
          files: ["**/resolver/**", "!**/resolver/mcs/fallback/*", "!$test"]
          list-mode: lax
          allow:
            - github.com/rook-clusterset/rook-clusterset/api/
            - github.com/rook-clusterset/rook-clusterset/internal/kube
            - github.com/rook-clusterset/rook-clusterset/internal/rook
            - github.com/rook-clusterset/rook-clusterset/internal/model/
            - github.com/rook-clusterset/rook-clusterset/internal/network/cilium
            - github.com/rook-clusterset/rook-clusterset/resolver$
            - github.com/rook-clusterset/rook-clusterset/resolver/services
          deny:
            - {pkg: github.com/rook-clusterset/rook-clusterset, desc: "a provider neither stores nor admits"}
        # Only a provider knows ServiceExports, Submariner and DNS. The manager and the plugin each select it in one file.
        providers:
          files: ["$all", "!$test", "!**/resolver/mcs/**", "!**/internal/manager/provider.go", "!**/plugin/cluster/installer.go", "!**/internal/fixture/*", "!**/plugin/plugintest/*", "!**/dr/drtest/*", "!**/e2e/**"]
          list-mode: lax
          deny:
            - {pkg: github.com/rook-clusterset/rook-clusterset/resolver/mcs, desc: "use resolver.Provider"}
            - {pkg: github.com/rook-clusterset/rook-clusterset/resolver/iprange, desc: "use resolver.Provider"}
            - {pkg: sigs.k8s.io/mcs-api, desc: "only resolver/mcs knows the Multi-Cluster Services API"}
            - {pkg: golang.org/x/net/dns, desc: "only resolver/mcs asks DNS for an address"}
            - {pkg: github.com/rook-clusterset/rook-clusterset/internal/fixture, desc: "fixture is for tests"}
            - {pkg: github.com/rook-clusterset/rook-clusterset/plugin/plugintest, desc: "plugintest is for tests"}
            - {pkg: github.com/rook-clusterset/rook-clusterset/dr/drtest, desc: "drtest is for tests"}
        controllers:
          files: ["**/exporter/**", "**/internal/migration/**", "**/resolver/mcs/fallback/*", "!$test"]
          list-mode: lax
          allow:
            - github.com/rook-clusterset/rook-clusterset/api/
            - github.com/rook-clusterset/rook-clusterset/internal/kube
            - github.com/rook-clusterset/rook-clusterset/internal/rook
            - github.com/rook-clusterset/rook-clusterset/internal/model/
            - github.com/rook-clusterset/rook-clusterset/internal/state/
            - github.com/rook-clusterset/rook-clusterset/internal/network/reach
            - github.com/rook-clusterset/rook-clusterset/internal/migration/
            - github.com/rook-clusterset/rook-clusterset/resolver
          deny:
            - {pkg: github.com/rook-clusterset/rook-clusterset, desc: "a controller depends neither on admission nor on another controller"}
        webhook:
          files: ["**/webhook/**", "!$test"]
          list-mode: lax
          allow:
            - github.com/rook-clusterset/rook-clusterset/api/
            - github.com/rook-clusterset/rook-clusterset/internal/kube
            - github.com/rook-clusterset/rook-clusterset/internal/rook
            - github.com/rook-clusterset/rook-clusterset/internal/model/
            - github.com/rook-clusterset/rook-clusterset/webhook/advertise
          deny:
            - {pkg: github.com/rook-clusterset/rook-clusterset, desc: "the webhook reads and writes through the interfaces that its caller passes"}
        manager:
          files: ["**/internal/manager/*", "!$test"]
          list-mode: lax
          deny:
            - {pkg: github.com/rook-clusterset/rook-clusterset/dr/, desc: "the manager never holds a Ceph key"}
            - {pkg: github.com/rook-clusterset/rook-clusterset/plugin, desc: "the manager doesn't depend on a command"}
        # The tests also check the plugin's output, run the agent, and start real Ceph.
        dr:
          files: ["**/dr/**", "!**/dr/drtest/*", "!$test"]
          list-mode: lax
          allow:
            - github.com/rook-clusterset/rook-clusterset/api/
            - github.com/rook-clusterset/rook-clusterset/internal/kube
            - github.com/rook-clusterset/rook-clusterset/internal/rook
            - github.com/rook-clusterset/rook-clusterset/internal/model/
            - github.com/rook-clusterset/rook-clusterset/dr/
            - github.com/rook-clusterset/rook-clusterset/internal/state/peertoken
            - github.com/rook-clusterset/rook-clusterset/internal/fixture
          deny:
            - {pkg: github.com/rook-clusterset/rook-clusterset, desc: "dr never imports the plugin, the manager or the webhook"}
        operations:
          files: ["**/dr/**", "!**/dr/agent/*", "!**/dr/drtest/*", "!$test"]
          list-mode: lax
          deny:
            - {pkg: github.com/spf13, desc: "flags belong in the plugin"}
            - {pkg: github.com/rook-clusterset/rook-clusterset/dr/agent, desc: "the agent uses the operations, and not the other way round"}
        values:
          files: ["**/dr/volume/*", "**/dr/group/*", "**/dr/mapping/*", "**/dr/progress/*", "!$test"]
          list-mode: lax
          deny:
            - {pkg: context, desc: "packages volume, group, mapping and progress never send a request"}
        readers:
          files: ["**/dr/volume/*", "**/dr/records/*", "**/dr/observe/*"]
          list-mode: lax
          deny:
            - {pkg: github.com/rook-clusterset/rook-clusterset/dr/run, desc: "reading a volume doesn't need a command"}
            - {pkg: github.com/rook-clusterset/rook-clusterset/dr/change, desc: "reading a volume doesn't change it"}
        volume:
          files: ["**/dr/volume/*", "**/dr/records/*", "**/dr/observe/*", "**/dr/run/*", "**/dr/change/*", "**/dr/toolbox/*", "**/dr/rbdmirror/*", "!$test"]
          list-mode: lax
          allow:
            - github.com/rook-clusterset/rook-clusterset/api/
            - github.com/rook-clusterset/rook-clusterset/internal/rook
            - github.com/rook-clusterset/rook-clusterset/dr/obstacle
            - github.com/rook-clusterset/rook-clusterset/dr/pvc
            - github.com/rook-clusterset/rook-clusterset/dr/rbd
            - github.com/rook-clusterset/rook-clusterset/dr/toolbox
            - github.com/rook-clusterset/rook-clusterset/dr/volume
            - github.com/rook-clusterset/rook-clusterset/dr/records
            - github.com/rook-clusterset/rook-clusterset/dr/group
            - github.com/rook-clusterset/rook-clusterset/dr/mapping
            - github.com/rook-clusterset/rook-clusterset/dr/progress
            - github.com/rook-clusterset/rook-clusterset/dr/observe
            - github.com/rook-clusterset/rook-clusterset/dr/run
            - github.com/rook-clusterset/rook-clusterset/internal/kube
          deny:
            - {pkg: github.com/rook-clusterset/rook-clusterset, desc: "what the operations share depends on none of them"}
        journal:
          files: ["**/dr/journal/*", "!$test"]
          list-mode: lax
          allow:
            - github.com/rook-clusterset/rook-clusterset/api/
            - github.com/rook-clusterset/rook-clusterset/dr/observe
            - github.com/rook-clusterset/rook-clusterset/dr/pvc
            - github.com/rook-clusterset/rook-clusterset/dr/rbd
            - github.com/rook-clusterset/rook-clusterset/dr/records
            - github.com/rook-clusterset/rook-clusterset/dr/run
            - github.com/rook-clusterset/rook-clusterset/dr/toolbox
            - github.com/rook-clusterset/rook-clusterset/dr/volume
          deny:
            - {pkg: github.com/rook-clusterset/rook-clusterset, desc: "the operations write to the journal, which knows none of them"}
        rbd:
          files: ["**/dr/rbd/*", "!$test"]
          list-mode: lax
          allow:
            - github.com/rook-clusterset/rook-clusterset/api/reason
          deny:
            - {pkg: github.com/rook-clusterset/rook-clusterset, desc: "rbd only knows Ceph"}
            - {pkg: k8s.io, desc: "rbd only knows Ceph"}
            - {pkg: sigs.k8s.io, desc: "rbd only knows Ceph"}
        pvc:
          files: ["**/dr/pvc/*", "!$test"]
          list-mode: lax
          allow:
            - github.com/rook-clusterset/rook-clusterset/api/
            - github.com/rook-clusterset/rook-clusterset/internal/kube
            - github.com/rook-clusterset/rook-clusterset/dr/obstacle
          deny:
            - {pkg: github.com/rook-clusterset/rook-clusterset, desc: "pvc only knows Kubernetes"}
        plugin:
          files: ["**/plugin/**", "!$test"]
          list-mode: lax
          deny:
            - {pkg: gomodules.xyz/jsonpatch, desc: "a command prints changes that another package has planned"}
            - {pkg: sigs.k8s.io/controller-runtime/pkg/webhook/admission, desc: "the webhook decides on requests"}
            - {pkg: github.com/rook-clusterset/rook-clusterset/dr/agent, desc: "the volume agent runs in its own pod"}
        bars:
          files: ["$all", "!**/plugin/output/*"]
          list-mode: lax
          deny:
            - {pkg: github.com/vbauerster/mpb, desc: "use output.Progress, which keeps the bar from overwriting other output"}
        # It takes the paths from the webhook, the rights from the manifests, and their plans from the manager and the migration.
        check:
          files: ["**/plugin/check/*", "!$test"]
          list-mode: lax
          allow:
            - github.com/rook-clusterset/rook-clusterset/api/
            - github.com/rook-clusterset/rook-clusterset/internal/kube
            - github.com/rook-clusterset/rook-clusterset/internal/rook
            - github.com/rook-clusterset/rook-clusterset/internal/model/
            - github.com/rook-clusterset/rook-clusterset/certs
            - github.com/rook-clusterset/rook-clusterset/manifests
            - github.com/rook-clusterset/rook-clusterset/resolver$
            - github.com/rook-clusterset/rook-clusterset/webhook$
            - github.com/rook-clusterset/rook-clusterset/internal/manager
            - github.com/rook-clusterset/rook-clusterset/internal/migration$
            - github.com/rook-clusterset/rook-clusterset/internal/migration/method
            - github.com/rook-clusterset/rook-clusterset/internal/network/cilium
            - github.com/rook-clusterset/rook-clusterset/internal/state/caches
            - github.com/rook-clusterset/rook-clusterset/internal/state/health
            - github.com/rook-clusterset/rook-clusterset/internal/state/view
            - github.com/rook-clusterset/rook-clusterset/plugin/cluster
            - github.com/rook-clusterset/rook-clusterset/plugin/output
          deny:
            - {pkg: github.com/rook-clusterset/rook-clusterset, desc: "check writes nothing"}
        main:
          files: ["**/main.go", "!**/e2e/**", "!**/.ci/**", "!**/hack/**"]
          list-mode: strict
          allow:
            - $gostd
            - github.com/spf13/cobra
            - sigs.k8s.io/controller-runtime
            - github.com/rook-clusterset/rook-clusterset/webhook/addaddress$
            - github.com/rook-clusterset/rook-clusterset/dr/agent$
            - github.com/rook-clusterset/rook-clusterset/internal/manager$
            - github.com/rook-clusterset/rook-clusterset/plugin$
        stand-ins:
          files: ["**/e2e/support/mcsstandin/*.go", "**/e2e/support/metallbstandin/*.go", "**/e2e/support/rookstandin/*.go", "**/e2e/support/rookstandin/*/*.go", "!$test"]
          list-mode: lax
          deny:
            - {pkg: github.com/rook-clusterset/rook-clusterset/dr, desc: simulations must not share code with the product}
            - {pkg: github.com/rook-clusterset/rook-clusterset/plugin, desc: simulations must not share code with the product}
            - {pkg: github.com/rook-clusterset/rook-clusterset/webhook, desc: simulations must not share code with the product}
            - {pkg: github.com/rook-clusterset/rook-clusterset/internal, desc: simulations must not share code with the product}
            - {pkg: github.com/rook-clusterset/rook-clusterset/resolver, desc: simulations must not share code with the product}
        stand-in-shapes:
          files: ["**/e2e/support/rookstandin/shapes/*.go", "**/e2e/support/rookstandin/follow/*.go", "!$test"]
          list-mode: lax
          deny:
            - {pkg: github.com/rook-clusterset/rook-clusterset, desc: the objects of Rook depend on no other package}
        stand-in-ceph:
          files: ["**/e2e/support/rookstandin/ceph/*.go", "**/e2e/support/rookstandin/recorder/*.go", "!$test"]
          list-mode: lax
          deny:
            - {pkg: github.com/rook-clusterset/rook-clusterset, desc: "the simulated Ceph and the recorder do not depend on the operator"}
          allow:
            - github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes
            - github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/follow
        judges:
          files: ["**/e2e/simulate/*invariants.go", "**/e2e/simulate/mcs*.go", "**/e2e/simulate/metallb.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/rook-clusterset/rook-clusterset/e2e
            # Only for the names of kinds.
            - github.com/rook-clusterset/rook-clusterset/internal/kube
            - github.com/rook-clusterset/rook-clusterset/resolver/mcs
          deny:
            - {pkg: github.com/rook-clusterset/rook-clusterset, desc: the checks of the simulation must not share code with the product}
        measurements:
          files: ["**/e2e/support/measure/*.go", "**/e2e/stress/*.go", "!$test"]
          list-mode: lax
          allow:
            - github.com/rook-clusterset/rook-clusterset/e2e
            - github.com/rook-clusterset/rook-clusterset/manifests
            - github.com/rook-clusterset/rook-clusterset/api/v1alpha1
          deny:
            - {pkg: github.com/rook-clusterset/rook-clusterset, desc: the checks must not share code with the product}
        everywhere:
          files: ["$all"]
          list-mode: lax
          deny:
            - {pkg: sort, desc: use slices}
            - {pkg: github.com/pkg/errors, desc: use fmt.Errorf and errors}
            - {pkg: math/rand$, desc: use math/rand/v2}
    dupword:
      # «waited for for ever» is English.
      ignore: [for]
    errcheck:
      exclude-functions:
        # A write to the terminal that fails has nobody to tell.
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
        # What was only read has nothing to lose.
        - (io.Closer).Close
    exhaustive:
      # Whoever looks for some reasons or actions means no other; an address of no family is of neither.
      ignore-types: ['(reason\.Code|admit\.Action|v1\.AddressType)$']
      # A default branch is a decision about the rest.
      default-signifies-exhaustive: true
    forbidigo:
      forbid:
        - pattern: ^fmt\.Print(|f|ln)$
          msg: write to the stream that was given
    gosec:
      excludes:
        # Names of Secrets are not secrets.
        - G101
        # Paths and programs come from flags of the one who runs the command.
        - G204
        - G304
    govet:
      enable-all: true
      disable:
        # The order of fields is for the reader.
        - fieldalignment
        # An err of an inner scope is plain Go.
        - shadow
    importas:
      no-unaliased: true
      no-extra-aliases: false
      alias:
        - {pkg: k8s.io/api/admissionregistration/v1, alias: admissionregistrationv1}
        - {pkg: k8s.io/api/admission/v1, alias: admissionv1}
        - {pkg: k8s.io/api/apps/v1, alias: appsv1}
        - {pkg: k8s.io/api/core/v1, alias: corev1}
        - {pkg: k8s.io/api/discovery/v1, alias: discoveryv1}
        - {pkg: k8s.io/api/policy/v1, alias: policyv1}
        - {pkg: k8s.io/api/rbac/v1, alias: rbacv1}
        - {pkg: k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1, alias: apiextensionsv1}
        - {pkg: k8s.io/apimachinery/pkg/apis/meta/v1, alias: metav1}
        - {pkg: k8s.io/apimachinery/pkg/api/errors, alias: apierrors}
        - {pkg: sigs.k8s.io/controller-runtime, alias: ctrl}
    lll:
      line-length: 120
      tab-width: 4
    nolintlint:
      require-explanation: true
      require-specific: true
    revive:
      rules:
        - {name: blank-imports}
        - {name: context-as-argument}
        - {name: context-keys-type}
        - {name: dot-imports}
        - {name: early-return}
        - {name: error-naming}
        - {name: error-return}
        - {name: error-strings}
        - {name: exported}
        - {name: increment-decrement}
        - {name: indent-error-flow}
        - {name: package-comments}
        - {name: range}
        - {name: receiver-naming}
        - {name: redefines-builtin-id}
        - {name: superfluous-else}
        - {name: time-naming}
        - {name: unexported-return}
        - {name: unreachable-code}
        - {name: var-declaration}
        - {name: var-naming}
    staticcheck:
      checks:
        - all
        # A selector that names the embedded field says whose field it is.
        - -QF1008
    testifylint:
      disable:
        # What was set is read back: no arithmetic lies between.
        - float-compare
        # Bytes are compared where the bytes matter.
        - encoded-compare
        # An HTTP handler of a test has no other way to tell what it saw.
        - go-require
    usetesting:
      context-background: true
      context-todo: true
  exclusions:
    generated: strict
    rules:
      # A marker of controller-gen and a line of metrics have to be on one line.
      - source: '^\s*(// \+kubebuilder|# HELP |apiserver_\w+\{)'
        linters: [lll]
      # Tests make files and keys of their own, for nobody else to read, on loopback and for as long as they run.
      - path: (_test\.go$|^e2e/|^dr/drtest/)
        linters: [gosec, noctx]
      # Tests and simulations know the types of their own objects: a panic is a failed test.
      - path: (_test\.go$|^e2e/|^dr/drtest/)
        linters: [forcetypeassert]
      # So does the generator that reads our own source.
      - path: ^hack/reference/source\.go$
        linters: [forcetypeassert]
      # A parameter says what a case is about, be it the same in every case.
      - path: (_test\.go$|^dr/drtest/)
        linters: [unparam]
      # A simulation runs once, with one context.
      - path: ^e2e/
        linters: [containedctx]
      # Logs only contain some events.
      - path: (^e2e/|^dr/drtest/|^dr/.*_test\.go$)
        linters: [exhaustive]
      # The demo, the scenarios and the benchmarks write to the terminal.
      - path: (^e2e/|^\.ci/)
        linters: [forbidigo]
      # After an error, admission allows most writes with a warning. Rook also continues after some errors.
      - path: (^webhook/mon_copies\.go$|^e2e/support/rookstandin/operator\.go$)
        linters: [nilerr]

formatters:
  enable: [gci, gofumpt]
  settings:
    gci:
      custom-order: true
      sections: [standard, default, prefix(github.com/rook-clusterset/rook-clusterset)]
    gofumpt:
      module-path: github.com/rook-clusterset/rook-clusterset
      extra-rules: false

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
