package advice

import "strings"

// Site is a Ceph cluster as the connect command selects it.
type Site struct{ Context, Namespace string }

// OpenWayBack returns the command after which the two clusters mirror the pool in both directions.
func OpenWayBack(first, second Site, pool string) Command {
	words := []string{first.Context, second.Context, "-n", first.Namespace}
	if second.Namespace != "" && second.Namespace != first.Namespace {
		words = append(words, "--peer-namespace", second.Namespace)
	}
	return connectCommand(append(words, "--pool", pool, "--open-way-back"))
}

// CloseWayBack returns the command after which the peer of the pool can't write to the protected cluster.
func CloseWayBack(protected Site, pool string) Command {
	return connectCommand([]string{protected.Context, "-n", protected.Namespace, "--pool", pool, "--close-way-back"})
}

// connectCommand quotes its arguments, because the name of a context can contain any character.
func connectCommand(args []string) Command {
	for i := range args {
		args[i] = quote(args[i])
	}
	return Command{text: "kubectl rook-clusterset connect " + strings.Join(args, " "), place: inBoth, isPlain: true}
}

// SharedKeyInUse warns that a cluster fetches a pool with the token that Rook has created in the other cluster.
func SharedKeyInUse(cluster, pool string) Warning {
	return Warning{
		Subject: "pool " + pool + " in " + cluster,
		Text:    "it uses Rook's own peer token, whose key can read and change all pools of the other cluster",
		Remedy:  "The connect command replaces it with a key for this pool alone (" + Docs + sharedKeyPage + ").",
	}
}

// SharedKeySeen warns that a peer has seen the key in Rook's own token for a cluster, which is still valid. pools are
// those that still use it.
func SharedKeySeen(cluster string, pools []string) Warning {
	remedy := "To rotate it, raise"
	if len(pools) > 0 {
		remedy = "Run connect for the pools that still use it: " + strings.Join(pools, ", ") + ". Then raise"
	}
	return Warning{
		Subject: cluster, Text: "a peer has seen Rook's key for all pools of this cluster, and that key is still valid",
		Remedy: remedy + " spec.security.cephx.rbdMirrorPeer.keyGeneration in the CephCluster, and run connect " +
			"again (" + Docs + "set-up/connect.md#rotate-the-keys).",
	}
}

// EncryptionPage explains the encryption of the data that is mirrored.
const EncryptionPage = Docs + "set-up/connect.md#encryption"

const sharedKeyPage = "set-up/connect.md#pools-that-use-rooks-own-tokens"
