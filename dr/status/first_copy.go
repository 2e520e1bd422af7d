package status

import "github.com/rook-clusterset/rook-clusterset/dr/rbd"

// addFirstCopy passes on what the agent of the original has measured, unless that copy has ended since.
func addFirstCopy(v *verdict) {
	for _, d := range v.seen.Directions() {
		isReceiving := d.Here.IsRead && d.Here.Image.Phase() == rbd.FirstCopy
		if v.Agent == nil && isReceiving && !d.There.Agent.IsSilent {
			v.FirstCopy = d.There.Agent.Record.FirstCopy
		}
	}
}
