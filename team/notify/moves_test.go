package notify

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

func TestFolderRenameIsOneItemInAMail(t *testing.T) {
	inMailWorld(t, func(t *testing.T, w *world, o *office) {
		rename := func(page, folders string) {
			w.locked(func() {
				for kind, name := range map[string]string{api.PageChanged: "New/" + page, api.PageDeleted: "Old/" + page} {
					w.edits = append(w.edits, api.Activity{Kind: kind, ID: name, Page: name, Author: "bob", Time: time.Now(), Move: folders})
				}
			})
		}
		w.locked(func() { w.ann.Reads = authz.NewScope(map[string]bool{"Old/Closed": false, "New/Closed": false}) })
		w.edit("First")
		pass(pollEvery)
		for i := range maxQueued + 30 {
			rename(fmt.Sprint(i), "Old\nNew")
			if i == 500 {
				pass(pollEvery)
			}
		}
		rename("Closed", "Old\nNew")
		w.edit("Last")
		pass(mailPause)
		text := o.want(2)[1]
		wantParts(t, text, "Subject: [Club] bob moved 1,030 pages, including ", ", and 1 more\n", "bob changed Last")
		if strings.Contains(text, "Closed") {
			t.Errorf("got %s, want no closed name", text)
		}
		pass(10 * mailPause)
		o.want(2)
	})
}
