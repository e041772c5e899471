package importcmd

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/cmd/erwik/cli/credential"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/wiki/importer"
	"github.com/erwik/erwik/wiki/page"
)

// importFlags are the flags of erwik import.
type importFlags struct {
	summary, author              string
	base                         []string
	branch, into                 string
	zipEncoding, files           string
	dryRun, noHistory, overwrite bool
	withPrivate, keepGPS         bool
}

func (a app) importCommand() *cobra.Command {
	var f importFlags
	c := a.AsClientOf(credential.Import, &cobra.Command{
		Use: "import SOURCE", Short: "Import a folder, a zip archive or a page, or a git repository with its history", Args: cobra.ExactArgs(1),
		Long: `Import a folder, an Obsidian vault, an export of Confluence or Notion, a zip archive
of any of these, a single page, a git repository or a git bundle.

Markdown files (.md, .mdx) and web pages (.html) become pages, and all other files become
attachments. Links between them work as before. Temporary files are skipped, and so are
hidden folders and hidden attachments, except pictures and documents that a page uses.
Those also come from the static folder of a site. Backups, keys and secret files of a
node are refused.

What the source held back is left out, and named: files that git ignores, copies such as
Pay.md.old, a site's drafts, and Word files with hidden text, whose pages do arrive. Pages
that were closed there need an access rule here first. Photos and videos lose their
position. An export of erwik is taken whole and unchanged, or refused.

From a repository or a bundle, the whole history of the pages is imported. It keeps
authors, times, messages, merges, renames and deletions. Attachments come from the
newest commit. This needs the operator key, so run it on the machine of the node,
with --data. The same holds for a JSON export of Federated Wiki.

A dump of MediaWiki (.xml, .xml.gz, .xml.bz2) and the folder of a DokuWiki are imported
with their history, too. With pandoc on PATH, Word documents (.docx) become pages.

Repeating an import changes nothing. A changed source file is merged with later edits
in the wiki, and deleted pages stay deleted. An unrelated page of the same name becomes
a conflict that keeps both texts. --dry-run predicts all this.`,
		RunE: func(c *cobra.Command, args []string) error { return a.runImport(c, args[0], &f) },
	})
	a.AddAuthorFlags(c, &f.author, &f.summary)
	c.Flags().StringSliceVar(&f.base, "base", nil, `commits from which the files are derived; "current" is the same as --overwrite`)
	c.Flags().StringVar(&f.branch, "branch", "", "branch of a git repository or bundle (default: HEAD, main or master)")
	c.Flags().StringVar(&f.into, "into", "", "put all pages and files below this `PREFIX`")
	c.Flags().StringVar(&f.zipEncoding, "zip-encoding", "", "`ENCODING` of names in a zip archive that declare none, such as cp850 or gbk")
	c.Flags().BoolVar(&f.overwrite, "overwrite", false, "replace the wiki's versions, and restore deleted pages; their history stays")
	c.Flags().BoolVar(&f.dryRun, "dry-run", false, "show what would be imported, and change nothing")
	c.Flags().BoolVar(&f.noHistory, "no-history", false, "import only the current files of a git repository, MediaWiki or DokuWiki")
	c.Flags().BoolVar(&f.withPrivate, "with-private", false, "also take what the source held back: drafts, ignored files, copies, closed pages and the like")
	c.Flags().BoolVar(&f.keepGPS, "keep-gps", false, "keep the position in photos and videos")
	c.Flags().StringVar(&f.files, "files", "", "`FOLDER` with the uploads of a MediaWiki (default: images beside the dump)")
	return c
}

// options detects the kind of the source at path, and turns the flags of the command c into the importer's options. A
// flag that the kind cannot honour, such as --branch for a zip archive, is a usage error instead of being ignored.
func (f *importFlags) options(c *cobra.Command, path string) (kind importer.Kind, o importer.Options, err error) {
	o = importer.Options{Overwrite: f.overwrite || slices.Contains(f.base, "current"), Base: f.base, Branch: f.branch, Author: f.author, Summary: f.summary}
	o.ZipEncoding, o.Files, o.NoHistory = f.zipEncoding, f.files, f.noHistory
	o.WithPrivate, o.KeepGPS = f.withPrivate, f.keepGPS
	if c.Flags().Changed("data") {
		o.RuleFlags = " --data " + words.Quote(cli.DataOf(c))
	}
	// --author replaces the authors that an export has recorded, but ERWIK_AUTHOR does not.
	o.AuthorWins = c.Flags().Changed("author")
	if f.into != "" {
		if o.Into, err = page.ParseName(strings.Trim(f.into, "/")); err != nil {
			return 0, o, cli.Usage(fmt.Errorf("--into: %w", err))
		}
	}
	if kind, err = importer.Detect(path); err != nil {
		return 0, o, err
	}
	if kind == importer.Git && f.noHistory {
		if _, err := os.Lstat(filepath.Join(path, ".git")); err != nil {
			return 0, o, cli.Usage(fmt.Errorf("--no-history: %s has only a history, and no current files. Run git clone --branch BRANCH on it, and import the clone", path))
		}
		kind = importer.Folder
	}
	if !kind.Format().TakesFiles && f.files != "" {
		return 0, o, cli.Usage(fmt.Errorf("--files: %s is no dump of MediaWiki", path))
	}
	if !kind.Format().TakesBranch && f.branch != "" {
		return 0, o, cli.Usage(fmt.Errorf("--branch: %s has no git history", path))
	}
	for _, flag := range []string{"author", "message", "base"} {
		if kind == importer.Git && c.Flags().Changed(flag) {
			return 0, o, cli.Usage(fmt.Errorf("--%s: not possible with a git history; to import only the files, add --no-history", flag))
		}
	}
	return kind, o, nil
}

// checkKey decides whether an import can proceed, given err, the result of looking for the node's operator key. Only
// importing a revision history needs that key. So checkKey returns nil for a dry run and for an import of current
// files. Otherwise it returns err, with the advice to add --no-history where the format allows it.
func (f *importFlags) checkKey(format importer.Format, err error) error {
	switch {
	case err == nil, f.dryRun, !format.HasHistory:
		return nil
	case format.OnlyHistory:
		return err
	case f.noHistory:
		return nil
	}
	return fmt.Errorf("%w\n  To import only the current files, add --no-history; this needs no operator key", err)
}

// runImport runs "erwik import" on the source at path, with the flags f.
//
// Before writing anything, it predicts the outcome, and fails if that would open closed pages of the source.
// A dry run stops there; if the node is unreachable, it only describes the source.
//
// Files that cannot be imported do not stop the others, but make the command exit with status 1. The exception is a dry
// run of a format with revision history, such as git, which still exits with 0.
func (a app) runImport(c *cobra.Command, path string, f *importFlags) error {
	kind, options, err := f.options(c, path)
	if err != nil {
		return err
	}
	_, keyErr := a.ChooseCredential(credential.Operator, c)
	if err := f.checkKey(kind.Format(), keyErr); err != nil {
		return err
	}
	editor, err := a.ChooseCredential(credential.Visitor, c)
	if err != nil {
		return err
	}
	start, node, bar := time.Now(), &importer.Remote{Operator: a.API(), Editor: a.APIWith(editor)}, a.NewStageBar()
	defer bar.Finish()
	options.Progress = bar.Set
	if options.Secrets, err = node.Secrets(c.Context()); err != nil && !f.dryRun {
		return err
	}
	im, err := importer.Open(c.Context(), path, kind, options)
	if err != nil {
		return err
	}
	defer im.Close()
	if err := f.checkKey(im.Format(), keyErr); err != nil { // only now is it known what an archive holds
		return err
	}
	r := importReport{format: im.Format()}
	r.result, err = im.Predict(c.Context(), node)
	r.summary = im.Summary()
	bar.Finish()
	_, isClosed := errors.AsType[*importer.ClosedError](err)
	if err != nil && f.dryRun && !isClosed && !errors.Is(err, apiclient.ErrURL) { // the summary needs no node
		r.result = &importer.Result{Failed: len(r.summary.Refused), Warnings: im.Warnings()}
		r.result.Warnings = append(r.result.Warnings, "merges and conflicts cannot be predicted: "+err.Error())
	} else if err != nil {
		return err
	}
	for _, err := range r.summary.Refused {
		fmt.Fprintf(a.Stderr, "erwik: %v\n", err)
	}
	if r.summary.Exported && r.result.Done+r.result.Files > 0 && (keyErr != nil || node.Operator == node.Editor) {
		a.PrintNotes([]string{"an export keeps its dates only with the operator key; for that, run the import on the node's machine, with --data"})
	}
	if f.dryRun {
		err = a.printPrediction(r)
	} else {
		fmt.Fprint(a.Stderr, r.describeSource())
		if r.result, err = im.Run(c.Context(), node); err != nil {
			return err
		}
		bar.Finish()
		err = a.printImport(r, time.Since(start))
	}
	for _, warning := range r.result.Warnings {
		fmt.Fprintf(a.Stderr, "erwik: %s\n", warning)
	}
	if err == nil && r.result.Failed > 0 && (!f.dryRun || !kind.Format().HasHistory) {
		return cli.Silent(fmt.Errorf("%d failed", r.result.Failed))
	}
	return err
}
