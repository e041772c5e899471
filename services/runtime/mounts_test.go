package runtime

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/services/runtime/driver"
	"github.com/erwik/erwik/services/runtime/stray"
)

func TestMountsStayWithinTheApp(t *testing.T) {
	for mounts, want := range map[string]string{
		"data ./data2/ public/上传 app.db /var/lib/app": "<nil>",
		".": "within the app", "/": "within the app", "a/../../b": "within the app", ".erwik-releases": "within the app",
		"./data:/app/data": "only the path", "data data/a": "overlap", "data/a data": "overlap", "data /data": "overlap",
		strings.Repeat("a ", maxMounts+1): "at most 16",
	} {
		s := spec{Mounts: strings.Fields(mounts)}
		wantText(t, s.checkMounts(), want)
	}
}

func TestStrayFilesOfAnotherHostAreReported(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		m.addHosts("a")
		m.obey()
		version := m.change("deployments", webRequest).Version
		m.say("a", "web", `[{"version":"`+version+`","state":"running","stray":"data"}]`)
		wantText(t, m.Findings(), "on a, it has written without a volume: data")
	})
}

func TestMountOnAnotherHostAsks(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		m.addHosts("a", "b")
		m.obey()
		m.change("deployments", webRequest)
		m.respond(func(string, request) reply {
			return reply{Stray: driver.Fate{Lost: stray.Summarize([]stray.File{{Path: "/srv/f", Mount: "/srv"}})}}
		})
		last := m.change("deployments", `{"name":"web","from":"image:web","mounts":["/srv"],"prefer":{"node":"b"}}`)
		wantText(t, last.Code+": "+last.Error, "confirm: the files on a cannot move to a volume on b; --prefer node=a")
	})
}

func TestOnlyTheLineOfACheckIsDropped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var kept []string
		log := newLineWriter(func(text string) { kept = append(kept, text) })
		log.expectCheck("/up")
		log.Write([]byte("GET /upload\nno database for /up\n" + `{"method":"GET","url":"/up"}` + "\nGET /up of a user\n"))
		log.expectCheck("")
		log.Write([]byte("\"OPTIONS * HTTP/1.1\" 404\nOPTIONS /api\nmethod=OPTIONS path=/\n"))
		timing.Pause(2 * checkLineTime)
		log.Write([]byte("OPTIONS * later\n"))
		wantText(t, kept, "[GET /upload no database for /up GET /up of a user OPTIONS /api OPTIONS * later]")
	})
}
