package importer

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/importer/report"
)

func TestDumpIsNoAttachment(t *testing.T) {
	for _, c := range []struct {
		file, content string
		refused       bool
	}{
		{"wiki.xml", "<mediawiki>", true},
		{"feed.xml", "<rss>", false},
		{"notes.txt", "<mediawiki>", false},
	} {
		err := RefuseMediaWiki(c.file, strings.NewReader(c.content))
		if report.IsRefusal(err) != c.refused {
			t.Errorf("%s: %v", c.file, err)
		}
	}
}
