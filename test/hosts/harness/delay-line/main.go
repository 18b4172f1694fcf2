// Delay-line carries Ethernet frames between pairs of new TAP devices, late and in order.
// It replaces netem, which some kernels lack. It exits when its input closes.
//
// Usage: delay-line DELAY TAP TAP [TAP TAP]...
package main

import (
	"bytes"
	"fmt"
	"io"
	"log"
	"os"
	"syscall"
	"time"
	"unsafe"
)

// Further frames wait in the device's queue, which drops them when it is full.
const framesMax = 8192

type frame struct {
	due  time.Time
	data []byte
}

func main() {
	delay, err := time.ParseDuration(os.Args[1])
	check(err)
	for names := os.Args[2:]; len(names) >= 2; names = names[2:] {
		near, far := createTap(names[0]), createTap(names[1])
		go carry(near, far, delay)
		go carry(far, near, delay)
	}
	fmt.Println("ready")
	_, err = io.Copy(io.Discard, os.Stdin)
	check(err)
}

func createTap(name string) *os.File {
	fd, err := syscall.Open("/dev/net/tun", syscall.O_RDWR|syscall.O_NONBLOCK, 0)
	check(err)
	request := struct {
		name  [syscall.IFNAMSIZ]byte
		flags uint16
		_     [22]byte
	}{flags: syscall.IFF_TAP | syscall.IFF_NO_PI}
	copy(request.name[:], name)
	if _, _, errno := syscall.Syscall(syscall.SYS_IOCTL, uintptr(fd), syscall.TUNSETIFF, uintptr(unsafe.Pointer(&request))); errno != 0 {
		log.Fatal(errno)
	}
	return os.NewFile(uintptr(fd), name)
}

func carry(from, to *os.File, delay time.Duration) {
	inFlight := make(chan frame, framesMax)
	go func() {
		for next := range inFlight {
			time.Sleep(time.Until(next.due))
			// A device that is down loses the frame, as a cable would.
			_, _ = to.Write(next.data)
		}
	}()
	buffer := make([]byte, 1<<16)
	for {
		length, err := from.Read(buffer)
		check(err)
		inFlight <- frame{time.Now().Add(delay), bytes.Clone(buffer[:length])}
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
