package credential

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"
)

func inHome(t *testing.T) func(string) string {
	home := t.TempDir()
	return func(name string) string { return map[string]string{"HOME": home}[name] }
}

func TestLoginGoesOnlyToItsOrigin(t *testing.T) {
	getenv := inHome(t)
	if err := LoginsOf(getenv).Store("https://wiki.example:443", "erwu_ann"); err != nil {
		t.Fatal(err)
	}
	for node, want := range map[string]Type{
		"https://wiki.example":                   Login,
		"HTTPS://Wiki.Example:0443/":             Login,
		"http://wiki.example":                    None,
		"http://wiki.example:443":                None,
		"https://wiki.example:8443":              None,
		"https://a.wiki.example":                 None,
		"https://wiki.example:443@other.example": None,
		"wiki.example":                           None,
	} {
		got, err := Choose(Wiki, Call{Getenv: getenv, Node: node})
		if err != nil || got.Type != want {
			t.Errorf("%s gets %v, %v", node, got, err)
		}
	}
}

func TestRedirectKeepsLoginWithinItsOrigin(t *testing.T) {
	echo := func(w http.ResponseWriter, r *http.Request) {
		if to := r.FormValue("to"); to != "" {
			http.Redirect(w, r, to, http.StatusTemporaryRedirect)
			return
		}
		io.WriteString(w, r.Header.Get("Authorization"))
	}
	own := httptest.NewServer(http.HandlerFunc(echo))
	defer own.Close()
	otherPort := httptest.NewServer(http.HandlerFunc(echo))
	defer otherPort.Close()
	for to, want := range map[string]string{own.URL: "Bearer erwu_ann", otherPort.URL: ""} {
		request, err := http.NewRequest(http.MethodGet, own.URL+"?to="+to, nil)
		if err != nil {
			t.Fatal(err)
		}
		request.Header.Set("Authorization", "Bearer erwu_ann")
		response, err := Origin(own.URL).Client().Do(request)
		if err != nil {
			t.Fatal(err)
		}
		got, err := io.ReadAll(response.Body)
		response.Body.Close()
		if err != nil || string(got) != want {
			t.Errorf("%s got %q, %v; want %q", to, got, err, want)
		}
	}
}

func TestStoreAndRemove(t *testing.T) {
	const origin = "http://[::1]:8000"
	logins := LoginsOf(inHome(t))
	if err := os.MkdirAll(string(logins), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := logins.Store(origin, "erwu_ann"); err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{string(logins), logins.File(origin)} {
		info, err := os.Stat(path)
		if err != nil {
			t.Fatal(err)
		}
		if info.Mode().Perm()&0o077 != 0 && runtime.GOOS != "windows" {
			t.Errorf("others can read %s: %v", path, info.Mode())
		}
	}
	if all, err := logins.Origins(); err != nil || !slices.Equal(all, []Origin{origin}) {
		t.Errorf("origins %v, %v", all, err)
	}
	if err := logins.Remove(origin); err != nil {
		t.Fatal(err)
	}
	if _, err := logins.Token(origin); !errors.Is(err, ErrNoLogin) {
		t.Errorf("after the removal: %v", err)
	}
}

func TestDamagedLoginIsNotSent(t *testing.T) {
	getenv := inHome(t)
	if err := LoginsOf(getenv).Store("https://wiki.example:443", "something else"); err != nil {
		t.Fatal(err)
	}
	var warning error
	got, err := Choose(Wiki, Call{Getenv: getenv, Node: "https://wiki.example", Warn: func(err error) { warning = err }})
	if err != nil || got.Type != None || warning == nil || !strings.Contains(warning.Error(), "erwik login") {
		t.Errorf("%v, %v, with the warning %v", got, err, warning)
	}
}

func TestLoginsWithoutHome(t *testing.T) {
	logins := LoginsOf(func(string) string { return "" })
	if err := logins.Store("https://wiki.example:443", "erwu_ann"); err == nil || !strings.Contains(err.Error(), "HOME") {
		t.Errorf("store: %v", err)
	}
	if all, err := logins.Origins(); err != nil || len(all) > 0 {
		t.Errorf("origins %v, %v", all, err)
	}
}
