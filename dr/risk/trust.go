package risk

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/dr/mapping"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// ConcludeMirrored ends the work on a volume whose side To has a complete copy, as detail says. It refuses a copy that
// is known to be damaged. What else keeps the volume from being protected is a warning, because running the command
// again wouldn't help.
func ConcludeMirrored(ctx context.Context, r *run.Runner, v *volume.Volume, detail string) error {
	last, err := records.ReadVerification(ctx, v.Sides()...)
	if err != nil {
		return err
	}
	if last != nil && last.Result == volume.Different {
		return last.CheckNotDamaged()
	}
	needs := []error{checkRemapDone(ctx, v.From, last)}
	for _, s := range v.Sides() {
		site := observe.Tools(ctx, s)
		needs = append(needs, mapping.Check(s.PV, v.From.Image, s.Cluster.Name), site.CheckAgent(),
			CheckAgentReads(site, v.To.Cluster.Name), CheckAgentImage(site), CheckToolbox(site))
	}
	state := "protected"
	for _, need := range needs {
		switch {
		case obstacle.IsRefused(need):
			r.WarnOfState(v, need)
			state = "mirrored, but not protected yet"
		case need != nil:
			return need
		}
	}
	r.Conclude(v, "%s: %s", state, detail)
	return nil
}

func checkRemapDone(ctx context.Context, s *volume.Side, last *records.Verification) error {
	stored, _, err := records.Remaps.Get(ctx, s, s.ImageName)
	remap := stored.For(s.Image)
	if err != nil || remap.IsDone(last) {
		return err
	}
	if err := observe.CheckRemapped(ctx, s, remap); err != nil {
		return err
	}
	return mapping.ErrUnverified
}
