package cluster

import (
	"errors"
	"net"
	"os"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/erwik/erwik/internal/lib/timing"
)

func TestWebClientThatReadsNothingHoldsLittleMemory(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	client, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	socket, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer socket.Close()
	server := &webConn{Conn: socket}
	server.paced()
	server.patience = 200 * time.Millisecond
	response := make([]byte, 32<<20)
	timing.Eventually(t, "the client's buffer fills", func() error {
		if _, err := server.Write(response); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Fatalf("the write ended with %v, want a timeout", err)
		}
		if acknowledgedBytes(socket) == 0 {
			return errors.New("nothing is acknowledged")
		}
		return nil
	})
	var unsent int
	withDescriptor(socket, func(fd int) { unsent, err = unix.IoctlGetInt(fd, unix.SIOCOUTQNSD) })
	const segment = 64 << 10 // the kernel fills the last one
	if err != nil || unsent > maxUnsent+segment {
		t.Errorf("the kernel holds %d unsent bytes, %v", unsent, err)
	}
}
