package inventory

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/filesize"
	"github.com/erwik/erwik/internal/secret"
	"github.com/erwik/erwik/wiki/gitsource"
	"github.com/erwik/erwik/wiki/importer/filetree"
	"github.com/erwik/erwik/wiki/importer/mdtext"
	"github.com/erwik/erwik/wiki/importer/mdx"
	"github.com/erwik/erwik/wiki/importer/report"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// Open returns the content of a file and its size. It resolves a Git LFS pointer, or refuses it.
func (inv *Inventory) Open(name string) (filetree.File, int64, error) {
	if content, ok := inv.embedded[name]; ok {
		return filetree.InMemory(content)
	}
	if outside, ok := inv.optional.outside[name]; ok {
		return outside.tree.Content(outside.name)
	}
	file, size, err := inv.openRaw(name)
	if err != nil || size > gitsource.MaxPointer {
		return file, size, err
	}
	defer file.Close()
	content, err := io.ReadAll(file)
	if err != nil {
		return nil, 0, err
	}
	object, err := gitsource.OpenLFS(inv.Path, content)
	if err != nil {
		return nil, 0, report.NewRefusal(name, err)
	}
	if object != nil {
		return filetree.WithSize(object, nil)
	}
	return filetree.InMemory(content)
}

// ReadPage is the [PageReader] for Markdown and MDX.
func (inv *Inventory) ReadPage(ctx context.Context, p Item) (api.ImportItem, error) {
	text, err := inv.ReadMarkdown(ctx, p, nil)
	return api.ImportItem{Path: p.Name, Text: text}, err
}

// ReadMarkdown returns the Markdown of a page, with links that lead to the names in the wiki. find may be nil.
func (inv *Inventory) ReadMarkdown(ctx context.Context, p Item, find Finder) (string, error) {
	text, err := inv.ReadText(p.File)
	if err != nil {
		return "", err
	}
	isMDX := mdx.IsFile(p.File) || mdx.UsesComponents(text)
	if isMDX {
		prose := mdx.Prose(string(markdown.WithoutProperties([]byte(text))))
		text = inv.fromMDX(p, text)
		if err := inv.MeasureRewrite(ctx, p.File, prose, text); err != nil {
			return "", err
		}
	}
	if isMDX || inv.isOfSite(p.File, text) {
		if text, err = inv.cleanHTML(ctx, p.File, text); err != nil {
			return "", err
		}
	}
	return inv.MapLinks(ctx, p, inv.Translate(p.File, text), find)
}

func (inv *Inventory) fromMDX(p Item, text string) string {
	text, dropped := mdx.Convert(text, func(target string) string {
		return strings.TrimPrefix(inv.byFile[mdtext.CandidatePaths(p.File, target)[0]], inv.Prefix)
	})
	if dropped > 0 {
		inv.Report.Drop("scripts and components of MDX", p.File, dropped)
	}
	return text
}

// ReadText reads a text that fits a page. The error is a *report.Refusal if the wiki cannot store it.
func (inv *Inventory) ReadText(name string) (string, error) {
	file, size, err := inv.Open(name)
	if err != nil {
		return "", fmt.Errorf("read %s: %w", name, err)
	}
	defer file.Close()
	if size > page.MaxText {
		return "", report.NewRefusal(name, fmt.Errorf("%d bytes, at most %d in a page; split it", size, page.MaxText))
	}
	text, err := DecodeText(name, file)
	if err != nil {
		return "", err
	}
	return text, refuseSecret(name, secret.CheckText([]byte(text)))
}

// EachText calls visit for the Markdown and MDX among files. It passes over hidden folders, and over texts that the wiki
// cannot store, which Check reports.
func (inv *Inventory) EachText(files []string, visit func(file, text string) error) error {
	for _, file := range files {
		if dir, _ := path.Split(file); IsHidden(dir) || !page.IsPageFile(file) && !mdx.IsFile(file) {
			continue
		}
		text, err := inv.ReadText(file)
		if err == nil {
			err = visit(file, text)
		}
		if err != nil && !report.IsRefusal(err) {
			return err
		}
	}
	return nil
}

// ReadBeside reads a text in the folder above the source, and returns the name that the source has there.
// The error is [fs.ErrNotExist] if there is none, or if the source is no folder on this machine.
func (inv *Inventory) ReadBeside(name string) (text, folder string, err error) {
	if inv.tree == nil || inv.tree.Dir == "" || inv.tree.Only != "" {
		return "", "", fs.ErrNotExist
	}
	above, folder := filepath.Split(secret.Resolve(inv.tree.Dir))
	if info, err := os.Lstat(above + name); err != nil || !info.Mode().IsRegular() {
		return "", "", fs.ErrNotExist
	}
	file, err := os.Open(above + name)
	if err != nil {
		return "", "", err
	}
	defer file.Close()
	text, err = DecodeText(name, file)
	return text, folder, err
}

// TitleOf returns the title that a Markdown text gives its page, or "".
func (inv *Inventory) TitleOf(ctx context.Context, text string) (string, error) {
	outline, err := inv.renderer.Outline(ctx, []byte(text))
	if err != nil {
		return "", err
	}
	return outline.Title, nil
}

// HeadingsOf returns the headings of a Markdown text, with their anchors in the wiki.
func (inv *Inventory) HeadingsOf(ctx context.Context, text string) ([]markdown.Heading, error) {
	outline, err := inv.renderer.Outline(ctx, []byte(text))
	if err != nil {
		return nil, err
	}
	return outline.Headings, nil
}

// AddTitle makes the page p with text show title, by the rule that the wiki's forms follow. An empty title changes nothing.
func (inv *Inventory) AddTitle(ctx context.Context, p Item, text, title string) (string, error) {
	title = strings.Join(strings.Fields(title), " ")
	if title == "" {
		return text, nil
	}
	return inv.renderer.AddTitle(ctx, text, page.Name(p.Name).Title(), title)
}

// DecodeText reads a text that fits a page. The error is a *report.Refusal if the wiki cannot store it.
func DecodeText(name string, file io.Reader) (string, error) {
	raw, err := io.ReadAll(io.LimitReader(file, page.MaxText+1))
	if err != nil {
		return "", fmt.Errorf("read %s: %w", name, err)
	}
	text, err := page.DecodeText(raw)
	if max(len(raw), len(text)) > page.MaxText { // first, since the limit may have cut a character
		return "", report.NewRefusal(name, fmt.Errorf("a page has at most %d bytes; split it", page.MaxText))
	}
	if err != nil {
		return "", report.NewRefusal(name, err)
	}
	return string(text), nil
}

// HashFile returns the SHA-256 and the size of an attachment. The error is a *report.Refusal if the wiki cannot store it.
func (inv *Inventory) HashFile(name string) (string, int64, error) {
	file, size, err := inv.OpenAttachment(name)
	if err != nil {
		return "", 0, fmt.Errorf("read %s: %w", name, err)
	}
	defer file.Close()
	if size > filesize.Max {
		return "", 0, filetree.RefuseSize(name, size)
	}
	if err := refuseSecret(name, secret.Check(file, size)); err != nil {
		return "", 0, err
	}
	sum := sha256.New()
	if inv.checkFile != nil && !inv.IsKeptAsItIs(name) {
		if err := inv.checkFile(name, io.TeeReader(file, sum)); err != nil {
			return "", 0, err
		}
	}
	if _, err := io.Copy(sum, file); err != nil {
		return "", 0, fmt.Errorf("read %s: %w", name, err)
	}
	return hex.EncodeToString(sum.Sum(nil)), size, nil
}
