package peoplecmd

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"unicode"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/words"
)

func (a app) groupCommand() *cobra.Command {
	var outside []string
	add := a.ForAdmin(&cobra.Command{
		Use: "add GROUP [NAME...]", Short: "Add users to a group, which is created if need be", Args: cobra.MinimumNArgs(1),
	}, func(c cli.Call) error { return changeGroup(c, api.GroupRequest{Add: c.Args[1:], AddOutside: outside}) })
	add.Flags().StringArrayVar(&outside, "outside", nil, "a `name` by which single sign-on may claim the group; repeatable")
	remove := a.ForAdmin(&cobra.Command{
		Use: "rm GROUP [NAME...]", Short: "Remove users from a group; without names, the group itself", Args: cobra.MinimumNArgs(1),
	}, func(c cli.Call) error {
		if len(c.Args) > 1 || len(outside) > 0 {
			return changeGroup(c, api.GroupRequest{Remove: c.Args[1:], RemoveOutside: outside})
		}
		return c.Change(apiclient.Request{Method: http.MethodDelete, Path: "groups/" + url.PathEscape(c.Args[0])}, "removed the group "+c.Args[0])
	})
	remove.Flags().StringArrayVar(&outside, "outside", nil, "remove this outside `name`, and keep the group; repeatable")
	list := a.ForAdmin(&cobra.Command{Use: "ls", Short: "List the groups", Args: cobra.NoArgs}, func(c cli.Call) error {
		return cli.PrintList(c, "groups", "GROUP\tMEMBERS\tOUTSIDE NAMES", func(g api.Group) []string {
			return []string{g.Name, strings.Join(g.Members, ","), strings.Join(api.Map(g.Outside, shownOutside), " ")}
		})
	})
	return cli.Parent(&cobra.Command{Use: "group", Short: "Manage groups of users"}, add, remove, list)
}

// shownOutside returns name, a group or subject from a single sign-on provider, for a table. Such a name may have
// blanks or unprintable characters, so it is quoted unless it is one plain word.
func shownOutside(name string) string {
	if strings.ContainsFunc(name, func(r rune) bool { return !unicode.IsPrint(r) }) {
		return strconv.Quote(name)
	}
	return words.Quote(name)
}

func changeGroup(c cli.Call, request api.GroupRequest) error {
	body, err := json.Marshal(request)
	if err != nil {
		return err
	}
	return c.Change(apiclient.Request{
		Method: http.MethodPatch, Path: "groups/" + url.PathEscape(c.Args[0]), Body: bytes.NewReader(body), ContentType: "application/json",
	}, "changed the group "+c.Args[0])
}
