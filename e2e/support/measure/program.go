// Package measure is shared by the programs bench and stress: CephClusters with Deployments of real size, the resource
// usage of replicas, and reports with limits.
package measure

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
)

const shortTimeout = 25 * time.Minute

// Program is a command that measures in sections, and reports the results.
type Program struct {
	Report
	// Short excludes the long sections.
	Short bool
	// Timeout is the timeout without -short.
	Timeout time.Duration
	// Sections run in this order.
	Sections []Section
	// End stops what the sections share. It can be nil.
	End func() error
}

// Section measures one or more tables.
type Section struct {
	Name string
	Run  func(context.Context) error
	// Long sections run with -short only if -only names them.
	Long bool
}

// Main parses the flags, runs the selected sections, and exits with code 1 if one fails or exceeds a limit.
func (p *Program) Main() {
	var names []string
	for _, section := range p.Sections {
		names = append(names, section.Name)
	}
	flag.BoolVar(&p.Short, "short", false, "measure less, in a few minutes")
	only := flag.String("only", "", "sections to run, separated by commas: "+strings.Join(names, ",")+" (default all)")
	flag.Parse()
	ctrl.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	p.Out = os.Stdout
	if err := p.run(*only); err != nil {
		fmt.Fprintln(os.Stderr, "error:", err)
		os.Exit(1)
	}
	if !p.Conclude() {
		os.Exit(1)
	}
}

func (p *Program) run(only string) (err error) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	timeout := p.Timeout
	if p.Short {
		timeout = shortTimeout
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if p.End != nil {
		defer func() { err = errors.Join(err, p.End()) }()
	}
	p.Machine()
	for _, section := range p.Sections {
		if only == "" && p.Short && section.Long ||
			only != "" && !slices.Contains(strings.Split(only, ","), section.Name) {
			continue
		}
		if err := section.Run(ctx); err != nil {
			return fmt.Errorf("section %s: %w", section.Name, err)
		}
	}
	return nil
}
