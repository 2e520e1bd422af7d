package agent

import (
	"context"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/progress"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// usageTimeout limits the time that a round spends on finding out how much data the new first copies have.
const usageTimeout = 5 * time.Second

// firstCopy is what the agent remembers about a first copy of one of its primary images.
type firstCopy struct {
	usage   rbd.Usage
	samples progress.Samples
}

// firstCopies has the first copies that are under way, by the ID of the receiving image.
type firstCopies map[string]firstCopy

// measureFirstCopies takes a sample of each first copy, for volume status. The agent of the original does so, because
// it can read that image without using the link.
func (r *round) measureFirstCopies(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, usageTimeout)
	defer cancel()
	underWay := firstCopies{}
	for _, v := range r.volumes {
		received := v.To.Image
		if v.role != PrimaryRole || !v.seen.Sites[1].IsRead || received.Phase() != rbd.FirstCopy {
			continue
		}
		c, isKnown := r.firstCopies[received.ID]
		if !isKnown {
			if ctx.Err() != nil {
				continue
			}
			// After a failure, this copy has no estimate. Another attempt could delay every round.
			c.usage, _ = v.From.Pool().Usage(ctx, v.From.OpenName())
		}
		if amount := progress.Below(c.usage, received.CopiedOffset()); amount.TotalBytes > 0 {
			c.samples = c.samples.With(progress.Sample{Time: r.now, Bytes: amount.DoneBytes})
			v.firstCopy = new(c.samples.Estimate(amount))
		}
		underWay[received.ID] = c
	}
	r.firstCopies = underWay
}
