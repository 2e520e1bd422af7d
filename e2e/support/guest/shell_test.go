package guest

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAwaitPanicReportsOnlyAPanic(t *testing.T) {
	for _, tc := range []struct{ name, console, want string }{
		{name: "the console is empty"},
		{name: "a program has panicked", console: "panic: runtime error\n"},
		{
			name:    "the kernel has panicked",
			console: "[  812.4] Kernel panic - not syncing: Fatal exception\n",
			want:    "not syncing: Fatal exception",
		},
	} {
		t.Run(tc.name, func(t *testing.T) {
			s := &Shell{console: filepath.Join(t.TempDir(), "console.log")}
			require.NoError(t, os.WriteFile(s.console, []byte(tc.console), 0o600))
			// AwaitPanic still reads the console once.
			ctx, cancel := context.WithCancel(t.Context())
			cancel()

			err := s.AwaitPanic(ctx)

			if tc.want == "" {
				require.NoError(t, err)
			} else {
				require.ErrorContains(t, err, tc.want)
			}
		})
	}
}
