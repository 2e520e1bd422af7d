version: 2
updates:
  # The patterns cover each go.mod. A group updates a library in all modules at once, because the test programs and Helm must have the
  # versions of the product (`make verify` compares them).
  - package-ecosystem: gomod
    directories: ["/", "/hack/tools", "/e2e/support/assets/*", "/.ci/tools/*"]
    allow:
      - dependency-type: direct
      # go.mod marks the module of a tool as indirect, so Dependabot would skip these.
      - {dependency-name: github.com/containerd/containerd/v2, dependency-type: all}
      - {dependency-name: github.com/golangci/golangci-lint/v2, dependency-type: all}
      - {dependency-name: github.com/rhysd/actionlint, dependency-type: all}
      - {dependency-name: go.etcd.io/etcd/server/v3, dependency-type: all}
      - {dependency-name: golang.org/x/vuln, dependency-type: all}
      - {dependency-name: golang.org/x/vulndb, dependency-type: all}
      - {dependency-name: k8s.io/kubernetes, dependency-type: all}
      - {dependency-name: sigs.k8s.io/controller-runtime/tools/setup-envtest, dependency-type: all}
      - {dependency-name: sigs.k8s.io/controller-tools, dependency-type: all}
    schedule:
      interval: weekly
    commit-message:
      prefix: deps
    groups:
      kubernetes:
        patterns: ["k8s.io/*", "sigs.k8s.io/*"]
      go:
        patterns: ["*"]
        exclude-patterns: ["k8s.io/*", "sigs.k8s.io/*"]
  # Dependabot updates the commit of an action together with the release in its comment.
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
    commit-message:
      prefix: ci
    groups:
      actions:
        patterns: ["*"]
