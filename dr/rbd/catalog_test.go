package rbd

import (
	"context"
	"encoding/json"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCatalogNoticesACopyThatFailsWhileAnotherOneStarts(t *testing.T) {
	replaying := "a"
	pool := Pool{Call: func(_ context.Context, request Request) (json.RawMessage, error) {
		switch request.Operation {
		case "image_versions":
			return json.Marshal(map[string]string{"a": "1", "b": "1"})
		case "replaying":
			return json.Marshal([]string{replaying})
		}
		image := Image{ID: request.Args[0].(string), Report: Report{State: "up+error"}}
		if image.ID == replaying {
			image.Report.State = Replaying
		}
		return json.Marshal(image)
	}}
	var catalog Catalog
	require.NoError(t, catalog.Update(t.Context(), pool))
	require.Equal(t, Replaying, catalog.Entries()["a"].Image.Report.State)
	replaying = "b"
	require.NoError(t, catalog.Update(t.Context(), pool))
	require.True(t, catalog.Entries()["a"].Image.Report.IsError())
}

// The pool has more images than a page, and their descriptions don't fit into the script's first buffer.
func TestScriptReadsTheReportsOfALargePool(t *testing.T) {
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip("python3 isn't installed")
	}
	out, err := exec.CommandContext(t.Context(), "python3", "-B", "-c", fakeBindings+`
import errno, struct
from ops.encoding import encode_struct, encode_text
from ops.mirror_status import replaying
rados.ObjectNotFound = FileNotFoundError

def status(is_up):
    return encode_struct(2, bytes([4]) + encode_text("x" * 1000) + bytes(8) + bytes([is_up, 1]) + bytes(4))

class Pool:
    def execute(self, name, object_class, method, arguments, length):
        after, limit = arguments[4:-8].decode(), struct.unpack("<Q", arguments[-8:])[0]
        ids = [text for text in map("{:03}".format, range(600)) if text > after][:limit]
        count = struct.pack("<I", len(ids))
        answer = (count + b"".join(encode_text(text) + encode_struct(2, b"") for text in ids) +
                  count + b"".join(encode_text(text) + status(text.endswith("99")) for text in ids))
        if len(answer) > length:
            raise OSError(errno.ERANGE, "too long")
        return len(answer), answer

print(*replaying(Pool()))`).CombinedOutput()
	require.NoError(t, err, string(out))
	require.Equal(t, "099 199 299 399 499 599", strings.TrimSpace(string(out)))
}
