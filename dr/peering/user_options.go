package peering

import (
	"context"
	"fmt"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// setting is a value for one of Ceph's options. effect completes a sentence that says why it is set.
type setting struct{ option, value, effect string }

// mirrorDefaults are the settings for the user of a peer's rbd-mirror, apart from the encryption.
var mirrorDefaults = []setting{
	// When a gateway between the sites fails over, open connections can be dropped without a reset. rbd-mirror then
	// waits for the peer's OSDs until this option ends the connection, which takes 15 minutes by default.
	{
		rbd.IdleTimeoutOption, "30",
		"rbd-mirror drops a dead connection after 30 seconds. Connections that are already open keep the old timeout",
	},
	// A snapshot holds up the application's writes until rbd-mirror has answered a few notifications, and each of them
	// queues behind the objects that the daemon has asked for. BenchmarkPauseOnAFullLink measures that.
	{rbd.ConcurrencyOption, "1", "a full link doesn't hold up the writes of your applications for as long"},
}

// userOptions is the plan to set options for one of connect's users. A client gets its options from the cluster that it
// connects to, so they belong in the configuration database of the cluster that has issued the key.
type userOptions struct {
	issuer   Site
	user     string
	settings []setting
}

// missingSettings returns the defaults for which an admin hasn't chosen a value that applies to the user.
func missingSettings(t rbd.Transport, user string, defaults []setting) (missing []setting) {
	for _, s := range defaults {
		if len(t.Settings(user, s.option)) == 0 {
			missing = append(missing, s)
		}
	}
	return missing
}

func (s Site) inspectTransport(ctx context.Context) (rbd.Transport, error) {
	t, err := rbd.InspectTransport(ctx, s.RBD)
	if err != nil {
		return t, fmt.Errorf("read Ceph's options in %s: %w", s.Name, err)
	}
	return t, nil
}

// planOptions plans the options of the link's user.
func (l *Link) planOptions(ctx context.Context, choice Encryption) error {
	issuer, user := l.issued.Issuer, l.issued.Token.user()
	t, err := issuer.inspectTransport(ctx)
	if err != nil {
		return err
	}
	l.encryption = planEncryption(t, user, choice, l.stored.mayBeConnected())
	l.options = userOptions{issuer, user, append(missingSettings(t, user, mirrorDefaults), l.encryption.settings...)}
	return nil
}

func (o userOptions) changes() (changes []string) {
	for _, s := range o.settings {
		changes = append(changes, fmt.Sprintf("set %s for %s in %s, so that %s", s.option, o.user, o.issuer.Name,
			s.effect))
	}
	return changes
}

// apply has to run before the other cluster gets the key, so that the options also apply to the first connections.
func (o userOptions) apply(ctx context.Context) error {
	for _, s := range o.settings {
		if err := o.set(ctx, s.option, s.value); err != nil {
			return err
		}
	}
	return nil
}

func (o userOptions) set(ctx context.Context, option, value string) error {
	if _, err := o.issuer.Toolbox(ctx, nil, "ceph", "config", "set", o.user, option, value); err != nil {
		return fmt.Errorf("set %s in %s: %w", option, o.issuer.Name, err)
	}
	return nil
}
