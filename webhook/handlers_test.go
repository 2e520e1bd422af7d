package webhook

import (
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

func TestHandlersAnswerWithoutAServer(t *testing.T) {
	w := newFakeCluster()
	w.exports["rook-ceph-osd-3"] = ready("242.1.255.9")
	h := NewHandlers(w, w, w, Options{Hold: shortHold, MaxHeld: 1})
	response := h.Handle(t.Context(), DeploymentPath, creation(t, osd("3")))
	require.Equal(t, reason.Rewritten, reasonOf(response))
	response = h.Handle(t.Context(), "/elsewhere", creation(t, osd("3")))
	require.Equal(t, int32(http.StatusNotFound), response.Result.Code)
	require.False(t, response.Allowed)
}

func TestChangeEndsAHold(t *testing.T) {
	w := newFakeCluster()
	w.exports["rook-ceph-osd-3"] = waiting()
	h := NewHandlers(w, w, w, Options{Hold: longHold, MaxHeld: 1})
	answer := make(chan reason.Code, 1)
	go func() { answer <- reasonOf(h.Handle(t.Context(), DeploymentPath, creation(t, osd("3")))) }()
	require.Eventually(t, func() bool {
		h.holds.mu.Lock()
		defer h.holds.mu.Unlock()
		return len(h.holds.used) == 1
	}, time.Minute, time.Millisecond)
	w.change(func(w *fakeCluster) { w.exports["rook-ceph-osd-3"] = ready("242.1.255.9") })
	require.Equal(t, rookNamespace, h.Changed(mcs.ServiceExport, &metav1.ObjectMeta{Namespace: rookNamespace}))
	require.Equal(t, reason.Rewritten, <-answer)
}
