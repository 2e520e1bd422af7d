package crds

import (
	"context"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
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
				pods.Items = append(pods.Items[:0], corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: strconv.Itoa(page)}})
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
