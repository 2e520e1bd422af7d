package exporter

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLeftoverStaysWhileItsDaemonAdvertisesIt(t *testing.T) {
	const former, current, clusterIP = "10.200.1.1", "242.0.0.1", "10.96.0.1"
	for name, c := range map[string]struct {
		advertised, recorded string
		isExported, stays    bool
	}{
		"the address of the former provider":  {former, current, true, true},
		"the same while the record has it":    {former, former, false, true},
		"the address of the current provider": {current, current, true, false},
		"its ClusterIP":                       {clusterIP, former, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			in := input{deployment: deployment(monA, c.advertised), service: monService(monA, clusterIP)}
			in.export.Exists = c.isExported
			in.export.GlobalIP = addr(c.recorded)
			require.Equal(t, c.stays, in.advertisesOtherProvider())
		})
	}
}
