package controlplane

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync"
	"sync/atomic"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// egress simulates kube-proxy. An egress selector makes the API server send all connections to Services through it, and
// egress forwards them to processes on loopback.
type egress struct {
	socket string
	server *http.Server
	// services reads the Services. It is nil until the API server runs.
	services atomic.Pointer[client.WithWatch]

	mu       sync.Mutex
	backends map[types.NamespacedName][]string
	// known has the Services by ClusterIP. Like kube-proxy, it keeps them while the API server is down.
	known       map[string]types.NamespacedName
	connections int
}

func startEgress(socket string) (*egress, error) {
	listener, err := (&net.ListenConfig{}).Listen(context.Background(), "unix", socket)
	if err != nil {
		return nil, fmt.Errorf("start the egress proxy: %w", err)
	}
	e := &egress{socket: socket, backends: map[types.NamespacedName][]string{}}
	e.server = &http.Server{Handler: e}
	go func() { _ = e.server.Serve(listener) }()
	return e, nil
}

func (e *egress) configuration() string {
	return fmt.Sprintf(`apiVersion: apiserver.k8s.io/v1beta1
kind: EgressSelectorConfiguration
egressSelections:
- name: cluster
  connection:
    proxyProtocol: HTTPConnect
    transport:
      uds:
        udsName: %s
`, e.socket)
}

// Route sets the endpoints of a Service for the API server, as addresses on loopback. Like kube-proxy, each connection
// uses one of them without a retry, and existing connections stay open.
func (p *Plane) Route(service types.NamespacedName, backends ...string) {
	p.egress.mu.Lock()
	defer p.egress.mu.Unlock()
	p.egress.backends[service] = backends
}

// ServeHTTP implements the HTTP method CONNECT.
func (e *egress) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	out, err := e.dial(r.Context(), r.Host)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadGateway)
		return
	}
	defer func() { _ = out.Close() }()
	in, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	defer func() { _ = in.Close() }()
	if _, err := io.WriteString(in, "HTTP/1.1 200 Connection established\r\n\r\n"); err != nil {
		return
	}
	done := make(chan struct{}, 2)
	go func() { _, _ = io.Copy(out, buffered); done <- struct{}{} }()
	go func() { _, _ = io.Copy(in, out); done <- struct{}{} }()
	<-done
}

func (e *egress) dial(ctx context.Context, address string) (net.Conn, error) {
	service, err := e.serviceAt(ctx, address)
	if err != nil {
		return nil, err
	}
	e.mu.Lock()
	backends := e.backends[service]
	e.connections++
	connections := e.connections
	e.mu.Unlock()
	if len(backends) == 0 {
		return nil, fmt.Errorf("dial Service %s: no endpoints available", service)
	}
	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", backends[connections%len(backends)])
	if err != nil {
		return nil, fmt.Errorf("dial Service %s: %w", service, err)
	}
	return conn, nil
}

func (e *egress) serviceAt(ctx context.Context, address string) (types.NamespacedName, error) {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return types.NamespacedName{}, fmt.Errorf("dial %s: %w", address, err)
	}
	e.mu.Lock()
	service := e.known[host]
	e.mu.Unlock()
	services := e.services.Load()
	switch {
	case service.Name != "":
		// The API server opens many connections. To list all Services for each would be expensive.
		return service, nil
	case services == nil:
		return types.NamespacedName{}, errors.New("the API server does not run yet")
	}
	var all corev1.ServiceList
	if err := (*services).List(ctx, &all); err != nil {
		return types.NamespacedName{}, fmt.Errorf("dial %s: list the Services: %w", address, err)
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.known = map[string]types.NamespacedName{}
	for i := range all.Items {
		e.known[all.Items[i].Spec.ClusterIP] = client.ObjectKeyFromObject(&all.Items[i])
	}
	if service, ok := e.known[host]; ok {
		return service, nil
	}
	return types.NamespacedName{}, fmt.Errorf("dial %s: no Service has this address", address)
}
