package servicecmd

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/erwik/erwik/services/zone"
)

func TestZoneKeyInUTF16(t *testing.T) {
	file := filepath.Join(t.TempDir(), "key")
	if err := os.WriteFile(file, []byte("\xff\xfek\x001\x00\r\x00\n\x00"), 0o600); err != nil {
		t.Fatal(err)
	}
	o := robinOptions{provider: "dynadot", keyFile: file}
	o.Service = "web"
	z, err := o.open(func(string) string { return "" }, "example.org")
	if err != nil || z.(*zone.Dynadot).Key != "k1" {
		t.Errorf("%+v, %v", z, err)
	}
}
