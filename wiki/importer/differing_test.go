package importer

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

// upToDate is a node that has every revision of a source, and these texts.
type upToDate struct {
	listing
	texts map[string]string
}

func (upToDate) LastSource(context.Context, string, string) (string, error) { return "", nil }

func (n upToDate) Submit(_ context.Context, request api.ImportRequest) (response api.ImportResponse, err error) {
	if !request.DryRun {
		return response, errors.New("a prediction must not write")
	}
	for _, item := range request.Items {
		result := api.ImportResult{Path: item.Path, Outcome: api.ImportUnchanged}
		if request.Overwrite && item.Text != n.texts[item.Path] {
			result.Outcome = api.ImportOverwritten
		}
		response.Items = append(response.Items, result)
	}
	return response, nil
}

func TestDifferingPagesAreCounted(t *testing.T) {
	const revision = "<revision><id>1</id><timestamp>2020-01-01T00:00:00Z</timestamp><text>new</text></revision>"
	const dump = "<mediawiki><page><title>A</title>" + revision + "</page><page><title>B</title>" + revision + "</page></mediawiki>"
	file := filepath.Join(t.TempDir(), "dump.xml")
	if err := os.WriteFile(file, []byte(dump), 0o600); err != nil {
		t.Fatal(err)
	}
	for text, warnings := range map[string]int{"new": 0, "old": 1} {
		t.Run(text, func(t *testing.T) {
			im, err := Open(t.Context(), file, MediaWiki, Options{Progress: func(string, int, int) {}})
			if err != nil {
				t.Fatal(err)
			}
			defer im.Close()
			r, err := im.Predict(t.Context(), upToDate{texts: map[string]string{"A": "new\n", "B": text + "\n"}})
			if err != nil {
				t.Fatal(err)
			}
			if len(r.Warnings) != warnings || warnings > 0 && !strings.Contains(r.Warnings[0], `1 page, such as "B"`) {
				t.Errorf("warnings: %q", r.Warnings)
			}
			if r.Skipped != 2 || im.request.Overwrite {
				t.Errorf("the comparison has changed the import: %v, %+v", r.Outcomes, im.request)
			}
		})
	}
}
