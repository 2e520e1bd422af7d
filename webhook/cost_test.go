package webhook

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
)

func costOf(t *testing.T, review string) int64 {
	t.Helper()
	total, err := cost([]byte(review))
	require.NoError(t, err)
	return total
}

func reviewWith(object string) string { return `{"request":{"object":` + object + `}}` }

func TestCostCoversTheDecodedObject(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	lists := []string{
		`{"containers":[%s]}`, `{"volumes":[%s]}`, `{"containers":[{"env":[%s]}]}`, `{"ephemeralContainers":[%s]}`,
	}
	for range 30 {
		entry := []string{`null`, `{}`, `0`, `""`, `[]`, ` true `}[random.IntN(6)]
		entries := strings.Repeat(entry+",", 2000+random.IntN(4000)) + entry
		object := `{"spec":{"template":{"spec":` + fmt.Sprintf(lists[random.IntN(len(lists))], entries) + `}}}`
		var before, after runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&before)
		decoded := &appsv1.Deployment{}
		_ = json.Unmarshal([]byte(object), decoded)
		runtime.GC()
		runtime.ReadMemStats(&after)
		runtime.KeepAlive(decoded)
		require.Greater(t, costOf(t, reviewWith(object))+freeCost, int64(after.HeapAlloc)-int64(before.HeapAlloc),
			object[:80])
	}
}

func TestReviewThatCostsTooMuchIsNeverAccepted(t *testing.T) {
	long := strings.Repeat("k", 2*maxLogged)
	for name, review := range map[string]string{
		"null containers":   reviewWith(`{"containers":[` + strings.Repeat("null,", 90_000) + `null]}`),
		"text that expands": reviewWith(`{"a":"` + strings.Repeat("<", 2<<20) + `"}`),
		"uid":               `{"request":{"uid":"` + long + `"}}`,
		"namespace":         `{"request":{"namespace":"` + long + `"}}`,
		"user":              `{"request":{"userInfo":{"username":"` + long + `"}}}`,
		"resource":          `{"request":{"resource":{"group":"` + long + `"}}}`,
		"kind of review":    `{"kind":"` + long + `"}`,
		"a similar name":    `{"request":{"objects":"` + long + `"}}`,
	} {
		require.Greater(t, costOf(t, review), int64(maxCost), name)
	}
}

func TestLongValuesThatAreNotLoggedAreAccepted(t *testing.T) {
	long := strings.Repeat("k", 8*maxLogged)
	for _, review := range []string{
		reviewWith(`{"data":{"a":"` + long + `"}}`),
		reviewWith(`{"data":"` + strings.Repeat(`[{\"a\":[\"b\",\"c\"]},`, 4000) + `"}`),
		`{"request":{"userInfo":{"groups":["` + long + `"],"extra":{"token":["` + long + `"]}}}}`,
	} {
		require.EqualValues(t, minCost, costOf(t, review))
	}
}

func TestMessageIsShortAndPrintable(t *testing.T) {
	message := quoted(strings.Repeat("\x1b`", 1<<20))
	require.Less(t, len(message), maxMessage+10)
	require.NotContains(t, message, "\x1b")
	require.NotContains(t, message, "`")
}
