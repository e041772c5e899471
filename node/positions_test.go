package node

import (
	"strings"
	"testing"
)

func TestOnlyUsersGetAStoredPosition(t *testing.T) {
	t.Parallel()
	const position = `exif:GPSLatitude="52,31N"`
	o := newOffice(t, Config{})
	o.operator.restrict("/", "everyone", "users")
	o.hana.want(201, "PUT", "/-/files/Trip/a.heic?gps=keep", "....ftypheic <rdf:RDF><a "+position+"/></rdf:RDF>")
	o.hana.want(201, "PUT", "/-/files/Trip/b.gif?gps=keep", "GIF89a <a "+position+"/>")
	o.hana.create("Trip", "[[Trip/a.heic]] [[Trip/b.gif]]")
	o.operator.want(200, "PUT", "access/guests", `{"allowed": true}`)
	visitor, guest := caller{t, o.root.node, nil}, o.root.inviteGuest("Trip")
	old := "/-/files/Trip/a.heic?rev=" + o.hana.fileLog("Trip/a.heic")[0].Commit.String()

	for what, got := range map[string]string{
		"a visitor's file":     visitor.want(200, "GET", "/-/files/Trip/a.heic", "", "</rdf:RDF>"),
		"a visitor's revision": visitor.want(200, "GET", old, "", "</rdf:RDF>"),
		"a visitor's zip":      visitor.unzip("/-/export/Trip"),
		"a guest's file":       guest.gets(200, "a.heic", "</rdf:RDF>"),
	} {
		if strings.Contains(got, position) {
			t.Errorf("%s is %q, want it without the position", what, got)
		}
	}
	visitor.want(403, "GET", "/-/files/Trip/b.gif", "", "GPS position")
	visitor.want(403, "GET", "/-/files/Trip/a.heic?gps=keep", "", "GPS position")
	guest.gets(403, "b.gif", "GPS position")

	for _, c := range []caller{o.rita, o.operator} {
		c.want(200, "GET", "/-/files/Trip/a.heic", "", position)
		c.want(200, "GET", "/-/files/Trip/b.gif", "", position)
		if got := strings.Count(c.unzip("/-/export/Trip"), position); got != 2 {
			t.Errorf("the zip has %d positions, want 2", got)
		}
	}
}
