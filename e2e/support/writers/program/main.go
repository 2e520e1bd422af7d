// Command writer writes to a file system in a guest, and later reads all of it back.
//
//	writer write FILE STOP-FILE   appends two blocks a second until STOP-FILE exists. It then prints the number of
//	                              blocks that fsync has acknowledged, and the time of the slowest in seconds
//	writer verify FILE BLOCKS     fails unless the file has these blocks
package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"strconv"
	"time"
)

const blockSize = 4096

func main() {
	commands := map[string]func(path, argument string) error{"write": write, "verify": verify}
	err := errors.New("usage: writer write FILE STOP-FILE, or writer verify FILE BLOCKS")
	if len(os.Args) == 4 && commands[os.Args[1]] != nil {
		err = commands[os.Args[1]](os.Args[2], os.Args[3])
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// block returns content that no other block has.
func block(number int) []byte {
	line := fmt.Appendf(nil, "block %09d\n", number)
	return bytes.Repeat(line, blockSize/len(line))
}

func write(path, stopFile string) error {
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	var slowest time.Duration
	for number := 0; ; number++ {
		if _, err := os.Stat(stopFile); err == nil {
			fmt.Println(number, slowest.Seconds())
			return nil
		}
		started := time.Now()
		if _, err := file.Write(block(number)); err != nil {
			return err
		}
		if err := file.Sync(); err != nil {
			return err
		}
		slowest = max(slowest, time.Since(started))
		time.Sleep(500 * time.Millisecond)
	}
}

func verify(path, blocks string) error {
	count, err := strconv.Atoi(blocks)
	if err != nil {
		return err
	}
	rest, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	for number := range count {
		var found bool
		if rest, found = bytes.CutPrefix(rest, block(number)); !found {
			return fmt.Errorf("block %d of %s was acknowledged, but is missing or has other data", number, path)
		}
	}
	return nil
}
