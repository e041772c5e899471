package cli

import (
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/cmd/erwik/cli/credential"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/storage/datadir"
)

func TestNearbyAddresses(t *testing.T) {
	for address, want := range map[string]bool{
		"127.0.0.1": true, "::1": true, "172.17.0.2": true, "192.168.1.5": true, "100.100.1.1": true, "fd00::1": true,
		"203.0.113.5": false, "2001:db8::1": false,
	} {
		if got := isNearby(netip.MustParseAddr(address)); got != want {
			t.Errorf("%s: got %t, want %t", address, got, want)
		}
	}
}

// The dialer refuses before it connects, so the test sends nothing.
func TestOperatorKeyStaysOffTheInternet(t *testing.T) {
	data := t.TempDir()
	if err := os.WriteFile(filepath.Join(data, datadir.AddressName), []byte("203.0.113.5:8000\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	env := &Env{}
	env.UseNodeOf(data)
	client := env.APIWith(credential.Credential{Type: credential.OperatorKey, Secret: "key"})
	if client.HTTP == nil {
		t.Fatal("got the default client, want one that stays nearby")
	}
	if _, err := client.Open(t.Context(), apiclient.Request{Path: "/"}); err == nil || !strings.Contains(err.Error(), errNotNearby.Error()) {
		t.Errorf("got %v, want %v", err, errNotNearby)
	}
}
