package node

import (
	"bytes"
	"net"
	"testing"

	"github.com/erwik/erwik/wiki/page"
)

// BenchmarkView is for profiles of a hot page on a whole node, over its real port.
func BenchmarkView(b *testing.B) {
	n := start(b, Config{Name: "e1"})
	if _, err := n.wiki.Pages.Save(b.Context(), page.Edit{Name: "Hot", Text: bytes.Repeat([]byte("Some words.\n\n"), 600)}); err != nil {
		b.Fatal(err)
	}
	b.SetParallelism(32)
	b.RunParallel(func(pb *testing.PB) {
		conn, err := net.Dial("tcp", n.Addr().String())
		if err != nil {
			b.Error(err)
			return
		}
		defer conn.Close()
		request, response := []byte("GET /Hot HTTP/1.1\r\nHost: localhost\r\n\r\n"), make([]byte, 64<<10)
		for err == nil && pb.Next() {
			_, err = conn.Write(request)
			for size, more := 0, 0; err == nil && !bytes.HasSuffix(response[:size], []byte("</html>\n")); size += more {
				more, err = conn.Read(response[size:])
			}
		}
		if err != nil {
			b.Error(err)
		}
	})
}
