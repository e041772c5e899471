package servecmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/storage"
)

func TestFilesAsWindowsSavesThem(t *testing.T) {
	secret := cluster.NewSecret()
	token := cluster.Token{Node: storage.NodeID{1}, Secret: strings.Repeat("a", 26)}.String()
	for _, form := range []encoding.Encoding{unicode.UTF8, unicode.UTF8BOM, unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), unicode.UTF16(unicode.BigEndian, unicode.UseBOM)} {
		write := func(text string) string {
			name := filepath.Join(t.TempDir(), "file")
			encoded, err := form.NewEncoder().Bytes([]byte(text + "\r\n"))
			if err == nil {
				err = os.WriteFile(name, encoded, 0o600)
			}
			if err != nil {
				t.Fatal(err)
			}
			return name
		}
		s, c := &settings{}, &cobra.Command{}
		s.flags(c.Flags())
		s.config, s.tokenFile, s.secretFile, s.editTokenFile = write(`site = "Büro"`), write(token), write(secret), write("pass phrase")
		if err := s.fill(c, func(string) string { return "" }); err != nil || s.Site != "Büro" || s.Token != token || s.Secret != secret || s.EditToken != "pass phrase" {
			t.Errorf("%v: %v: %+v", form, err, s)
		}
	}
}

func TestShortSecrets(t *testing.T) {
	for length, want := range map[int]struct{ refused, weak bool }{15: {refused: true}, 16: {weak: true}, 21: {weak: true}, 22: {}} {
		var s settings
		err := s.secrets(func(string) string { return strings.Repeat("x", length) }, nil)
		if (err != nil) != want.refused || s.weakSecret != want.weak {
			t.Errorf("%d bytes: weak %v, %v", length, s.weakSecret, err)
		}
	}
}
