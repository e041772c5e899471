//go:build linux

package engine

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestWhichContainersANodeOwns(t *testing.T) {
	top := t.TempDir()
	in := func(name string) string { return filepath.Join(top, name) }
	if err := errors.Join(os.MkdirAll(in("a/volumes/shop"), 0o700), os.MkdirAll(in("a2/volumes/shop"), 0o700), os.Symlink("a", in("link"))); err != nil {
		t.Fatal(err)
	}
	owner := NewOwner("me", in("a"), nil, nil)
	for name, c := range map[string]struct{ node, data, mount, want string }{
		"its label":                    {"me", "a", "", "true "},
		"its data directory has moved": {"me", "gone", "", "true "},
		"a copy of the node":           {"me", "a2", "", "false "},
		"another node":                 {"other", "a2", "a2/volumes/shop", "false "},
		"old, on its volume":           {"", "", "a/volumes/shop/db", "true shop"},
		"old, through a link":          {"", "", "link/volumes/shop", "true shop"},
		"old, on trial":                {"", "", "a/runtime/work/1/data", "true "},
		"old, of another node":         {"", "", "a2/volumes/shop", "false "},
		"old, with a mount above":      {"", "", "", "false "},
	} {
		text := fmt.Sprintf(`{"Config": {"Labels": {"erwik.node": %q, "erwik.data": %q}}, "Mounts": [{"Type": "bind", "Source": %q}]}`,
			c.node, in(c.data), in(c.mount))
		var container Container
		if err := json.Unmarshal([]byte(text), &container); err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprintf("%t %s", owner.owns(container), owner.volumeOf(container)); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestVolumeStaysMarkedUntilTheEngineAnswers(t *testing.T) {
	bin, owner := t.TempDir(), NewOwner("me", t.TempDir(), nil, nil)
	t.Setenv("PATH", bin)
	claim, err := owner.Claim("shop", true)
	if err != nil {
		t.Fatal(err)
	}
	claim.Release()
	if err := owner.FreeVolume(t.Context(), "shop"); !errors.Is(err, ErrInDoubt) || !owner.IsMarked("shop") {
		t.Errorf("without an engine: got %v and the marks %q, want a doubt and a mark", err, owner.Marked())
	}
	if err := os.WriteFile(filepath.Join(bin, "docker"), []byte("#!/bin/sh\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := owner.FreeVolume(t.Context(), "shop"); err != nil || owner.IsMarked("shop") {
		t.Errorf("with an empty engine: got %v and the marks %q, want neither", err, owner.Marked())
	}
}

func TestOrderOfExposedPorts(t *testing.T) {
	var image Image
	image.Config.ExposedPorts = map[string]struct{}{"443/tcp": {}, "22/tcp": {}, "53/udp": {}, "3000": {}, "80/tcp": {}}
	if got, want := fmt.Sprint(image.Ports()), "[80 22 3000 443]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAnonymousVolumeStaysUnlessItIsRescued(t *testing.T) {
	docker := filepath.Join(t.TempDir(), "docker")
	t.Setenv("PATH", filepath.Dir(docker))
	if err := os.WriteFile(docker, []byte("#!/bin/sh\necho $* >$0.last\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	rescue := func(_ context.Context, service string, _ []Container) error {
		return map[string]error{"big": errors.New("no room")}[service]
	}
	for labels, wantKept := range map[string]bool{
		`{"erwik.service": "shop"}`:                       false,
		`{"erwik.service": "big"}`:                        true,
		`{"erwik.service": "big", "erwik.trial": "true"}`: false,
		`{}`: true,
	} {
		var orphans []Container
		text := `[{"ID": "c1", "Mounts": [{"Type": "volume", "Name": "anon1"}], "Config": {"Labels": ` + labels + `}}]`
		if err := json.Unmarshal([]byte(text), &orphans); err != nil {
			t.Fatal(err)
		}
		var log strings.Builder
		owner := NewOwner("me", t.TempDir(), rescue, slog.New(slog.NewTextHandler(&log, nil)))
		if err := owner.retire(t.Context(), orphans); err != nil {
			t.Fatal(err)
		}
		last, _ := os.ReadFile(docker + ".last")
		if isKept := string(last) == "rm --force c1\n"; isKept != wantKept || strings.Contains(log.String(), "anon1") != wantKept {
			t.Errorf("%s: got %q and the log %q, want the volume kept and named: %t", labels, last, &log, wantKept)
		}
	}
}
