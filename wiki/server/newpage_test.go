package server_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/wiki/page"
)

// A new page may wait for the catalog, so the rest of a follower must not hold up its save.
func TestRestEndsWhenTheCatalogIsAwaited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const want = 10 * time.Millisecond
		o := newOffice(t, "e1")
		began := time.Now()
		time.AfterFunc(want, func() {
			if err := o.Catalog.Await(t.Context()); err != nil {
				t.Error(err)
			}
		})
		o.Rest(t.Context())
		if got := time.Since(began); got != want {
			t.Errorf("got a rest of %v, want %v", got, want)
		}
	})
}

func TestNewPageWaitsOnlyIfALinkMayMeanIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffice(t, "e1")
		save := func(name page.Name, text string) {
			_, err := o.Pages.Save(t.Context(), page.Edit{Name: name, Text: []byte(text), Author: "ann"})
			check(t, err)
		}
		wantWait := func(name string, want bool) {
			t.Helper()
			if got, err := o.MayBeLinked(t.Context(), name); got != want || err != nil {
				t.Errorf("%s: got a wait %t and %v, want %t", name, got, err, want)
			}
		}
		save("Offers", "See [[Prices]].")
		synctest.Wait()
		wantWait("Shop/Prices", true)
		wantWait("Hours", false)

		before := o.Catalog.Reached()
		save("Plain", "No links.")
		synctest.Wait()
		o.Catalog.Reach(before) // as if it had not read the page
		wantWait("Hours", false)

		save("Linking", "See [[Anything]].")
		synctest.Wait()
		o.Catalog.Reach(before)
		wantWait("Hours", true)
	})
}
