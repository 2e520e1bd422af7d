package rig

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
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/kubeapi"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
)

// Access has the mon addresses and the admin key of a Ceph cluster.
type Access struct{ MonHost, Key string }

// KeyLine finds the key in a keyring.
var KeyLine = regexp.MustCompile(`key\s*=\s*(\S+)`)

// ReadAccess reads them from the Secrets of Rook.
func ReadAccess(ctx context.Context, c client.Reader, namespace string) (Access, error) {
	var config, keyring corev1.Secret
	for name, secret := range map[string]*corev1.Secret{
		"rook-ceph-config": &config, "rook-ceph-admin-keyring": &keyring,
	} {
		if err := c.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, secret); err != nil {
			return Access{}, fmt.Errorf("read the credentials of the Ceph cluster in %s: %w", namespace, err)
		}
	}
	key := KeyLine.FindSubmatch(keyring.Data["keyring"])
	if key == nil {
		return Access{}, errors.New("there is no key in Secret rook-ceph-admin-keyring")
	}
	return Access{MonHost: string(config.Data["mon_host"]), Key: string(key[1])}, nil
}

// Shell runs programs in a pod, with access to a Ceph cluster.
type Shell struct {
	api            *kubeapi.API
	namespace, pod string
	// Access is empty in Rook's toolbox, which has its own.
	Access Access
	// timeout is the timeout of a program, 2 minutes by default.
	timeout time.Duration
	// Flags are more flags of Ceph, each after a blank.
	Flags string
}

// Run runs a program in the pod, and returns its output.
func (s Shell) Run(ctx context.Context, stdin io.Reader, args ...string) (string, error) {
	return s.api.Exec(ctx, s.namespace, s.pod, "", stdin, s.Command(args)...)
}

// Command adds the timeout and the access to the arguments.
func (s Shell) Command(args []string) []string {
	command := []string{"timeout", "--kill-after=5", strconv.Itoa(int(cmp.Or(s.timeout, 2*time.Minute).Seconds()))}
	if s.Access != (Access{}) {
		command = append(command, "env", "CEPH_CONF=/dev/null",
			"CEPH_ARGS=--name=client.admin --mon-host="+s.Access.MonHost+" --key="+s.Access.Key+s.Flags)
	}
	return append(command, args...)
}

// To returns the shell with access to another cluster.
func (s Shell) To(a Access) Shell {
	s.Access = a
	return s
}

// At returns the shell with the address of only one mon.
func (s Shell) At(mon netip.Addr) Shell {
	s.Access.MonHost = MonHost(mon)
	return s
}

// Within returns the shell with another timeout.
func (s Shell) Within(timeout time.Duration) Shell {
	s.timeout = timeout
	return s
}

// StartToolbox starts a pod with the programs of Ceph, and returns its shell.
func StartToolbox(ctx context.Context, api *kubeapi.API, namespace, name string) (Shell, error) {
	s := Shell{api: api, namespace: namespace, pod: name}
	pod := &corev1.Pod{
		Namespace: namespace, Name: s.pod,
		Spec: corev1.PodSpec{
			TerminationGracePeriodSeconds: new(int64(0)),
			Containers: []corev1.Container{{
				Name: "toolbox", Image: node.CephImage, ImagePullPolicy: corev1.PullNever,
				Command: []string{"sleep", "infinity"},
			}},
		},
	}
	if err := api.Client.Create(ctx, pod); err != nil {
		return Shell{}, fmt.Errorf("create the toolbox of %s: %w", namespace, err)
	}
	_, err := api.Kubectl(ctx, nil, "-n", namespace, "wait", "--for=condition=Ready", "pod/"+s.pod,
		"--timeout="+process.HangTimeout.String())
	return s, err
}

// UseRooksToolbox makes the current pod of Rook's toolbox the shell.
func (c *CephCluster) UseRooksToolbox(ctx context.Context) error {
	pod, err := c.PodOf(ctx, map[string]string{"app": "rook-ceph-tools"})
	if err == nil {
		c.Shell = Shell{api: c.API, namespace: c.Namespace, pod: pod.Name}
	}
	return err
}
