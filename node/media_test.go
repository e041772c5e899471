package node

import (
	"image"
	"image/jpeg"
	"regexp"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/authz"
)

func TestCopiesAndSizesFollowTheRightsOfTheirFile(t *testing.T) {
	t.Parallel()
	operator, ann, bob := annAndBob(t)
	var photo strings.Builder
	_ = jpeg.Encode(&photo, image.NewGray(image.Rect(0, 0, 901, 60)), nil) // a builder takes everything
	operator.create("Trip", "![[Trip/a.jpg]] ![[Trip/b.txt]]")
	operator.want(201, "PUT", "/-/files/Trip/a.jpg", photo.String()+strings.Repeat(" ", 200<<10))
	operator.want(201, "PUT", "/-/files/Trip/b.txt", "seven b")
	guest := operator.inviteGuest("Trip")
	facts := []string{`width="901"`, "7 bytes"}
	bob.want(200, "GET", "/Trip", "", facts...)
	bob.want(200, "GET", "/-/files/Trip/a.jpg?width=100", "")
	guest.gets(200, "", facts...)

	operator.restrict("Trip/a.jpg", "ann", "ann")
	operator.restrict("Trip/b.txt", "ann", "ann")
	ann.want(200, "GET", "/Trip", "", facts...)
	bob.want(404, "GET", "/-/files/Trip/a.jpg?width=100", "")
	guest.want(404, "GET", authz.GuestAddress(guest.key, "a.jpg")+"&width=100", "")
	for reader, page := range map[string]string{"bob": bob.want(200, "GET", "/Trip", ""), "the guest": guest.gets(200, "")} {
		if got := regexp.MustCompile(strings.Join(facts, "|")).FindString(page); got != "" {
			t.Errorf("%s still sees %s", reader, got)
		}
	}
}
