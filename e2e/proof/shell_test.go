package proof_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"regexp"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
)

// access has the mon addresses and the admin key of a Ceph cluster.
type access struct{ monHost, key string }

var keyLine = regexp.MustCompile(`key\s*=\s*(\S+)`)

// readAccess reads them from the Secrets of Rook.
func readAccess(ctx context.Context, c client.Reader, namespace string) (access, error) {
	var config, keyring corev1.Secret
	for name, secret := range map[string]*corev1.Secret{
		"rook-ceph-config": &config, "rook-ceph-admin-keyring": &keyring,
	} {
		if err := c.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, secret); err != nil {
			return access{}, fmt.Errorf("read the credentials of the Ceph cluster in %s: %w", namespace, err)
		}
	}
	key := keyLine.FindSubmatch(keyring.Data["keyring"])
	if key == nil {
		return access{}, errors.New("Secret rook-ceph-admin-keyring has no key")
	}
	return access{monHost: string(config.Data["mon_host"]), key: string(key[1])}, nil
}

// shell runs programs in a pod, with access to a Ceph cluster.
type shell struct {
	node           *node.Node
	namespace, pod string
	access         access
	// timeout is the timeout of a program, 2 minutes by default.
	timeout time.Duration
	// flags are more flags of Ceph, each after a blank.
	flags string
}

func (s shell) Run(ctx context.Context, stdin io.Reader, args ...string) (string, error) {
	return s.node.Exec(ctx, s.namespace, s.pod, "toolbox", stdin, s.command(args)...)
}

// command adds the timeout and the access to the arguments.
func (s shell) command(args []string) []string {
	return append([]string{
		"timeout", "--kill-after=5", strconv.Itoa(int(cmp.Or(s.timeout, 2*time.Minute).Seconds())),
		"env", "CEPH_CONF=/dev/null",
		"CEPH_ARGS=--name=client.admin --mon-host=" + s.access.monHost + " --key=" + s.access.key + s.flags,
	}, args...)
}

// to returns the shell with access to another cluster.
func (s shell) to(a access) shell {
	s.access = a
	return s
}

// at returns the shell with the address of only one mon.
func (s shell) at(mon netip.Addr) shell {
	s.access.monHost = monHost(mon)
	return s
}

// within returns the shell with another timeout.
func (s shell) within(timeout time.Duration) shell {
	s.timeout = timeout
	return s
}

// startToolbox starts a pod with the programs of Ceph, and returns its shell.
func startToolbox(ctx context.Context, n *node.Node, namespace, name string) (shell, error) {
	s := shell{node: n, namespace: namespace, pod: name}
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: s.pod},
		Spec: corev1.PodSpec{
			TerminationGracePeriodSeconds: new(int64(0)),
			Containers: []corev1.Container{{
				Name: "toolbox", Image: node.CephImage, ImagePullPolicy: corev1.PullNever,
				Command: []string{"sleep", "infinity"},
			}},
		},
	}
	if err := n.Client.Create(ctx, pod); err != nil {
		return shell{}, fmt.Errorf("create the toolbox of %s: %w", namespace, err)
	}
	_, err := n.Kubectl(ctx, nil, "-n", namespace, "wait", "--for=condition=Ready", "pod/"+s.pod,
		"--timeout="+process.HangTimeout.String())
	return s, err
}
