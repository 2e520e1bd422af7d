package mapping

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

func pvWith(attributes ...string) *corev1.PersistentVolume {
	source := &corev1.CSIPersistentVolumeSource{VolumeAttributes: map[string]string{}}
	for _, attribute := range attributes {
		key, value, _ := strings.Cut(attribute, "=")
		source.VolumeAttributes[key] = value
	}
	return &corev1.PersistentVolume{Spec: corev1.PersistentVolumeSpec{CSI: source}}
}

func TestCheckNamesWhatTheNextMappingLacks(t *testing.T) {
	for name, c := range map[string]struct{ attribute, ofImage, want string }{
		"nothing is set":             {"", "", "(notrim, noshare), so"},
		"the PV has both":            {"mapOptions=krbd:notrim,noshare", "", ""},
		"each has one":               {"mapOptions=notrim", "ms_mode=secure, noshare", ""},
		"the later option counts":    {"", "noshare,notrim,trim", "(notrim), so"},
		"the PV overrides the image": {"mapOptions=krbd:share", "notrim,noshare", "in east cancel noshare,"},
		"options of another mounter": {"mapOptions=krbd:noshare;nbd:notrim", "", "(notrim), so"},
		"rbd-nbd has no such option": {"mounter=rbd-nbd", "", ""},
	} {
		err := Check(pvWith(c.attribute), rbd.Image{MapOptions: c.ofImage, Features: []string{rbd.LockFeature}}, "east")
		if c.want == "" {
			require.NoError(t, err, name)
		} else {
			require.ErrorContains(t, err, c.want, name)
		}
	}
	require.Equal(t, []string{rbd.LockFeature}, Missing(pvWith("mounter=rbd-nbd"), rbd.Image{}))
}

func TestImageKeepsWhatItWouldInherit(t *testing.T) {
	for _, c := range []struct{ ofImage, own, peer, want string }{
		{"", "", "", "notrim,noshare"},
		{"", "ms_mode=secure", "", "ms_mode=secure,notrim,noshare"},
		{"", "rxbounce,ms_mode=prefer-crc", "queue_depth=8,ms_mode=secure", "rxbounce,ms_mode=secure,notrim,noshare"},
		{"", "ms_mode=secure", "ms_mode=crc", "ms_mode=secure,notrim,noshare"},
		{"", "ms_mode=legacy", "ms_mode=legacy", "ms_mode=legacy,notrim,noshare"},
		{"", "", "ms_mode=crc", "notrim,noshare"},
		{"", "", "ms_mode=misspelled", "notrim,noshare"},
		{"share, queue_depth=8,", "rxbounce", "", "queue_depth=8,notrim,noshare"},
	} {
		got := Safe(rbd.Image{MapOptions: c.ofImage}, Inherited{c.own, c.peer}.Merge())
		require.Equal(t, c.want, got.MapOptions, "%+v", c)
	}
}

func TestLegacyModeInOnlyOneClusterIsRefused(t *testing.T) {
	for _, inherited := range []Inherited{{legacyMode, "ms_mode=secure"}, {"", legacyMode}} {
		require.ErrorContains(t, inherited.Check(rbd.Image{}), "Give both pools the same ms_mode")
		require.NoError(t, inherited.Check(rbd.Image{MapOptions: legacyMode}))
	}
	require.NoError(t, Inherited{legacyMode, legacyMode}.Check(rbd.Image{}))
}

func TestUndoKeepsALaterChange(t *testing.T) {
	edit := Edit{Before: "noshare", After: "noshare,notrim"}
	require.Equal(t, "noshare,rxbounce", edit.Undo("noshare,notrim,rxbounce"))
}

func TestSafeImageLosesNothingAndCanGoBack(t *testing.T) {
	random := rand.New(rand.NewPCG(129, 1))
	all := slices.Concat(modes, []string{"trim", "notrim", "share", "noshare", "rxbounce", "queue_depth=8", ""})
	draw := func() string {
		var options []string
		for range random.IntN(4) {
			options = append(options, all[random.IntN(len(all))])
		}
		return strings.Join(options, ",")
	}
	for range 2000 {
		before, inherited := rbd.Image{MapOptions: draw()}, Inherited{draw(), draw()}
		safe := Safe(before, inherited.Merge())
		require.Empty(t, Missing(pvWith(), safe))
		require.Equal(t, safe, Safe(safe, draw()))
		edit := Edit{Before: before.MapOptions, After: safe.MapOptions}
		require.Equal(t, before.MapOptions, edit.Undo(safe.MapOptions))

		applied := before.MapOptions
		if applied == "" {
			applied = inherited.Own
		}
		require.GreaterOrEqual(t, slices.Index(modes, ModeOf(safe.MapOptions)), slices.Index(modes, ModeOf(applied)))
		kept := slices.DeleteFunc(split(applied),
			func(o string) bool { return isMode(o) || o == "trim" || o == "share" })
		require.Subset(t, split(safe.MapOptions), kept)
	}
}

func TestImageOnlyFollowsAStrongerMode(t *testing.T) {
	for _, c := range []struct{ ofImage, own, peer, want string }{
		{"notrim", "", "", ""},
		{"notrim", "", "ms_mode=secure", "ms_mode=secure"},
		{"notrim", legacyMode, legacyMode, legacyMode},
		{"notrim", legacyMode, "ms_mode=secure", ""},
		{DefaultMode, "ms_mode=secure", "", "ms_mode=secure"},
		{DefaultMode, "ms_mode=crc", "", ""},
		{legacyMode, "ms_mode=secure", "", ""},
		{"", "ms_mode=secure", "", ""},
	} {
		require.Equal(t, c.want, Inherited{c.own, c.peer}.HiddenBy(c.ofImage), "%+v", c)
	}
}
