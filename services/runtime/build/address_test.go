package build

import (
	"fmt"
	"testing"
)

func TestOnlySubmodulesOfTheSameOwnerGetCredentials(t *testing.T) {
	const web, short = "https://ann:secret@git.example/team/shop.git", "git@git.example:team/shop.git"
	for _, c := range []struct{ source, submodule, want string }{
		{web, "../theme.git", "https://ann:secret@git.example/team/theme.git true"},
		{web, "https://GIT.example/team/sub/theme", "https://ann:secret@GIT.example/team/sub/theme true"},
		{web, "git@git.example:team/theme.git", "git@git.example:team/theme.git true"},
		{web, "../../board/minutes.git", "https://git.example/board/minutes.git false"},
		{web, "https://git.example/team2/theme.git", "https://git.example/team2/theme.git false"},
		{web, "https://git.example/team/../board/minutes.git", "https://git.example/team/../board/minutes.git false"},
		{web, "https://git.example/team/%2e%2e/board/minutes.git", "https://git.example/team/%2e%2e/board/minutes.git false"},
		{web, "https://git.example:8443/team/theme.git", "https://git.example:8443/team/theme.git false"},
		{web, "https://bob:own@other.example/team/theme.git", "https://bob:own@other.example/team/theme.git false"},
		{web, "http://git.example/team/theme.git", "it may not use the protocol http"},
		{web, "file:///srv/wiki", "it may not use the protocol file"},
		{web, "/srv/wiki", "its address is no URL"},
		{web, "ext::sh", "its address is no URL"},
		{short, "../theme.git", "git@git.example:team/theme.git true"},
		{short, "https://git.example/team/theme.git", "https://git.example/team/theme.git true"},
		{short, "../../board/minutes.git", "https://git.example/board/minutes.git false"},
		{short, "ssh://git@other.example:22/team/theme.git", "https://other.example/team/theme.git false"},
		{"file:///srv/shop", "../theme", "it may not use the protocol file"},
	} {
		r, err := ParseRepository(c.source)
		if err != nil {
			t.Fatal(err)
		}
		from, err := r.submoduleRemote(r.remote(), c.submodule)
		got := fmt.Sprint(from.url, " ", from.isTrusted)
		if err != nil {
			got = err.Error()
		}
		if got != c.want {
			t.Errorf("%s in %s: got %q, want %q", c.submodule, c.source, got, c.want)
		}
	}
}
