package node

import (
	"net"
	"os"
	"path/filepath"
	"testing"

	"github.com/erwik/erwik/storage/datadir"
)

func TestCommandsAvoidTheAdvertisedAddress(t *testing.T) {
	const advertised = "127.0.0.2:9"
	n := start(t, Config{Advertise: advertised})
	want := func(who string, find func(dir string) (string, string, bool), address string) {
		t.Helper()
		host, port, ok := find(n.cfg.Data)
		if got := net.JoinHostPort(host, port); !ok || got != address {
			t.Errorf("%s gets %s and %t, want %s", who, got, ok, address)
		}
	}
	want("a new node", datadir.AdvertisedAddress, advertised)
	want("a command", datadir.NearestAddress, n.Addr().String())

	file := filepath.Join(n.cfg.Data, datadir.ListenName)
	if err := os.WriteFile(file, []byte("[::]:8000\ncontainer net:[1]\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	want("a command outside the node's container", datadir.NearestAddress, advertised)

	if err := os.Remove(file); err != nil {
		t.Fatal(err)
	}
	want("a command without the file", datadir.NearestAddress, advertised)

	if err := n.noteAddress(); err != nil {
		t.Fatal(err)
	}
	if err := datadir.WriteAddresses(n.cfg.Data, "", n.Addr()); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(file); err == nil {
		t.Error("the file outlives --advertise")
	}
}
