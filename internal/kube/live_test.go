package kube

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

func TestListIsPagedAndLimited(t *testing.T) {
	const pageSize, maxPages = 500, 50
	for _, pages := range []int{1, maxPages, maxPages + 1} {
		api := interceptor.NewClient(nil, interceptor.Funcs{
			List: func(_ context.Context, _ client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
				asked, pods := (&client.ListOptions{}).ApplyOptions(opts), list.(*corev1.PodList)
				require.EqualValues(t, pageSize, asked.Limit)
				require.Equal(t, "rook-ceph", asked.Namespace)
				page, _ := strconv.Atoi(asked.Continue)
				pods.Items = append(pods.Items[:0], corev1.Pod{Name: strconv.Itoa(page)})
				pods.Continue = ""
				if page+1 < pages {
					pods.Continue = strconv.Itoa(page + 1)
				}
				return nil
			},
		})
		found := &corev1.PodList{}
		err := Paged{Reader: api, Size: pageSize}.List(t.Context(), found, client.InNamespace("rook-ceph"))
		require.Equal(t, pages > maxPages, err != nil, err)
		require.Len(t, found.Items, min(pages, maxPages))
		for i := range found.Items {
			require.Equal(t, strconv.Itoa(i), found.Items[i].Name)
		}
	}
}

func TestReadIsRepeatedIfTheResponseIsCutOff(t *testing.T) {
	const service = `{"kind": "Service", "apiVersion": "v1", "metadata": {"name": "rook-ceph-osd-0"}}`
	for name, c := range map[string]struct {
		cuts, status, requests int
		fails                  bool
	}{
		"a complete response":            {cuts: 0, status: http.StatusOK, requests: 1},
		"one response is cut off":        {cuts: 1, status: http.StatusOK, requests: 2},
		"every response is cut off":      {cuts: 100, status: http.StatusOK, requests: 5, fails: true},
		"the API server denies the read": {cuts: 0, status: http.StatusForbidden, requests: 1, fails: true},
	} {
		for verb, read := range map[string]func(client.Reader) error{
			"get": func(r client.Reader) error {
				return r.Get(t.Context(), client.ObjectKey{Namespace: "rook-ceph", Name: "rook-ceph-osd-0"},
					&corev1.Service{})
			},
			"list": func(r client.Reader) error { return r.List(t.Context(), &corev1.ServiceList{}) },
		} {
			t.Run(name+", "+verb, func(t *testing.T) {
				var requests atomic.Int64
				server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					body := service
					if strings.HasSuffix(r.URL.Path, "/services") {
						body = `{"kind": "ServiceList", "apiVersion": "v1", "items": [` + service + `]}`
					}
					w.Header().Set("Content-Type", "application/json")
					w.Header().Set("Content-Length", strconv.Itoa(len(body)))
					w.WriteHeader(c.status)
					if requests.Add(1) <= int64(c.cuts) {
						// The server closes the connection, because the body is shorter than announced.
						body = body[:len(body)/2]
					}
					_, _ = io.WriteString(w, body)
				}))
				defer server.Close()
				mapper := meta.NewDefaultRESTMapper(nil)
				mapper.Add(corev1.SchemeGroupVersion.WithKind("Service"), meta.RESTScopeNamespace)
				api, err := client.New(&rest.Config{Host: server.URL}, client.Options{Mapper: mapper})
				require.NoError(t, err)
				err = read(Retrying{api})
				require.Equal(t, c.fails, err != nil, err)
				require.EqualValues(t, c.requests, requests.Load())
			})
		}
	}
}

// A real reset can also discard the header of the response, and then client-go repeats the read itself.
func TestReadIsRepeatedIfTheConnectionIsResetDuringTheResponse(t *testing.T) {
	results := []error{fmt.Errorf("read the response: %w", syscall.ECONNRESET), nil}
	api := interceptor.NewClient(nil, interceptor.Funcs{
		List: func(context.Context, client.WithWatch, client.ObjectList, ...client.ListOption) (err error) {
			err, results = results[0], results[1:]
			return err
		},
	})
	require.NoError(t, Retrying{api}.List(t.Context(), &corev1.ServiceList{}))
}
