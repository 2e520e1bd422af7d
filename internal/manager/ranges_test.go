package manager

import (
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"
)

func TestFlagsOfRanges(t *testing.T) {
	const delegated = "--range-mode=delegated"
	for name, c := range map[string]struct {
		args []string
		want string
	}{
		"routed": {args: []string{"--range-cidr=10.200.0.0/16,fd00:200::/32", "--fallback-cidr=242.0.0.0/16"}},
		"delegated": {args: []string{
			delegated, "--load-balancer-class=example.com/lb", "--load-balancer-traffic-policy=Local",
			`--load-balancer-annotation=projectcalico.org/loadBalancerIPs=["{ip}"]`,
		}},
		"an address as range": {[]string{"--fallback-cidr=242.0.0.0"}, `--fallback-cidr "242.0.0.0" is not a range`},
		"an unknown mode":     {[]string{"--range-mode=bgp"}, "must be routed or delegated"},
		"an unknown policy":   {[]string{"--load-balancer-traffic-policy=local"}, "must be Cluster or Local"},
		"Local while routed":  {[]string{"--load-balancer-traffic-policy=Local"}, "drops packets"},
		"a class while routed": {
			[]string{"--load-balancer-class=example.com/lb"}, "have no effect in routed mode",
		},
		"our class while delegated": {
			[]string{delegated, "--load-balancer-class=rook-clusterset.io/routed"},
			"must be the class of your load balancer",
		},
		"an annotation without a value": {[]string{delegated, "--load-balancer-annotation=a.io/ip"}, "form KEY=VALUE"},
		"an annotation of ours": {
			[]string{delegated, "--load-balancer-annotation=rook-clusterset.io/address={ip}"}, "of your load balancer",
		},
	} {
		t.Run(name, func(t *testing.T) {
			var o Options
			flags := pflag.NewFlagSet("", pflag.ContinueOnError)
			o.AddFlags(flags)
			require.NoError(t, flags.Parse(c.args))
			if c.want == "" {
				require.NoError(t, o.validate())
			} else {
				require.ErrorContains(t, o.validate(), c.want)
			}
		})
	}
}
