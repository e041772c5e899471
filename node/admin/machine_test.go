package admin

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

func TestRestart(t *testing.T) {
	flags := []Flag{{"listen", "127.0.0.1:81"}, {"site", "Ann's $HOME"}}
	for want, launch := range map[string]Launch{
		"cd '/my wiki' && erwik serve \\\n  --site='Ann'\\''s $HOME' \\\n  --listen=:81": {Dir: "/my wiki", Flags: flags},
		`listen = ":81"`: {File: "/etc/erwik.toml", Flags: flags},
	} {
		joining, err := Machine{Launch: launch, Listen: "127.0.0.1:81"}.Joining()
		if err != nil {
			t.Fatal(err)
		}
		if got := joining.Restart.Text; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestMailServer(t *testing.T) {
	for server, want := range map[string]string{
		"mail.example":        "smtp://a%40b@mail.example:587",
		"mail.example:465":    "smtps://a%40b@mail.example:465",
		"":                    "",
		"mail example":        "",
		"smtp://mail.example": "",
	} {
		setup, got := mailSetup{Server: server, User: "a@b", From: "wiki@example.org", Address: "https://wiki.example"}, ""
		if setup.isValid() {
			got = setup.serverURL()
		}
		if got != want {
			t.Errorf("%q: got %q, want %q", server, got, want)
		}
	}
}

func TestOpeningThePortMovesALocalURL(t *testing.T) {
	for link, want := range map[string]bool{"http://127.0.0.1:81": true, "http://localhost:82": false, "http://wiki.example:81": false} {
		joining, err := Machine{Launch: Launch{Flags: []Flag{{"url", link}}}, Listen: "127.0.0.1:81", URL: link}.Joining()
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Contains(joining.Restart.Text, "http://"+joining.Address); got != want || joining.ChangesURL != want {
			t.Errorf("%s: got %s, want a new --url: %t", link, joining.Restart.Text, want)
		}
	}
}

func TestFindingsNameTheDirectory(t *testing.T) {
	for advice, want := range map[string]string{
		"run  erwik network forget oak --data DIR": "run  erwik network forget oak --data '/my $1'",
		"run  erwik token --data DIR  there":       "run  erwik token --data DIR  there",
	} {
		if got := (Machine{Data: "/my $1"}).withData(api.Finding{Do: advice}).Do; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		if got := (Machine{Data: "/farm", Hosted: true}).withData(api.Finding{Do: advice}).Do; got != advice {
			t.Errorf("in a farm: got %q, want %q", got, advice)
		}
	}
}
