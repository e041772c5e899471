package peoplecmd

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/words"
)

func (a app) accessCommand() *cobra.Command {
	list := a.ForAdmin(&cobra.Command{Use: "ls", Short: "List the rules", Args: cobra.NoArgs}, func(c cli.Call) error {
		return cli.PrintList(c, "access/rules", "FOLDER\tREAD\tWRITE\tNOTE", func(r api.Rule) []string {
			a.PrintWarnings(r.Warnings)
			return []string{r.Folder, r.Read, r.Write, noteOf(r)}
		})
	})
	remove := a.ForAdmin(&cobra.Command{Use: "rm FOLDER", Short: "Let a folder follow its parent again", Args: cobra.ExactArgs(1)}, func(c cli.Call) error {
		request := apiclient.Request{Method: http.MethodDelete, Path: "access/rules", Query: url.Values{"folder": c.Args}}
		return c.Change(request, "removed the rule for "+c.Args[0])
	})
	check := a.ForAdmin(&cobra.Command{
		Use: "check PAGE [USER]", Short: "Show who may read and write a page, and by which rule", Args: cobra.RangeArgs(1, 2),
	}, checkAccess)
	return cli.Parent(&cobra.Command{Use: "access", Short: "Set who may read and write folders"}, a.accessSet(),
		list, remove, check, a.linkCommand(), a.personalCommand())
}

// noteOf says how a rule differs from one that "access set" has written, or is empty.
func noteOf(r api.Rule) string {
	switch {
	case r.IsVacated:
		return "old name"
	case len(r.Adds) > 0:
		return "follows its folder, and adds " + strings.Join(r.Adds, ",")
	}
	return ""
}

func (a app) accessSet() *cobra.Command {
	var request api.RuleRequest
	c := a.ForAdmin(&cobra.Command{
		Use: "set FOLDER --read WHO --write WHO", Short: "Set who may read and write a folder", Args: cobra.ExactArgs(1),
		Long: `Set who may read and write a folder, the page of its name, and its files.

WHO is a list, with commas, of everyone, users, admins, @group and names. / is the whole
wiki; the longest matching folder wins. Admins may always read and write. With their own
token, users may set rules within their personal folder.`,
	}, func(c cli.Call) error {
		if request.Folder = c.Args[0]; len(request.Read) == 0 || len(request.Write) == 0 {
			return cli.Usage(errors.New("give both --read and --write"))
		}
		request.Confirm = c.Yes
		rule, raw, err := apiclient.Send[api.Rule](c.Ctx, c.Client, http.MethodPut, "access/rules", request)
		if err != nil {
			return err
		}
		defer a.reportBelongings(rule)
		return a.Print(raw, "%s: read %s; write %s\n", rule.Folder, rule.Read, rule.Write)
	})
	c.Flags().StringSliceVar(&request.Read, "read", nil, "who may read")
	c.Flags().StringSliceVar(&request.Write, "write", nil, "who may write, if they may read and their role allows it")
	request.Attachments = c.Flags().Bool("attachments", true, "move files that would stay more open below their pages")
	c.Flags().BoolVar(&request.OpenFiles, "open-files", false, "move files that some readers would lack below their pages, which opens them")
	return c
}

// reportBelongings prints the side effects of setting a folder's access rule. The folder's pages may have attachments
// outside the folder, where the rule does not protect them. The output says which of these were moved, and which flags would deal with the rest.
func (a app) reportBelongings(rule api.Rule) {
	if len(rule.Moved) > 0 {
		fmt.Fprintln(a.Stderr, "files were moved to", words.List(rule.Moved))
	}
	a.PrintWarnings(rule.Warnings)
	if len(rule.Openable) > 0 {
		fmt.Fprintln(a.Stderr, "to open the missing files to the readers of their pages, repeat this with --open-files")
	}
	if len(rule.Movable) > 0 {
		fmt.Fprintln(a.Stderr, "to move the files below their pages, repeat this without --attachments=false")
	}
}

// checkAccess does the work of "access check PAGE [USER]". It prints the rule that applies to the page, and either
// everybody who may read and write, or yes and no for that one user.
func checkAccess(c cli.Call) error {
	rights, _, err := apiclient.Get[api.Rights](c.Ctx, c.Client, "access/check", url.Values{"page": c.Args[:1]})
	if err != nil {
		return err
	}
	describe := func(names []string) string { return words.OrDash(strings.Join(names, ", ")) }
	if len(c.Args) == 2 {
		user, _, err := apiclient.Get[api.User](c.Ctx, c.Client, userPath(c.Args[1]), nil)
		if err != nil {
			return err
		}
		other := func(name string) bool { return name != user.Name }
		rights.Readers, rights.Writers = slices.DeleteFunc(rights.Readers, other), slices.DeleteFunc(rights.Writers, other)
		describe = func(names []string) string { return []string{"no", "yes"}[len(names)] }
	}
	if c.JSON {
		return c.PrintJSON(rights)
	}
	for _, link := range rights.GuestLinks {
		defer fmt.Fprintf(c.Stderr, "note: whoever has the guest link %s can read %s\n", link.ID, link.Page)
	}
	if rights.IsDefault {
		defer fmt.Fprintln(c.Stderr, "note: no rule is set, so this is the default of this node. Each node admits its own machine, and with --open everybody")
	}
	if rights.ProxyGroups {
		defer fmt.Fprintln(c.Stderr, "note: the proxy can put more people into these groups, for one request at a time")
	}
	_, err = fmt.Fprintf(c.Stdout, "rule:   %s (read %s; write %s)\nread:   %s\nwrite:  %s\n",
		rights.Rule.Folder, rights.Rule.Read, rights.Rule.Write, describe(rights.Readers), describe(rights.Writers))
	return err
}
