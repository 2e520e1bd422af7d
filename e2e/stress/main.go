// Command stress causes faults and attacks on a real API server while Rook writes. It fails if a wrong address is
// stored, or if more calls fail than allowed. Submariner and the writes of Rook's operator are simulated.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
)

type run struct {
	measure.Program
	rate int
	// objects is the number of objects of each kind in the section "unnamed".
	objects int
	// selected selects faults and attacks by parts of their names, separated by commas.
	selected string
}

func main() {
	r := &run{Name: "stress", Timeout: time.Hour}
	r.Sections = []measure.Section{
		{Name: "faults", Run: r.faults},
		{Name: "dns", Run: r.dns, Long: true},
		{Name: "memory", Run: r.memory},
		{Name: "unnamed", Run: r.unnamed},
		{Name: "tenant", Run: r.tenant, Long: true},
	}
	flag.IntVar(&r.rate, "rate", 50,
		"updates of OSDs per second; a busy machine can send fewer")
	flag.IntVar(&r.objects, "objects", 5000,
		"objects of each kind in the namespace that is not named, without -short")
	flag.StringVar(&r.selected, "fault", "",
		"run only the faults and attacks whose name contains one of these texts, separated by commas")
	utilruntime.Must(apiextensionsv1.AddToScheme(scheme.Scheme))
	utilruntime.Must(v1alpha1.AddToScheme(scheme.Scheme))
	r.Main()
}

func (r *run) faults(ctx context.Context) error {
	title := fmt.Sprintf("Faults, with %d updates and one new OSD per second", r.rate)
	return r.runFaults(ctx, title, false,
		slices.Concat(replicaFaults(), controlPlaneFaults(), sourceFaults(), clientFaults()))
}

func (r *run) dns(ctx context.Context) error {
	return r.runFaults(ctx, "Faults of DNS as the only source, under the same load", true, dnsFaults())
}

func (r *run) runFaults(ctx context.Context, title string, onlyDNS bool, faults []fault) (err error) {
	env, err := newEnvironment(ctx, r.rate, onlyDNS, atOnceNamespaces...)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, env.stop()) }()
	var results []faultResult
	for _, f := range faults {
		if r.Short && f.long || !r.isSelected(f.name) {
			continue
		}
		o, err := env.runFault(ctx, f)
		if err != nil {
			return err
		}
		fmt.Fprintln(r.Out, strings.Join(o.row(), " | "), o.first)
		results = append(results, o)
	}
	report(&r.Report, title, results)
	for _, o := range results {
		if o.baseline {
			sent := float64(o.sent) / (before + o.took + after).Seconds()
			r.Check(sent >= float64(r.rate),
				fmt.Sprintf("without a fault, all updates are sent: %.0f of %d writes per second", sent, r.rate))
		}
	}
	return env.reportFlow(ctx, &r.Report, "under faults")
}

// isSelected reports whether -fault selects the name.
func (r *run) isSelected(name string) bool {
	return r.selected == "" ||
		slices.ContainsFunc(strings.Split(r.selected, ","), func(part string) bool {
			return strings.Contains(name, part)
		})
}
