package webhook

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

// A forced apply deletes an object after a refusal with the reason Invalid or Conflict.
func TestNoRefusalMakesAToolDeleteTheObject(t *testing.T) {
	statusCodes := map[metav1.StatusReason]int32{
		metav1.StatusReasonForbidden:          http.StatusForbidden,
		metav1.StatusReasonServiceUnavailable: http.StatusServiceUnavailable,
	}
	m := newMetrics()
	for _, code := range reason.With(0) {
		result := respond(t.Context(), m, "deployment", admission.Request{}, answer{code: code, refuse: true}).Result
		require.Contains(t, statusCodes, result.Reason, code)
		require.Equal(t, statusCodes[result.Reason], result.Code, code)
	}
}

func TestOnlyADenialSaysThatRookWillRetry(t *testing.T) {
	for name, c := range map[string]struct {
		answer answer
		want   string
	}{
		"a denied daemon":      {answer{code: reason.ExportMissing, refuse: true}, "the cause; Rook will retry"},
		"the denied first mon": {answer{code: reason.FirstMonStored, refuse: true}, "the cause"},
		"an allowed write":     {answer{code: reason.Malformed}, "the cause"},
	} {
		t.Run(name, func(t *testing.T) {
			c.answer.message = "the cause"
			require.Equal(t, c.want, c.answer.clientMessage())
		})
	}
}
