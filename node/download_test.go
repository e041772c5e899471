package node

import (
	"archive/zip"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

// unzip returns the names and contents of all files of a zip. TestCanary cannot look into one.
func (c caller) unzip(address string) string {
	c.t.Helper()
	packed := strings.NewReader(c.want(200, "GET", address, ""))
	archive, err := zip.NewReader(packed, packed.Size())
	if err != nil {
		c.t.Fatal(err)
	}
	var all []string
	for _, file := range archive.File {
		content, err := fs.ReadFile(archive, file.Name)
		if err != nil {
			c.t.Fatal(err)
		}
		all = append(all, file.Name, string(content))
	}
	return strings.Join(all, "\n")
}

func TestZipAndPickerHideClosedPages(t *testing.T) {
	t.Parallel()
	operator := startPublic(t, Config{})
	ann, bob := operator.addUser("ann", api.RoleReader), operator.addUser("bob", api.RoleReader)
	operator.create("Team", "![[Pay]] [[pay.txt]]")
	operator.create("Team/Hours", "nine to five")
	operator.create("Team/Vault/Pay", "closed words")
	operator.want(201, "PUT", "/-/files/Team/Vault/pay.txt", "closed bytes")
	operator.want(201, "PUT", "/-/files/Team/Vault/unlinked.txt", "unlinked bytes")
	operator.awaitMenu("Team", "Hours Vault")
	operator.arrange(204, "Team/Vault", "before", "Team/Hours")
	operator.restrict("Team/Vault", "ann", "admins")
	inside, outside := ann.unzip("/-/export/Team"), bob.unzip("/-/export/Team")
	for _, secret := range []string{"Vault", "closed words", "closed bytes", "unlinked bytes", `"closed": true`} {
		if !strings.Contains(inside, secret) || strings.Contains(outside, secret) {
			t.Errorf("only ann should get %s. She gets:\n%s\nbob gets:\n%s", secret, inside, outside)
		}
	}
	bob.want(404, "GET", "/-/export/Team/Vault", "")
	bob.want(404, "GET", "/-/export/Team/Vault/Pay?format=md", "")
	for _, picker := range []string{"/-/choose?in=Team", "/-/choose?q=pay"} {
		ann.want(200, "GET", picker, "", `data-value="Team/Vault`)
		bob.wantWithout(picker, "Vault")
	}
}

// interrupted is a response during whose first write something happens.
type interrupted struct {
	*httptest.ResponseRecorder
	happen func()
}

func (w interrupted) Write(b []byte) (int, error) {
	if w.Body.Len() == 0 {
		w.happen()
	}
	return w.ResponseRecorder.Write(b)
}

func TestZipEndsWithTheRightToRead(t *testing.T) {
	t.Parallel()
	operator := startPublic(t, Config{})
	operator.create("Team", "[[a.txt]] [[b.txt]]")
	operator.want(201, "PUT", "/-/files/Team/a.txt", strings.Repeat("more than a buffer", 10_000))
	operator.want(201, "PUT", "/-/files/Team/b.txt", "closed bytes")
	w := interrupted{httptest.NewRecorder(), func() { operator.restrict("Team", "admins", "admins") }}
	defer func() {
		if ended := recover(); ended != http.ErrAbortHandler || strings.Contains(w.Body.String(), "closed bytes") {
			t.Errorf("the download has ended with %v, after %d bytes", ended, w.Body.Len())
		}
	}()
	address := "http://" + operator.node.Addr().String() + "/-/export/Team"
	operator.node.wiki.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), "GET", address, nil))
}
