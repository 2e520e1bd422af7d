package ending

import "github.com/rook-clusterset/rook-clusterset/api/advice"

// Protect is the Hook of volume protect.
func Protect(from, to string) Hook {
	return func(s Success) advice.Text {
		return advice.Say("%s has the PVCs and the data of %s. To see how old the copies are, run: %s", to,
			s.Volumes, s.command("status", from, to))
	}
}

// Planned is the Hook of a planned failover.
func Planned(from, to string) Hook {
	return func(s Success) advice.Text {
		back := s.command("failover", to, from)
		if !s.HasChanged {
			return advice.Say("%s was already the primary cluster of %s. The cluster that takes over comes second, "+
				"so if that should be %s, run: %s", to, s.Volumes, from, back)
		}
		return advice.Say("%s has taken over %s. %s %s: %s", to, s.Volumes,
			s.ifReady(to, "You can start the applications there."),
			s.caution.Before("To move back later, stop the applications and run"), back)
	}
}

// Forced is the Hook of a forced failover with the newest data.
func Forced(lost, survivor string) Hook {
	return func(s Success) advice.Text {
		if !s.HasChanged {
			return advice.Say("%s was already the primary cluster of %s. To see what is left to do, run: %s", survivor,
				s.Volumes, s.command("status", lost, survivor))
		}
		next := s.ifReady(survivor,
			"Start the applications there, check their data, and send your users to "+survivor+".")
		later := s.caution.Before("When " + lost + " has returned, stop the applications in " + lost + " and run")
		return advice.Say("%s has taken over %s. %s Nothing is mirrored until you fail back. %s: %s", survivor,
			s.Volumes, next, later, s.command("failback", lost, survivor))
	}
}

// ForcedAsOf is the Hook of a forced failover to recovery points. Whether the first cluster needs a resync depends on
// where each volume was primary.
func ForcedAsOf(from, to string) Hook {
	return func(s Success) advice.Text {
		return advice.Say("%s has the earlier data of %s. %s To see whether %s needs a resync, run: %s", to, s.Volumes,
			s.ifReady(to, "You can start the applications there."), from, s.command("status", from, to))
	}
}

// Failback is the Hook of volume failback.
func Failback(returned, survivor string) Hook {
	return func(s Success) advice.Text {
		next := s.ifReady(returned, "Start the applications in "+returned+", and send your users there.")
		return advice.Say("%s has %s back, and mirrors to %s again. %s To check the copies, run: %s", returned,
			s.Volumes, survivor, next, s.command("status", returned, survivor))
	}
}

// Resync is the Hook of volume resync.
func Resync(kept, discarded string) Hook {
	return func(s Success) advice.Text {
		return advice.Say("%s mirrors %s to %s, and the applications can stay where they are. To move them to %s, "+
			"run: %s", kept, s.Volumes, discarded, discarded, s.command("failover", kept, discarded, "--wait-for-stop"))
	}
}

// Verify is the Hook of volume verify.
func Verify(s Success) advice.Text {
	return advice.Say("Both clusters have the same data for %s.", s.Volumes)
}

// Unprotect is the Hook of volume unprotect.
func Unprotect(s Success) advice.Text { return advice.Say("Mirroring has ended for %s.", s.Volumes) }

// Prune is the Hook of volume prune.
func Prune(s Success) advice.Text { return advice.Say("The command has deleted %s.", s.Volumes) }

// Rebind is the Hook of volume rebind.
func Rebind(cluster string) Hook {
	return func(s Success) advice.Text {
		return advice.Say("In %s, new pods now get the mirrored data of %s.", cluster, s.Volumes)
	}
}
