package main

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
)

// responses counts the results of requests.
type responses struct {
	mu    sync.Mutex
	count map[string]int
}

func (a *responses) add(result string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.count[result]++
}

func (a *responses) String() string {
	var all []string
	for _, result := range slices.Sorted(maps.Keys(a.count)) {
		all = append(all, fmt.Sprintf("%s: %d", result, a.count[result]))
	}
	return strings.Join(all, ", ")
}

// postAtOnce sends count reviews of the given size to each replica.
func postAtOnce(count, size int) func(context.Context, *environment) (string, error) {
	return func(ctx context.Context, e *environment) (string, error) {
		return postEach(ctx, e, count, "/mutate-deployment", "application/json", review(size))
	}
}

// review returns an AdmissionReview of an OSD with the given size.
func review(size int) []byte {
	const front = `{"kind":"AdmissionReview","apiVersion":"admission.k8s.io/v1","request":{"uid":"u",` +
		`"operation":"CREATE","namespace":"rook-stress","name":"rook-ceph-osd-7","kind":{"group":"apps",` +
		`"version":"v1","kind":"Deployment"},"object":{"kind":"Deployment","apiVersion":"apps/v1",` +
		`"metadata":{"name":"rook-ceph-osd-7","namespace":"rook-stress","labels":{"app":"rook-ceph-osd",` +
		`"ceph-osd-id":"7"}},"spec":{"template":{"spec":{"containers":[{"name":"osd","args":["`
	const back = `"]}]}}}}}}`
	const argument = `x","`
	body := []byte(front)
	for len(body)+len(argument)+len(back) <= size {
		body = append(body, argument...)
	}
	body = append(body, bytes.Repeat([]byte("x"), size-len(body)-len(back))...)
	return append(body, back...)
}

// postYAML sends YAML that expands to a very large document.
func postYAML(ctx context.Context, e *environment) (string, error) {
	text := []byte("a: &a [x,x,x,x,x,x,x,x]\n")
	for i := range 8 {
		next, last := rune('b'+i), rune('a'+i)
		text = fmt.Appendf(text, "%c: &%c [%s]\n", next, next, strings.Repeat(fmt.Sprintf("*%c,", last), 8))
	}
	yaml, err := postEach(ctx, e, manyBodies/2, "/mutate-deployment", "application/yaml", text)
	if err != nil {
		return "", err
	}
	asJSON, err := postEach(ctx, e, manyBodies/2, "/mutate-deployment", "application/json", text)
	if err == nil && (strings.Contains(yaml, "200") || strings.Contains(asJSON, "200")) {
		err = errors.New("a replica accepted YAML")
	}
	return yaml + "; as JSON: " + asJSON, err
}

func postEach(ctx context.Context, e *environment, count int, path, contentType string, body []byte) (string, error) {
	responses := responses{count: map[string]int{}}
	writers, writeCtx := errgroup.WithContext(ctx)
	for _, pod := range e.pods.active() {
		for range count {
			writers.Go(func() error {
				result, err := post(writeCtx, pod.WebhookURL(path), contentType, body)
				if err != nil {
					result = "closed by the replica"
				}
				responses.add(result)
				return ctx.Err()
			})
		}
	}
	err := writers.Wait()
	return responses.String(), err
}

func post(ctx context.Context, to, contentType string, body []byte) (string, error) {
	// Each request uses a new connection, and does not verify the certificate.
	transport := &http.Transport{
		DialContext:     otherClient().DialContext,
		TLSClientConfig: &tls.Config{InsecureSkipVerify: true},
	}
	defer transport.CloseIdleConnections()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, to, bytes.NewReader(body))
	if err != nil {
		return "", fmt.Errorf("send a review: %w", err)
	}
	req.Header.Set("Content-Type", contentType)
	response, err := (&http.Client{Transport: transport, Timeout: callTimeout}).Do(req)
	if err != nil {
		return "", fmt.Errorf("send a review: %w", err)
	}
	defer func() { _ = response.Body.Close() }()
	_, err = io.Copy(io.Discard, response.Body)
	return response.Status, err
}

// stallBodies sends incomplete bodies to each replica, and waits until the replica has closed all connections.
func stallBodies(ctx context.Context, e *environment) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	var mu sync.Mutex
	var longest time.Duration
	refused, late := 0, 0
	var clients sync.WaitGroup
	for _, pod := range e.pods.active() {
		for range stalledBodies {
			clients.Go(func() {
				conn, err := dialTLS(ctx, pod.address())
				if err != nil {
					mu.Lock()
					defer mu.Unlock()
					refused++
					return
				}
				_, _ = io.WriteString(conn, incompleteRequest(100_000))
				started := time.Now()
				untilClosed(ctx, conn)
				mu.Lock()
				defer mu.Unlock()
				longest = max(longest, time.Since(started))
				if time.Since(started) > maxStall {
					late++
				}
			})
		}
	}
	clients.Wait()
	if longest > maxStall {
		return "", fmt.Errorf("%d of them were not closed within %s, the last after %s", late, maxStall, longest)
	}
	return fmt.Sprintf("the last was closed after %s, %d connections were refused",
		measure.Seconds(longest), refused), nil
}
