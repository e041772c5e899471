package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/words"
)

func (a *app) groupCommand() *cobra.Command {
	var outside []string
	add := a.forAdmin(&cobra.Command{
		Use: "add GROUP [NAME...]", Short: "Add users to a group, which is created if need be", Args: cobra.MinimumNArgs(1),
	}, func(c adminCall) error { return c.changeGroup(api.GroupRequest{Add: c.args[1:], AddOutside: outside}) })
	add.Flags().StringArrayVar(&outside, "outside", nil, "a `name` by which single sign-on may claim the group; repeatable")
	remove := a.forAdmin(&cobra.Command{
		Use: "rm GROUP [NAME...]", Short: "Remove users from a group; without names, the group itself", Args: cobra.MinimumNArgs(1),
	}, func(c adminCall) error {
		if len(c.args) > 1 || len(outside) > 0 {
			return c.changeGroup(api.GroupRequest{Remove: c.args[1:], RemoveOutside: outside})
		}
		return c.change(apiclient.Request{Method: http.MethodDelete, Path: "groups/" + url.PathEscape(c.args[0])}, "removed the group "+c.args[0])
	})
	remove.Flags().StringArrayVar(&outside, "outside", nil, "remove this outside `name`, and keep the group; repeatable")
	list := a.forAdmin(&cobra.Command{Use: "ls", Short: "List the groups", Args: cobra.NoArgs}, func(c adminCall) error {
		return printList(c, "groups", "GROUP\tMEMBERS\tOUTSIDE NAMES", func(g api.Group) []string {
			return []string{g.Name, strings.Join(g.Members, ","), strings.Join(api.Map(g.Outside, shownOutside), " ")}
		})
	})
	return parent(&cobra.Command{Use: "group", Short: "Manage groups of users"}, add, remove, list)
}

// shownOutside quotes a name from single sign-on, unless it is one plain word.
func shownOutside(name string) string {
	if strings.ContainsFunc(name, func(r rune) bool { return !unicode.IsPrint(r) }) {
		return strconv.Quote(name)
	}
	return words.Quote(name)
}

func (c adminCall) changeGroup(request api.GroupRequest) error {
	body, err := json.Marshal(request)
	if err != nil {
		return err
	}
	return c.change(apiclient.Request{
		Method: http.MethodPatch, Path: "groups/" + url.PathEscape(c.args[0]), Body: bytes.NewReader(body), ContentType: "application/json",
	}, "changed the group "+c.args[0])
}

func (a *app) accessCommand() *cobra.Command {
	list := a.forAdmin(&cobra.Command{Use: "ls", Short: "List the rules", Args: cobra.NoArgs}, func(c adminCall) error {
		return printList(c, "access/rules", "FOLDER\tREAD\tWRITE", func(r api.Rule) []string {
			a.printWarnings(r.Warnings)
			return []string{r.Folder, r.Read, r.Write}
		})
	})
	remove := a.forAdmin(&cobra.Command{Use: "rm FOLDER", Short: "Let a folder follow its parent again", Args: cobra.ExactArgs(1)}, func(c adminCall) error {
		request := apiclient.Request{Method: http.MethodDelete, Path: "access/rules", Query: url.Values{"folder": c.args}}
		return c.change(request, "removed the rule for "+c.args[0])
	})
	check := a.forAdmin(&cobra.Command{
		Use: "check PAGE [USER]", Short: "Show who may read and write a page, and by which rule", Args: cobra.RangeArgs(1, 2),
	}, adminCall.checkAccess)
	return parent(&cobra.Command{Use: "access", Short: "Set who may read and write folders"}, a.accessSet(),
		list, remove, check, a.linkCommand(), a.personalCommand())
}

func (a *app) accessSet() *cobra.Command {
	var request api.RuleRequest
	c := a.forAdmin(&cobra.Command{
		Use: "set FOLDER --read WHO --write WHO", Short: "Set who may read and write a folder", Args: cobra.ExactArgs(1),
		Long: `Set who may read and write a folder, the page of its name, and its files.

WHO is a list, with commas, of everyone, users, admins, @group and names. / is the whole
wiki; the longest matching folder wins. Admins may always read and write. With their own
token, users may set rules within their personal folder.`,
	}, func(c adminCall) error {
		if request.Folder = c.args[0]; len(request.Read) == 0 || len(request.Write) == 0 {
			return wrongUsage(errors.New("give both --read and --write"))
		}
		rule, raw, err := apiclient.Send[api.Rule](c.ctx, c.client, http.MethodPut, "access/rules", request)
		if p, ok := errors.AsType[*api.Problem](err); ok && p.Code == "confirm" && a.agrees(p.Detail) {
			request.Confirm = true
			rule, raw, err = apiclient.Send[api.Rule](c.ctx, c.client, http.MethodPut, "access/rules", request)
		}
		if err != nil {
			return err
		}
		defer a.reportBelongings(rule)
		return a.print(raw, "%s: read %s; write %s\n", rule.Folder, rule.Read, rule.Write)
	})
	c.Flags().StringSliceVar(&request.Read, "read", nil, "who may read")
	c.Flags().StringSliceVar(&request.Write, "write", nil, "who may write, if they may read and their role allows it")
	c.Flags().BoolVar(&request.Confirm, "yes", false, "accept that the first rule shuts out older releases; a new wiki does not ask")
	c.Flags().BoolVar(&request.Attachments, "attachments", false, "move files that would stay more open below their pages")
	c.Flags().BoolVar(&request.OpenFiles, "open-files", false, "move files that some readers would lack below their pages, which opens them")
	c.Flags().BoolVar(&request.CloseOld, "close-old", false, "close the old names of its pages and files, which hides their old revisions")
	return c
}

// agrees asks on a terminal. Elsewhere the answer is no.
func (a *app) agrees(warning string) bool {
	if a.keyboard() == nil {
		return false
	}
	fmt.Fprintf(a.stderr, "warning: %s\nGo ahead? [y/N] ", warning)
	answer, _ := bufio.NewReader(a.stdin).ReadString('\n')
	return strings.HasPrefix(strings.ToLower(answer), "y")
}

// reportBelongings says what a new rule has not reached, and how it can.
func (a *app) reportBelongings(rule api.Rule) {
	if len(rule.Moved) > 0 {
		fmt.Fprintln(a.stderr, "files were moved to", words.List(rule.Moved))
	}
	if len(rule.Closed) > 0 {
		fmt.Fprintln(a.stderr, "old names were closed:", words.List(rule.Closed))
	}
	a.printWarnings(rule.Warnings)
	if len(rule.Openable) > 0 {
		fmt.Fprintln(a.stderr, "to open the missing files to the readers of their pages, repeat this with --open-files")
	}
	if len(rule.Movable) > 0 {
		fmt.Fprintln(a.stderr, "to move the files below their pages and close old names, repeat this with --attachments --close-old")
	} else if len(rule.Closable) > 0 {
		fmt.Fprintln(a.stderr, "to close the old names, repeat this with --close-old")
	}
}

func (c adminCall) checkAccess() error {
	rights, _, err := apiclient.Get[api.Rights](c.ctx, c.client, "access/check", url.Values{"page": c.args[:1]})
	if err != nil {
		return err
	}
	describe := func(names []string) string { return words.OrDash(strings.Join(names, ", ")) }
	if len(c.args) == 2 {
		user, _, err := apiclient.Get[api.User](c.ctx, c.client, userPath(c.args[1]), nil)
		if err != nil {
			return err
		}
		other := func(name string) bool { return name != user.Name }
		rights.Readers, rights.Writers = slices.DeleteFunc(rights.Readers, other), slices.DeleteFunc(rights.Writers, other)
		describe = func(names []string) string { return []string{"no", "yes"}[len(names)] }
	}
	if c.json {
		return c.printJSON(rights)
	}
	for _, link := range rights.GuestLinks {
		defer fmt.Fprintf(c.stderr, "note: whoever has the guest link %s can read %s\n", link.ID, link.Page)
	}
	if rights.ProxyGroups {
		defer fmt.Fprintln(c.stderr, "note: the proxy can put more people into these groups, for one request at a time")
	}
	_, err = fmt.Fprintf(c.stdout, "rule:   %s (read %s; write %s)\nread:   %s\nwrite:  %s\n",
		rights.Rule.Folder, rights.Rule.Read, rights.Rule.Write, describe(rights.Readers), describe(rights.Writers))
	return err
}
