package copies

import (
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/storage/format"
)

// peer is the other end of a stream. A nil peer is unreachable.
type peer func(net.Conn)

// fakeMesh has this node, "a", and its peers "b", "c" and so on.
type fakeMesh []peer

func (m fakeMesh) CountedMembers() (all []format.NodeID) {
	for i := range len(m) + 1 {
		all = append(all, format.NodeID{byte(i)})
	}
	return all
}

func (fakeMesh) NameOf(node format.NodeID) string { return string(rune('a' + node[0])) }

func (m fakeMesh) OpenStream(_ context.Context, node format.NodeID, name string) (net.Conn, error) {
	serve := m[node[0]-1]
	if serve == nil || name != "erwik-copies" {
		return nil, errors.New("unreachable")
	}
	near, far := net.Pipe()
	go serve(far)
	return near, nil
}

func sends(text string) peer {
	return func(conn net.Conn) {
		defer conn.Close()
		io.WriteString(conn, text)
	}
}

func stalls(conn net.Conn) { io.Copy(io.Discard, conn) }

func hasPages(string) bool { return false }

// onTheWire is what every release reads. 0.8.0 neither sends nor reads "stops".
const onTheWire = `[{"what":"the mirror git.example/wiki.git","prefix":"","stops":true},` +
	`{"what":"the synced folder /srv/hr","prefix":"HR"}]` + "\n"

func TestBytesOnTheWire(t *testing.T) {
	own := []Copy{Mirror("https://ann:p@ss@git.example/wiki.git"), Folder("/srv/hr", "HR")}
	for want, s := range map[string]Survey{onTheWire: {Own: own}, "null\n": {}} {
		near, far := net.Pipe()
		go s.Serve(format.NodeID{}, far)
		got, err := io.ReadAll(near)
		if err != nil || string(got) != want {
			t.Errorf("got %q, %v, want %q", got, err, want)
		}
	}
	got := Survey{Mesh: fakeMesh{sends(onTheWire), sends("null\n")}, IsEmpty: hasPages}.Warnings(t.Context(), "HR")
	want := []string{
		"the mirror git.example/wiki.git of b keeps what it has got. If private, it goes on getting these pages; if public, it stops while any page is closed",
		"the synced folder /srv/hr of b holds these pages, and obeys no rules",
	}
	if !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
}

func TestMirrorsThatNeverStopSaySo(t *testing.T) {
	ofOldNode := sends(`[{"what":"the mirror git.example/wiki.git","prefix":""}]` + "\n")
	got := Survey{Own: []Copy{Mirror("/srv/wiki.git")}, Mesh: fakeMesh{ofOldNode}, IsEmpty: hasPages}.Warnings(t.Context(), "HR")
	want := []string{
		"the mirror /srv/wiki.git of a holds these pages, and obeys no rules",
		"the mirror git.example/wiki.git of b holds these pages, and obeys no rules",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOnlyOverlappingCopiesWarn(t *testing.T) {
	s := Survey{Own: []Copy{Folder("/srv", "HR/Pay")}, Mesh: fakeMesh{}, IsEmpty: hasPages}
	for folder, want := range map[string]int{"": 1, "HR": 1, "HR/Pay": 1, "HR/Pay/May": 1, "HR/Payroll": 0, "H": 0} {
		if got := s.Warnings(t.Context(), folder); len(got) != want {
			t.Errorf("%q: %q", folder, got)
		}
	}
}

func TestEmptyFolderWarns(t *testing.T) {
	s := Survey{Mesh: fakeMesh{}, IsEmpty: func(string) bool { return true }}
	got := slices.Concat(s.Warnings(t.Context(), "hr"), s.Warnings(t.Context(), ""))
	if !slices.Equal(got, []string{"there is no page in hr yet; capitals count"}) {
		t.Errorf("%q", got)
	}
}

func TestFailingPeersAreNamedWithinThreeSeconds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tooLong := `[{"what":"` + strings.Repeat("x", 2*maxResponse) + `"}]` + "\n"
		mesh := fakeMesh{nil, stalls, stalls, sends("[{"), sends("{}\n"), sends(tooLong)}
		begun := time.Now()
		got := Survey{Mesh: mesh, IsEmpty: hasPages}.Warnings(t.Context(), "HR")
		if took := time.Since(begun); took != 3*time.Second || len(got) != len(mesh) {
			t.Fatalf("after %s: %.100q", took, got)
		}
		for i, warning := range got {
			if !strings.HasPrefix(warning, string(rune('b'+i))+" did not respond") {
				t.Errorf("%.100s", warning)
			}
		}
	})
}

func TestServeGivesUpOnAPeerThatDoesNotRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		near, far := net.Pipe()
		Survey{}.Serve(format.NodeID{}, far)
		if _, err := near.Read(make([]byte, 1)); err != io.EOF {
			t.Error(err)
		}
	})
}
