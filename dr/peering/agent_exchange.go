package peering

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// KeyExchange is the plan to give the volume agent of each cluster a read-only key for the other cluster. The agents
// reread their keys, so an exchange never restarts anything. The zero value changes nothing.
//
// In each cluster, the exchange creates a CephClient called the reader, for which Rook generates a key. It then copies
// that key into a Secret in the other cluster, where the agent finds it. An agent without a list of pools also gets the
// CephClient for its own cluster, from which it learns its pools.
type KeyExchange struct {
	// Agents describes the changes in each of the two clusters. It is empty if no keys are exchanged.
	Agents []AgentChanges
	// Warning explains why no keys are exchanged, or what couldn't be read. It is empty if the clusters don't use the
	// agent.
	Warning string

	sides []*agentSide
}

// AgentChanges describes the part of a KeyExchange in one cluster.
type AgentChanges struct {
	// Cluster is the name of the agent's own site, and Peer the name of the site that it gets a key for.
	Cluster, Peer string
	// Changes has a phrase for each write, such as "create Secret x". It is empty if the agent's key is current.
	Changes []string
	// Unlisted are the pools that are being connected, but aren't in the list that the user has given the agent.
	Unlisted []string
}

func (a AgentChanges) String() string { return "Volume agent in " + a.Cluster }

// agentSide is the part of a KeyExchange that takes place in one cluster.
type agentSide struct {
	site Site
	// token is this cluster's peer token. The other agent gets the token's mon addresses along with its key.
	token IssuedToken
	other *agentSide
	peer  agentPeer
	// user is the CephClient of this cluster's own agent.
	user *agentUser
	// readable are the pools that the other agent may read, including the data pools, and reader lets it do so.
	readable []string
	reader   *grant
	// options are those of the reader's user.
	options userOptions
	// secret has this agent's key from an earlier exchange, or is nil.
	secret *corev1.Secret
	// changes describes the writes in this cluster.
	changes []string
}

func noExchange(format string, args ...any) KeyExchange {
	return KeyExchange{Warning: fmt.Sprintf(format, args...)}
}

// PlanKeyExchange plans the exchange between the issuers of two tokens, without writing anything. connecting names the
// pools that are about to be connected, which count as mirrored already. The plan is empty if the user isn't allowed to
// read CephClients.
func PlanKeyExchange(
	ctx context.Context, tokens [2]IssuedToken, connecting []string, choices Choices,
) (KeyExchange, error) {
	var agents [2]*agentUser
	for i, own := range tokens {
		var err error
		agents[i], err = own.Issuer.readAgentUser(ctx)
		switch {
		case apierrors.IsForbidden(err):
			return KeyExchange{}, nil
		case errors.Is(err, errAgentUnknown):
			return noExchange("You aren't allowed to read Deployment %s in %s, so a volume agent there doesn't get "+
				"its pools and keys. If you use the agent, run this command again with that permission.",
				v1alpha1.AgentName, own.Issuer.Name), nil
		case err != nil:
			return KeyExchange{}, err
		}
	}
	if !agents[0].isInstalled && !agents[1].isInstalled {
		return KeyExchange{}, nil
	}
	if i := slices.IndexFunc(agents[:], func(u *agentUser) bool { return !u.isInstalled }); i >= 0 {
		return noExchange("The volume agent is installed in %s but not in %s, so no keys are exchanged for it. It "+
			"needs its counterpart to protect volumes. Install it in %[2]s too, and then run this command again.",
			tokens[1-i].Issuer.Name, tokens[i].Issuer.Name), nil
	}
	return planExchangeBetween(ctx, agents, tokens, connecting, choices)
}

// planExchangeBetween is PlanKeyExchange for two clusters that both have an agent.
func planExchangeBetween(
	ctx context.Context, agents [2]*agentUser, tokens [2]IssuedToken, connecting []string, choices Choices,
) (KeyExchange, error) {
	var sides []*agentSide
	for i, own := range tokens {
		if err := agents[i].planConnection(ctx, connecting, choices.DataPools); err != nil {
			return KeyExchange{}, err
		}
		pools := agents[i].pools
		shared, err := mirroredPoolsAmong(ctx, tokens, pools.names(), connecting)
		if err != nil {
			return KeyExchange{}, err
		}
		if len(shared) == 0 {
			return noExchange("None of the pools of the volume agent in %s is mirrored with %s, so no keys are "+
				"exchanged for the agents. Add %s to its list of pools, and then run this command again.",
				own.Issuer.Name, tokens[1-i].Issuer.Name, strings.Join(connecting, ", ")), nil
		}
		sides = append(sides, &agentSide{
			site: own.Issuer, token: own, user: agents[i],
			readable: slices.Concat(shared, without(pools.dataPools(), shared)),
			peer:     agentPeer{fsid: tokens[1-i].Token.field(fsidField), pools: shared},
		})
	}
	sides[0].other, sides[1].other = sides[1], sides[0]
	for _, side := range sides {
		conflict, err := side.readExisting(ctx)
		if err != nil {
			return KeyExchange{}, err
		}
		if conflict != "" {
			return KeyExchange{Warning: conflict}, nil
		}
	}
	exchange := KeyExchange{sides: sides}
	for _, side := range sides {
		if err := side.planChanges(ctx); err != nil {
			return KeyExchange{}, err
		}
		if err := side.planOptions(ctx, choices.Encryption); err != nil {
			if len(side.changes) > 0 || choices.Encryption != EncryptByDefault {
				return KeyExchange{}, err
			}
			// Confirming that the keys are current must work without access to the toolbox.
			exchange.Warning = fmt.Sprintf("It is unknown whether the volume agents have to encrypt: %v", err)
		}
		exchange.Agents = append(exchange.Agents, AgentChanges{
			Cluster: side.site.Name, Peer: side.other.site.Name, Changes: side.changes,
			Unlisted: without(connecting, side.user.pools.names()),
		})
	}
	return exchange, nil
}

// dataPoolsOfAgent returns the data pools in the CephClient of a volume agent. Unlike the pools that the agent manages,
// they have no cap for the mgr.
func dataPoolsOfAgent(agent *unstructured.Unstructured) []string {
	return without(rook.ClientPools(agent, "osd"), rook.ClientPools(agent, "mgr"))
}

// mirroredPoolsAmong returns those of the pools that the two clusters mirror in either direction, or are about to.
func mirroredPoolsAmong(
	ctx context.Context, tokens [2]IssuedToken, pools, connecting []string,
) (shared []string, _ error) {
	for _, pool := range pools {
		if slices.Contains(connecting, pool) {
			shared = append(shared, pool)
			continue
		}
		var imports, hasPeer [2]bool
		for i, own := range tokens {
			setup, err := own.Issuer.findPoolSetup(ctx, pool)
			if err != nil {
				return nil, err
			}
			imports[i] = len(setup.directions(tokens[1-i].Token)) > 0
			hasPeer[i] = imports[i] || len(setup.mirror.Peers) > 0
		}
		// A token in only one cluster can also be what remains after the other cluster has disconnected the pool.
		if hasPeer == [2]bool{true, true} && slices.Contains(imports[:], true) {
			shared = append(shared, pool)
		}
	}
	return shared, nil
}

// readExisting reads the objects of an earlier exchange. If they belong to somebody else or to a peer that is still
// connected, it returns a message that explains the conflict.
func (a *agentSide) readExisting(ctx context.Context) (conflict string, _ error) {
	found, err := a.site.readKeyObjects(ctx)
	if err != nil {
		return "", err
	}
	if _, foreign := found.splitByCreator(); len(foreign) > 0 {
		return fmt.Sprintf("%s in %s wasn't created by connect, so it is left alone and no keys are exchanged for the "+
			"volume agents. If you don't need it, delete it and run this command again.", foreign[0], a.site.Name), nil
	}
	earlier, exists := found.peer()
	if exists && earlier.fsid != a.peer.fsid {
		isOther := func(peer rbd.MirrorPeer) bool { return !isPeer(peer, a.other.token.Token) }
		for _, pool := range earlier.pools {
			setup, err := a.site.findPoolSetup(ctx, pool)
			if err != nil {
				return "", err
			}
			if slices.ContainsFunc(setup.mirror.Peers, isOther) {
				return fmt.Sprintf("The volume agent in %s already works with the Ceph cluster %s, which is still "+
					"connected through pool %s. An agent can only have one peer, so it keeps that one and won't "+
					"protect any volumes towards %s. To change its peer, disconnect that cluster first.",
					a.site.Name, earlier.fsid, pool, a.other.site.Name), nil
			}
		}
	}
	a.secret = found.secret
	a.reader = newGrant(a.token, a.other.token, v1alpha1.AgentReaderName, found.reader)
	a.reader.caps = rbd.ReaderCaps(a.readable)
	a.reader.purpose = fmt.Sprintf("the agent in %s read %s", a.other.site.Name, strings.Join(a.readable, ", "))
	maps.Copy(a.reader.annotations, a.peer.annotations())
	return "", nil
}

// planChanges describes the writes that Apply is going to make in this cluster.
func (a *agentSide) planChanges(ctx context.Context) error {
	addChange := func(format string, args ...any) { a.changes = append(a.changes, fmt.Sprintf(format, args...)) }
	for _, change := range []string{a.user.change(), a.reader.change()} {
		if change != "" {
			addChange("%s", change)
		}
	}
	secret, peerName := a.secret, a.other.site.Name
	if secret == nil {
		addChange("create Secret %s with a read-only key for %s", v1alpha1.AgentPeerSecretName, peerName)
		return nil
	}
	if a.other.reader.getsNewKey() {
		addChange("renew Secret %s with the new key for %s", secret.Name, peerName)
		return nil
	}
	key, err := a.other.reader.key(ctx)
	switch {
	case obstacle.IsPending(err):
		addChange("renew Secret %s if necessary, once Rook has provided the key in %s", secret.Name, peerName)
	case err != nil:
		return err
	default:
		if outdated := a.outdatedInSecret(key); outdated != "" {
			addChange("renew Secret %s, which has %s", secret.Name, outdated)
		}
	}
	return nil
}

// planOptions plans the encryption of the reader. A running agent already encrypts wherever it can, so it doesn't have
// to restart.
func (a *agentSide) planOptions(ctx context.Context, choice Encryption) error {
	t, err := a.site.inspectTransport(ctx)
	if err != nil {
		return err
	}
	const user = "client." + v1alpha1.AgentReaderName
	a.options = userOptions{a.site, user, planEncryption(t, user, choice, false).settings}
	a.changes = append(a.changes, a.options.changes()...)
	return nil
}

// outdatedInSecret describes what is outdated in the existing Secret, such as "an old key". It returns "" if the Secret
// is current.
func (a *agentSide) outdatedInSecret(key string) string {
	data := a.secret.Data
	stored := partialToken(string(data[v1alpha1.AgentKeyKey]), string(data[v1alpha1.AgentMonHostKey]))
	if outdated := stored.Outdated(a.other.token.Token.with(keyField, key)); outdated != "" {
		return outdated
	}
	if string(data[v1alpha1.AgentUserKey]) != v1alpha1.AgentReaderName {
		return "the wrong user"
	}
	if !a.peer.isRecordedIn(a.secret) {
		return "an old list of pools"
	}
	return ""
}

// Apply writes the readers in both clusters, waits until Rook has generated their keys, and copies each key to the
// other cluster. After an error or an interruption, it is safe to plan and apply again.
func (e KeyExchange) Apply(ctx context.Context, wait Wait) error {
	for _, side := range e.sides {
		if err := side.options.apply(ctx); err != nil {
			return err
		}
		if err := side.reader.write(ctx, wait); err != nil {
			return err
		}
	}
	for _, side := range e.sides {
		key, err := side.other.reader.awaitKey(ctx, wait)
		if err != nil {
			return err
		}
		if err := side.writeSecret(ctx, key); err != nil {
			return fmt.Errorf("write Secret %s in %s: %w", v1alpha1.AgentPeerSecretName, side.site.Name, err)
		}
	}
	// The agents get their pools last. They then log in to both clusters again, and the readers have to be ready.
	for _, side := range e.sides {
		if err := side.user.write(ctx, wait); err != nil {
			return err
		}
	}
	return nil
}

func (a *agentSide) writeSecret(ctx context.Context, key string) error {
	before := a.secret
	if before != nil && a.outdatedInSecret(key) == "" {
		return nil
	}
	secret := &corev1.Secret{
		Namespace: a.site.Namespace, Name: v1alpha1.AgentPeerSecretName, Labels: v1alpha1.ManagedLabels(),
	}
	if before != nil {
		secret = before.DeepCopy()
	}
	annotate(secret, a.peer.annotations())
	secret.Data = map[string][]byte{
		v1alpha1.AgentUserKey:    []byte(v1alpha1.AgentReaderName),
		v1alpha1.AgentKeyKey:     []byte(key),
		v1alpha1.AgentMonHostKey: []byte(a.other.token.Token.field(monHostField)),
	}
	if before == nil {
		return a.site.Client.Create(ctx, secret, client.FieldOwner(v1alpha1.Manager))
	}
	return a.site.Client.Patch(ctx, secret, client.MergeFrom(before), client.FieldOwner(v1alpha1.Manager))
}
