package admin

import "testing"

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
