package node

import (
	"archive/zip"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/operate/backup"
	"github.com/erwik/erwik/wiki/manifest"
)

func TestBrand(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		const name, shown = "自行车 <&>", "自行车 &lt;&amp;&gt;"
		const svg = `<svg xmlns="http://www.w3.org/2000/svg"><script>alert(1)</script></svg>`
		secret := cluster.NewSecret()
		operator := startAsOperator(t, Config{Name: "elm", Secret: secret})
		visitor := caller{t: t, node: operator.node}
		visitor.want(401, "POST", "/-/admin/brand", "site=Mine", "--site NAME")
		admin := operator.addUser("ann", api.RoleAdmin)
		operator.restrict("/", "users", "users")
		admin.create("Plan", "text")
		admin.want(200, "GET", "/Plan", "", "· erwik</title>")
		admin.want(303, "POST", "/-/admin/brand", url.Values{"site": {name}, "logo": {svg}}.Encode())
		admin.want(400, "POST", "/-/admin/brand", "site=Other&logo=text", `value="Other"`)
		admin.want(200, "PUT", "settings", `{"line_breaks": true}`)
		link, _ := url.Parse(decoded[api.Invitation](t, admin.send("POST", "invitations", `{"name": "bob", "role": "editor"}`).Body.String()).URL)
		visitor.want(303, "POST", link.RequestURI(), "site=Mine&password=lamp+river+stone&again=lamp+river+stone")

		admin.want(200, "GET", "/Plan", "", shown+"</title>", "/-/logo?v=")
		admin.want(200, "GET", "/-/recent.atom", "", shown)
		visitor.want(200, "GET", "/-/login", "", shown, "/-/logo?v=")
		visitor.want(200, "GET", "/-/manifest.json", "", `"name":"自行车 `, `"src":"/-/logo?v=`)
		visitor.want(200, "GET", "/-/logo?square=1", "", `viewBox="0 0 512 512"`, "data:image/svg+xml;base64,")
		if got := visitor.send("GET", "/-/logo", "").Header().Get("Content-Security-Policy"); !strings.HasSuffix(got, "; sandbox") {
			t.Errorf("got the policy %q, want a sandbox", got)
		}
		other := startAsOperator(t, Config{Name: "oak", Site: "Fixed", Secret: secret, Join: []string{operator.node.Addr().String()}})
		other.await("/-/admin/brand", shown)
		other.want(200, "GET", "/-/admin/brand", "", "· Fixed</title>", "--site", "/-/logo?v=")

		admin.want(303, "POST", "/-/admin/brand", "site=&remove=")
		admin.wantWithout("/Plan", "/-/logo?")
		visitor.want(404, "GET", "/-/logo", "")
	})
}

func TestAdminsInAFarm(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		var cfg Config
		cfg.InFarm("club.example", "secret", 0)
		operator := startAsOperator(t, cfg)
		operator.want(200, "GET", "/-/admin", "", "· club.example</title>")
		operator.want(303, "POST", "/-/admin/brand", "site=Club")
		operator.want(200, "GET", "/-/admin", "", "· Club</title>")
		operator.want(409, "POST", "/-/admin/backups", "")
		for _, screen := range []string{"backups", "export", "mail", "nodes"} {
			operator.wantWithout("/-/admin/"+screen, operator.node.cfg.Data)
		}
	})
}

func TestBackupSwitch(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		operator := startAsOperator(t, Config{})
		cfg := operator.node.cfg
		restart := func() {
			if err := operator.node.Close(); err != nil {
				t.Fatal(err)
			}
			operator = startAsOperator(t, cfg)
			synctest.Wait()
		}
		operator.want(200, "GET", "doctor", "", "the only copy", `"ok":true`)
		operator.want(200, "GET", "/-/admin", "", "This is the only copy", "Closed to visitors")
		operator.wantWithout("/-/admin", "--data DIR")
		operator.wantWithout("/-/nodes", "#i-check")
		if _, err := os.Stat(filepath.Join(cfg.Data, backupsName)); err == nil {
			t.Error("got a folder for backups, want none while they are off")
		}
		operator.addUser("bob", api.RoleEditor).want(403, "POST", "/-/admin/backups", "")
		operator.addUser("ann", api.RoleAdmin).want(303, "POST", "/-/admin/backups", "")
		operator.await("/-/admin", "Everything is on one disk")
		restart()
		operator.want(200, "GET", "/-/admin/backups", "", "backups are on", "own disk")
		operator.want(303, "POST", "/-/admin/backups", "off=")
		restart()
		operator.want(200, "GET", "/-/admin/backups", "", "backups are off")
		if got := (eraseBackups{operator.node}).Existing(); len(got) != 1 {
			t.Errorf("erasures know of the backups %v, want one", got)
		}
		wantAllClaimed(t, operator.node)

		cfg.Backups = backup.Plan{Dir: t.TempDir(), Every: time.Hour, Keep: 2}
		restart()
		operator.want(409, "POST", "/-/admin/backups", "off=")
		operator.want(200, "GET", "/-/admin/backups", "", "backups are on", cfg.Backups.Dir)
		operator.want(200, "GET", "doctor", "", "backups from before --backup-dir")
	})
}

func TestErasureWhileBackupsAreOff(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		operator := startAsOperator(t, Config{})
		operator.create("Leak", "text")
		operator.want(303, "POST", "/-/admin/backups", "")
		operator.await("/-/admin", "Everything is on one disk")
		operator.want(303, "POST", "/-/admin/backups", "off=")
		operator.want(200, "POST", "erasures", `{"kind": "page", "path": "Leak", "yes": true}`)
		operator.await("/-/admin", "prunes backups only while its schedule is on")
	})
}

func TestOverviewWaitsForNoNeighbor(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		secret := cluster.NewSecret()
		elm := startAsOperator(t, Config{Name: "elm", Secret: secret})
		oak := start(t, Config{Name: "oak", Secret: secret, Join: []string{elm.node.Addr().String()}})
		elm.await("/-/admin", "On 2 nodes")
		if err := oak.Close(); err != nil {
			t.Fatal(err)
		}
		began := time.Now()
		elm.wantWithout("/-/admin", "only copy")
		if got := time.Since(began); got > time.Second {
			t.Errorf("got a wait of %s on the bubble's clock, want none", got)
		}
		elm.await("/-/admin", "oak can&#39;t be reached")
	})
}

func TestDownloadOfEverything(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		operator := startAsOperator(t, Config{})
		admin := operator.addUser("ann", api.RoleAdmin)
		admin.create("Top", "text")
		admin.create("Board/Pay", "text")
		admin.want(201, "PUT", "/-/files/unused.txt", "text")
		operator.restrict("Board", "admins", "admins")
		operator.addUser("bob", api.RoleEditor).want(403, "GET", "/-/admin/export.zip", "")
		body := admin.want(200, "GET", "/-/admin/export.zip", "")
		archive, err := zip.NewReader(strings.NewReader(body), int64(len(body)))
		if err != nil {
			t.Fatal(err)
		}
		got := fmt.Sprint(api.Map(archive.File, func(f *zip.File) string { return f.Name }))
		if want := "[Board/Pay.md Top.md unused.txt " + manifest.File + "]"; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	})
}

func TestFormsAboutPeople(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		admin := startAsOperator(t, Config{}).addUser("ann", api.RoleAdmin)
		admin.node.accessWeb.Outside = "desk:8000"
		people := "bob, ann\r\n\r\nEva Müller\n李明（li）; \"Lee, Dan\" <dan@example.org>"
		page := admin.want(200, "POST", "/-/admin/users", url.Values{"people": {people}, "role": {"reader"}}.Encode(), "“ann” was not invited", "Lee, Dan")
		links := regexp.MustCompile(`aria-label="([^"]*)" data-secret`).FindAllStringSubmatch(page, -1)
		got := fmt.Sprint(api.Map(links, func(link []string) string { return strings.TrimPrefix(link[1], "The link for ") }))
		if want := "[bob eva.müller li lee.dan &lt;dan@example.org&gt;]"; got != want {
			t.Errorf("got links for %s, want %s", got, want)
		}
		admin.want(200, "GET", "users", "", `"email":"dan@example.org"`)
		admin.want(200, "POST", "/-/admin/users", "role=reader&people=Oh,Sam,sam@x.org", "unclear who is meant", ">Oh,Sam,sam@x.org\n")
		admin.want(400, "POST", "/-/admin/users", "people=ann")
		admin.want(400, "POST", "/-/admin/users", "role=reader&people="+strings.Repeat("a,", 51))

		admin.want(400, "POST", "/-/admin/groups", "group=HR+team&add=bob", `value="HR-team"`, "No groups yet")
		admin.want(200, "POST", "/-/admin/groups", "group=HR-team&add=bob", "@HR-team")
		question := admin.want(409, "POST", "/-/admin/groups", "group=HR-team&add=li,+Eva+Müller", "the login eva.müller")
		admin.wantWithout("/-/admin/groups", "eva.müller ×")
		admin.want(200, "POST", "/-/admin/groups", formIn(question).Encode(), "eva.müller ×", "li ×")
		admin.want(200, "POST", "/-/admin/logins", "lifetime=90m&factor=optional&passwords=on&confirm=on", `value="1h30m" selected`)
	})
}
