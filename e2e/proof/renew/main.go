// Command renew lets cephfs.sh run the Ceph commands with which connect renews the peer of a file system. It reads the
// token from the standard input, and prints what was outdated.
//
// Usage: renew FILE-SYSTEM MON-HOST TOOLBOX-COMMAND...
package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/internal/plugin/connect"
)

func main() {
	if err := renew(context.Background(), os.Args[1], os.Args[2], os.Args[3:]); err != nil {
		fmt.Fprintln(os.Stderr, "renew:", err)
		os.Exit(1)
	}
}

func renew(ctx context.Context, filesystem, monHost string, prefix []string) error {
	toolbox := connect.Toolbox(func(ctx context.Context, stdin []byte, command ...string) ([]byte, error) {
		cmd := exec.CommandContext(ctx, prefix[0], slices.Concat(prefix[1:], command)...)
		cmd.Stdin = bytes.NewReader(stdin)
		return cmd.Output()
	})
	text, err := io.ReadAll(os.Stdin)
	if err != nil {
		return err
	}
	token, err := connect.ParseToken(text)
	if err != nil {
		return err
	}
	token = token.WithMonHost(monHost)
	peer, err := toolbox.FilesystemPeer(ctx, filesystem, token)
	if err != nil {
		return err
	}
	if peer == nil {
		return errors.New("the file system has no such peer")
	}
	outdated := peer.Token.Outdated(token)
	fmt.Println(outdated)
	if outdated == "" {
		return nil
	}
	return toolbox.RenewFilesystemPeer(ctx, *peer, token)
}
