package peering

import (
	"context"
	"fmt"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// Encryption is the user's choice of whether the data is encrypted between the sites.
type Encryption int

// The values of Encryption.
const (
	// EncryptByDefault encrypts unless an admin has chosen otherwise.
	EncryptByDefault Encryption = iota
	// Encrypt also overrides such a choice.
	Encrypt
	// DoNotEncrypt stores that choice, by giving connect's users Ceph's default modes as a value of their own.
	DoNotEncrypt
)

// secureAfterRestart is a user's value of rbd.ClientModeOption while its rbd-mirror may still have connections in clear
// text. Ceph reads it like rbd.SecureMode, but rbd.Transport.Encrypts doesn't. So after an interruption, volume status
// keeps reporting the problem, and the next run restarts the daemon.
const secureAfterRestart = rbd.SecureMode + " " + rbd.SecureMode

// encryptionPlan is what connect does about the encryption of one user's connections.
type encryptionPlan struct {
	settings []setting
	// needsRestart is true if the settings only cover all connections once the client has restarted.
	needsRestart bool
	// isOptedOut is true if an admin has allowed clear text. Otherwise, obstacle says why the data can't be encrypted,
	// or is empty, and remedy says how to change that.
	isOptedOut       bool
	obstacle, remedy string
}

// planEncryption decides about one user. mayBeConnected is true if a client that has to be restarted uses its key.
func planEncryption(t rbd.Transport, user string, choice Encryption, mayBeConnected bool) encryptionPlan {
	switch {
	case choice != Encrypt && t.IsOptedOut(user):
		return encryptionPlan{isOptedOut: true}
	case choice == DoNotEncrypt:
		return encryptionPlan{isOptedOut: true, settings: []setting{
			{rbd.ClientModeOption, rbd.DefaultModes, "it may read without encryption"},
		}}
	case t.Obstacle() != "":
		return encryptionPlan{obstacle: t.Obstacle(), remedy: "Let that daemon use encryption"}
	case t.OwnClientModes(user) == rbd.SecureMode:
		return encryptionPlan{}
	}
	for _, e := range t.Settings(user, rbd.ClientModeOption) {
		if choice == EncryptByDefault && rbd.AllowsClearText(e.Value) && !t.EnforcesEncryption() {
			return encryptionPlan{
				obstacle: fmt.Sprintf("%s allows clear text in the %s section of Ceph's configuration", e.Name,
					e.Section),
				remedy: "Add --encrypt to override that for mirroring",
			}
		}
	}
	value, needsRestart := rbd.SecureMode, mayBeConnected && !t.EnforcesEncryption()
	if needsRestart {
		value = secureAfterRestart
	}
	return encryptionPlan{needsRestart: needsRestart, settings: []setting{
		{rbd.ClientModeOption, value, "the data that it reads is encrypted"},
	}}
}

// UnencryptedError means that a mirror can't be encrypted, and that the user hasn't opted out.
type UnencryptedError struct{ link *Link }

func (e UnencryptedError) Error() string {
	l := e.link
	return fmt.Sprintf("%s: %s. %s", l, l.describeObstacle(), l.encryptionRemedy())
}

func (l *Link) describeObstacle() string {
	return fmt.Sprintf("the data from %s can't be encrypted, because %s there", l.issued.Issuer.Name,
		l.encryption.obstacle)
}

func (l *Link) encryptionRemedy() string {
	return l.encryption.remedy + ", or add --no-encryption if the link between the sites is private (" +
		advice.EncryptionPage + ")"
}

// checkEncryption refuses links that can't be encrypted, if the mirror is new or the user has demanded encryption. An
// existing mirror only gets a warning, because it would stop altogether if its tokens couldn't be renewed.
func checkEncryption(links []*Link, isRequired bool) error {
	for _, l := range links {
		switch {
		case l.encryption.obstacle == "":
		case isRequired:
			return UnencryptedError{l}
		default:
			l.Warnings = append(l.Warnings,
				advice.Warning{Subject: l.String(), Text: l.describeObstacle(), Remedy: l.encryptionRemedy() + "."})
		}
	}
	return nil
}

// IsOptedOut returns whether an admin has allowed the link to use clear text.
func (l *Link) IsOptedOut() bool { return l.encryption.isOptedOut }

// StartsEncrypting returns whether Apply is going to encrypt a link that is in use.
func (l *Link) StartsEncrypting() bool { return l.encryption.needsRestart }

// markEncrypted records that rbd-mirror has restarted since its user has demanded encryption.
func (l *Link) markEncrypted(ctx context.Context) error {
	if !l.encryption.needsRestart {
		return nil
	}
	return l.options.set(ctx, rbd.ClientModeOption, rbd.SecureMode)
}
