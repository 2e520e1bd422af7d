package toolbox

import (
	"context"
	"errors"
	"fmt"
	"io"
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/client-go/tools/remotecommand"
)

const testKey = "AQBzZWNyZXQgb2YgdGhlIHRlc3QgaW4gd2VzdA=="

// failingCommand prints the key to both streams.
type failingCommand struct{ remotecommand.Executor }

func (failingCommand) StreamWithContext(_ context.Context, streams remotecommand.StreamOptions) error {
	fmt.Fprint(streams.Stdout, "output "+testKey)
	fmt.Fprintln(streams.Stderr, "Error EINVAL: bad value "+testKey)
	return errors.New("exit code 22")
}

func TestTheErrorOfACommandHasNoKey(t *testing.T) {
	err := stream(t.Context(), failingCommand{}, nil, io.Discard)
	require.EqualError(t, err, "exit code 22: Error EINVAL: bad value KEY")
}
