package sites

import "github.com/rook-clusterset/rook-clusterset/e2e/support/rig"

// InAgent returns the command that runs a program of Ceph in the agent's pod, with the key for the peer.
func InAgent(context string) string {
	return "kubectl --context " + context + " -n rook-ceph exec deployment/rook-clusterset-agent -c agent -- " +
		`bash -c 'CEPH_CONF=$(echo /tmp/ceph*/peer/ceph.conf) CEPH_ARGS=--id=$(cat /etc/agent/peer/userID) "$@"' - `
}

// KillAgent deletes the pod of an agent without a grace period.
func KillAgent(t rig.Terminal, context string) {
	t.Run("kubectl --context " + context + " -n rook-ceph delete pod --grace-period=0 --force " +
		"-l app.kubernetes.io/name=rook-clusterset-agent")
}
