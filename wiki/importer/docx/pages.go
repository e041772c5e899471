package docx

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"path"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/secret"
	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/importer/pandoc"
	"github.com/erwik/erwik/wiki/importer/report"
	"github.com/erwik/erwik/wiki/page"
)

// IsFile reports whether a file is a Word document, by its name. Word's lock files begin with "~$".
func IsFile(file string) bool {
	return strings.EqualFold(path.Ext(file), ".docx") && !strings.HasPrefix(path.Base(file), "~$")
}

// PageName returns the name of the page that is made of the attachment document: its name without the ending.
func PageName(document string) (page.Name, error) {
	return page.ParseName(strings.TrimSpace(strings.TrimSuffix(document, path.Ext(document))))
}

// Options configure the import of Word documents.
type Options struct {
	Memory          int64  // see [pandoc.Program]
	Author, Summary string // of the pages
	Progress        func(stage string, done, total int)
}

// AddPages makes a page of each of some attachments, which remain. One that cannot be
// converted is an error only if the source has nothing else.
func AddPages(ctx context.Context, inv *inventory.Inventory, documents []inventory.Item, o Options) error {
	if len(documents) == 0 {
		return nil
	}
	alone := len(inv.Pages) == 0 && len(inv.Files) == len(documents)
	program, err := pandoc.Find(ctx)
	if errors.Is(err, pandoc.ErrMissing) && !alone {
		inv.Report.Warn(fmt.Sprintf("Word documents arrive only as files: %v", err))
		return nil
	}
	if err != nil {
		return err
	}
	defer program.Close()
	program.Memory = o.Memory
	taken := map[string]bool{}
	for _, s := range inv.Pages {
		taken[s.Name] = true
	}
	for i, s := range documents {
		err := addDocument(ctx, inv, o, program, s, taken)
		_, refused := errors.AsType[*pandoc.Refusal](err)
		switch {
		case err == nil, report.IsRefusal(err): // check reports a refused file
		case refused && (!alone || len(documents) > 1):
			inv.Report.Warn(fmt.Sprintf("%s arrives only as a file: %v", s.File, err))
		default:
			return err
		}
		o.Progress("converting", i+1, len(documents))
	}
	return nil
}

func addDocument(ctx context.Context, inv *inventory.Inventory, o Options, program *pandoc.Program, s inventory.Item, taken map[string]bool) error {
	name, err := PageName(s.Name)
	if err != nil {
		return &pandoc.Refusal{Why: err.Error()}
	}
	if taken[string(name)] {
		return &pandoc.Refusal{Why: fmt.Sprintf("another file is the page %q", name)}
	}
	if _, _, err := inv.HashFile(s.File); err != nil { // it refuses secrets
		return err
	}
	file, size, err := inv.Open(s.File)
	if err != nil {
		return err
	}
	defer file.Close()
	find := func(address string) (string, bool) { return inv.LinkName(linkedFile(s.File, address)) }
	document, err := Convert(ctx, program, file, size, Source{Store: inv.AddPicture, Find: find})
	if err != nil {
		return err
	}
	if err := secret.CheckText([]byte(document.Markdown)); err != nil {
		return &pandoc.Refusal{Why: err.Error()}
	}
	for reason, n := range document.Dropped {
		inv.Report.Drop(reason, s.File, n)
	}
	if err := inv.Measure(ctx, s.File, document.Visible, document.Markdown); err != nil {
		return err
	}
	taken[string(name)] = true
	item := &api.ImportItem{Path: string(name), Text: document.Markdown, Author: o.Author, Summary: o.Summary}
	inv.History.Tips = append(inv.History.Tips, item)
	inv.MarkConverted(item.Path)
	inv.Attach(s.File, inventory.Ownership{Page: item.Path, Original: true})
	return nil
}

// linkedFile returns the path that a relative address in a document means, or "".
func linkedFile(from, address string) string {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "" || u.Host != "" || u.Path == "" {
		return ""
	}
	return path.Join(path.Dir(from), strings.ReplaceAll(u.Path, `\`, "/"))
}
