package verify

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

func TestCanBeTrimmed(t *testing.T) {
	for name, c := range map[string]struct {
		mounter, options string
		isBlock, want    bool
	}{
		"no options":                   {want: true},
		"a raw block volume":           {isBlock: true},
		"notrim without a prefix":      {options: "noshare,notrim"},
		"notrim for the kernel":        {options: "krbd:notrim,noshare;nbd:try-netlink"},
		"a semicolon at the end":       {options: "krbd:notrim;"},
		"capitals and white space":     {options: " KRBD : noshare,notrim\n"},
		"an option with a colon":       {options: "krbd:crush_location=zone:a,notrim"},
		"a later section replaces it":  {options: "notrim;krbd:noshare", want: true},
		"notrim for the other client":  {options: "nbd:notrim", want: true},
		"rbd-nbd with notrim":          {mounter: "rbd-nbd", options: "krbd:noshare;nbd:notrim"},
		"rbd-nbd ignores the kernel's": {mounter: "rbd-nbd", options: "notrim", want: true},
	} {
		t.Run(name, func(t *testing.T) {
			pv := &corev1.PersistentVolume{}
			pv.Spec.CSI = &corev1.CSIPersistentVolumeSource{
				VolumeAttributes: map[string]string{"mounter": c.mounter, "mapOptions": c.options},
			}
			if c.isBlock {
				pv.Spec.VolumeMode = new(corev1.PersistentVolumeBlock)
			}
			require.Equal(t, c.want, canBeTrimmed(pv, rbd.Image{}, nil))
		})
	}
}
