package server

import (
	"testing"

	"github.com/erwik/erwik/internal/api/nodeinfo"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
)

const mib = 1 << 20

type anySize struct{ nodeinfo.UploadLimit }

func (anySize) Check(int64) error { return nil }

func TestCheck(t *testing.T) {
	visitor := authz.Principal{Accounts: true}
	for name, c := range map[string]struct {
		sender     authz.Principal
		size, free int64
		want       string
	}{
		"visitor at the limit":   {visitor, 64 * mib, 900 * mib, ""},
		"visitor above it":       {visitor, 64*mib + 1, 900 * mib, "too_large"},
		"user":                   {authz.Principal{Accounts: true, Identity: authz.Identity{User: "1"}}, 65 * mib, 900 * mib, ""},
		"edit token":             {authz.Principal{Accounts: true, HasKey: true}, 65 * mib, 900 * mib, ""},
		"unknown size":           {visitor, -1, 0, ""},
		"up to the reserve":      {visitor, 10 * mib, 60 * mib, ""},
		"into the reserve":       {visitor, 10*mib + 1, 60 * mib, "disk_full"},
		"large, room for pages":  {authz.Principal{}, 100 * mib, 200 * mib, ""},
		"large, little for them": {authz.Principal{}, 100*mib + 1, 200 * mib, "disk_full"},
	} {
		disk := func() storage.Disk { return storage.Disk{Size: 1000 * mib, Free: uint64(c.free), Reserve: 50 * mib} }
		r := UploadReceiver{Disk: disk, Limit: anySize{}, Sender: c.sender}
		got := ""
		if err := r.Check(c.size); err != nil {
			got = RouteErrorOf(err).Code
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
