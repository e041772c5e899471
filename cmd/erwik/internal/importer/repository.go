package importer

import (
	"context"
	"maps"
	"slices"

	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/dokuwiki"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/secret"
	"github.com/erwik/erwik/wiki/gitsource"
)

// openGit reads the pages of a repository or bundle with their history, and its other files as of
// the newest commit.
func (im *Import) openGit(ctx context.Context, path string) error {
	repository, err := gitsource.Open(path, im.options.Branch)
	if err != nil {
		return err
	}
	im.closer = repository
	plan, err := repository.Plan(ctx, im.options.Progress)
	if err != nil {
		return err
	}
	im.git = new(plan.Report())
	f, files := im.folder, map[string]gitsource.File{}
	f.openRaw = func(path string) (openFile, int64, error) {
		content, err := plan.Read(files[path])
		if err != nil {
			return nil, 0, err
		}
		return inMemory(content)
	}
	for _, file := range plan.Files() {
		files[file.Path] = file
	}
	f.dokuWikis = dokuwiki.FindInstallations(slices.Collect(maps.Keys(files)))
	for _, file := range plan.Files() {
		f.add(file.Path)
	}
	if slices.ContainsFunc(f.files, func(s source) bool { return isMDX(s.file) }) {
		f.warnings = append(f.warnings, "with a history, .mdx files stay files. To make pages of them, import again with --no-history")
	}
	convert := func(visit func(api.ImportRevision) error) func(gitsource.Revision) error {
		return func(r gitsource.Revision) (err error) {
			if f.dokuWikis.Holds(r.Name.Path()) {
				return nil
			}
			line := api.ImportRevision{Path: f.place(string(r.Name)), Deleted: r.Delete, Author: r.Author, Time: r.Time, Summary: r.Summary, Source: r.Source, Parents: r.Parents}
			if r.From != nil {
				line.From = &api.ImportOrigin{Path: f.place(string(r.From.Name)), Source: r.From.Source}
			}
			file := source{name: line.Path, file: r.Name.Path()}
			if line.Text, err = f.mapLinks(ctx, file, f.revisionText(r)); err != nil {
				return err
			}
			return visit(line)
		}
	}
	im.history.revisions = im.git.Revisions
	im.history.each = func(visit func(api.ImportRevision) error) error { return plan.Each(convert(visit)) }
	if f.prefix != "" {
		if err := plan.Ends(func(r gitsource.Revision) error { f.noteTarget(f.place(string(r.Name))); return nil }); err != nil {
			return err
		}
	}
	return plan.Ends(convert(im.history.tipCollector()))
}

// revisionText resolves a Git LFS pointer. One without content stays, as later revisions need their parent.
func (f *sourceFolder) revisionText(r gitsource.Revision) string {
	object, err := gitsource.OpenLFS(f.path, r.Text)
	text := string(r.Text)
	if object != nil {
		defer object.Close()
		text, err = readText(r.Name.Path(), object)
	}
	if err != nil {
		f.drop("texts of pages that are Git LFS pointers", r.Name.Path(), 1)
		return string(r.Text)
	}
	if secret.CheckText([]byte(text)) != nil {
		f.drop("private keys of nodes", r.Name.Path(), 1)
		return secret.Redact(text)
	}
	return text
}
