//go:build linux

// Counter writes a rising number to each of the given block devices in turn, and waits for every write. Number N fills
// block N modulo 256, in the format of client.py. The program prints the milliseconds of each slow write, and only ends
// if one fails.
package main

import (
	"fmt"
	"log"
	"os"
	"strings"
	"syscall"
	"time"
)

const blockSize, blocks = 4096, 256

func main() {
	var devices []*os.File
	for _, path := range os.Args[1:] {
		device, err := os.OpenFile(path, os.O_WRONLY|syscall.O_DIRECT, 0)
		if err != nil {
			log.Fatal(err)
		}
		devices = append(devices, device)
	}
	// O_DIRECT needs aligned memory.
	block, err := syscall.Mmap(-1, 0, blockSize, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_ANON|syscall.MAP_PRIVATE)
	if err != nil {
		log.Fatal(err)
	}
	for number := int64(1); ; number++ {
		copy(block, strings.Repeat(fmt.Sprintf("%-16d", number), blockSize/16))
		for _, device := range devices {
			began := time.Now()
			if _, err := device.WriteAt(block, number%blocks*blockSize); err != nil {
				log.Fatal(err)
			}
			if took := time.Since(began); took > 200*time.Millisecond {
				fmt.Println(took.Milliseconds())
			}
			// The guest is emulated, and would otherwise take a whole core from Ceph.
			time.Sleep(10 * time.Millisecond)
		}
	}
}
