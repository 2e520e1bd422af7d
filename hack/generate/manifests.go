package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
)

const (
	chart  = "manifests/chart"
	header = "# Generated from manifests/chart by `go generate`. Do not edit."
)

var (
	chartVersion = regexp.MustCompile(`(?m)^version: .*$`)
	appVersion   = regexp.MustCompile(`(?m)^appVersion: .*$`)
	// separator is what Helm prints before each object.
	separator = regexp.MustCompile(`\n*---\n# Source: .*\n+`)
)

// writeVersion copies the file VERSION to the chart.
func writeVersion() error {
	text, err := os.ReadFile("VERSION")
	if err != nil {
		return err
	}
	version := strings.TrimSpace(string(text))
	file := filepath.Join(chart, "Chart.yaml")
	if text, err = os.ReadFile(file); err != nil {
		return err
	}
	updated := chartVersion.ReplaceAllLiteralString(string(text), "version: "+strings.TrimPrefix(version, "v"))
	return write(file, appVersion.ReplaceAllLiteralString(updated, "appVersion: "+version))
}

// writeManifests renders the chart with its default values.
func writeManifests(ctx context.Context) error {
	directory, err := assets.Helm(ctx)
	if err != nil {
		return err
	}
	helm := filepath.Join(directory, "helm")
	install, err := render(ctx, helm, "--set=createNamespace=true", "--set=agent.enabled=false")
	if err != nil {
		return err
	}
	policy, err := render(ctx, helm, "--api-versions=admissionregistration.k8s.io/v1/MutatingAdmissionPolicy",
		"--show-only=templates/keep-addresses.yaml", "--show-only=templates/move-mon.yaml")
	if err != nil {
		return err
	}
	agent, err := render(ctx, helm, "--set=manager.enabled=false")
	if err != nil {
		return err
	}
	monitoring, err := render(ctx, helm, "--set=monitoring.enabled=true",
		"--show-only=templates/service-monitor.yaml", "--show-only=templates/prometheus-rbac.yaml",
		"--show-only=templates/prometheus-rule.yaml", "--show-only=templates/dashboard.yaml")
	if err != nil {
		return err
	}
	agentMonitoring, err := render(ctx, helm, "--set=monitoring.enabled=true",
		"--show-only=templates/agent-monitoring.yaml")
	if err != nil {
		return err
	}
	const needsOperator = " It needs the CRDs of the Prometheus operator.\n"
	const requirements = " Install cert-manager and create the namespace rook-ceph first.\n"
	return errors.Join(
		write("manifests/install.yaml", header+requirements+install),
		write("manifests/agent.yaml", header+" The volume agent for the CephCluster in rook-ceph.\n"+agent),
		write("manifests/monitoring.yaml", header+needsOperator+monitoring),
		write("manifests/agent-monitoring.yaml", header+needsOperator+agentMonitoring),
		write("manifests/keep-addresses.yaml", header+"\n"+policy),
	)
}

func render(ctx context.Context, helm string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, helm,
		append([]string{"template", v1alpha1.Name, chart, "--namespace=" + v1alpha1.Name}, args...)...)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("render the chart: %w", err)
	}
	objects := separator.Split(string(out), -1)[1:]
	return strings.TrimSpace(strings.Join(objects, "\n---\n")) + "\n", nil
}
