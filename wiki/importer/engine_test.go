package importer

import (
	"path/filepath"
	"reflect"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/importer/inventory/inventorytest"
)

const dump = `<mediawiki><siteinfo><sitename>Mill</sitename></siteinfo><page><title>Plan</title><ns>0</ns><id>1</id>
<revision><id>1</id><timestamp>2020-01-01T00:00:00Z</timestamp><text>one</text></revision>
<revision><id>2</id><timestamp>2020-01-02T00:00:00Z</timestamp><text>two</text></revision>
</page></mediawiki>`

// importAfter returns the revisions that an import sends if an earlier one has ended at previous.
func importAfter(t *testing.T, previous string) (sent []api.ImportRevision, skipped int) {
	t.Helper()
	path := filepath.Join(inventorytest.Write(t, map[string]string{"dump.xml": dump}), "dump.xml")
	inv := inventorytest.New(t, path, "")
	opened, err := OpenMediaWiki(t.Context(), inv, sourceInput{Options: Options{Progress: func(string, int, int) {}}})
	if err != nil {
		t.Fatal(err)
	}
	defer opened.Close()
	wiki := opened.(Resumable)
	if _, err := wiki.Continue(inv.History.Tips[0], previous); err != nil {
		t.Fatal(err)
	}
	skipped, err = wiki.SelectRevisions(t.Context(), map[string]bool{"Plan": true})
	if err != nil {
		t.Fatal(err)
	}
	err = inv.History.Each(func(r api.ImportRevision) error {
		sent = append(sent, r)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return sent, skipped
}

func TestLaterImportSendsOnlyNewRevisions(t *testing.T) {
	all, skipped := importAfter(t, "")
	if len(all) != 2 || skipped != 0 {
		t.Fatalf("the first import sends %+v, and skips %d", all, skipped)
	}
	later, skipped := importAfter(t, all[0].Source)
	if !reflect.DeepEqual(later, all[1:]) || skipped != 1 {
		t.Errorf("the second import sends %+v, and skips %d", later, skipped)
	}
}
