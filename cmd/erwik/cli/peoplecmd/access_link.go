package peoplecmd

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/authz"
)

func (a app) linkCommand() *cobra.Command {
	list := a.ForAdmin(&cobra.Command{
		Use: "ls [PAGE]", Short: "List the guest links, or those of a page or folder", Args: cobra.MaximumNArgs(1),
	}, func(c cli.Call) error {
		return cli.PrintQuery(c, "access/links", url.Values{"page": c.Args}, "ID\tPAGE\tMAKER\tEXPIRES\tSTATE", func(l api.GuestLink) []string {
			return []string{l.ID, l.Page, l.Maker, l.Expires.Format(time.RFC3339), string(l.State)}
		})
	})
	remove := a.ForAdmin(&cobra.Command{
		Use: "rm ID|URL", Short: "Revoke a guest link", Args: cobra.ExactArgs(1),
	}, func(c cli.Call) error {
		id := linkID(c.Args[0])
		return c.Change(apiclient.Request{Method: http.MethodDelete, Path: "access/links/" + url.PathEscape(id)}, "revoked the guest link "+id)
	})
	forbid := a.ForAdmin(&cobra.Command{
		Use: "forbid", Short: "End all guest links, and refuse new ones", Args: cobra.NoArgs,
	}, func(c cli.Call) error { return allowGuests(c, false, "guest links are forbidden") })
	allow := a.ForAdmin(&cobra.Command{
		Use: "allow", Short: "Allow new guest links again", Args: cobra.NoArgs,
	}, func(c cli.Call) error { return allowGuests(c, true, "guest links are allowed") })
	return cli.Parent(&cobra.Command{Use: "link", Short: "Show single pages to guests without a login"}, a.linkAdd(), list, remove, forbid, allow)
}

func (a app) linkAdd() *cobra.Command {
	var ttl time.Duration
	add := a.ForAdmin(&cobra.Command{
		Use: "add PAGE", Short: "Print a link that reads one page without a login", Args: cobra.ExactArgs(1),
		Long: `Print a link that reads one page without a login. It cannot be shown again.

Guests get the current text, and those of its files that lie directly below the page. The link follows
renames, and is suspended while the page has fewer readers than now.`,
	}, func(c cli.Call) error {
		if ttl <= 0 {
			return cli.Usage(errors.New("--ttl must be above 0: every guest link expires"))
		}
		request := api.GuestLinkRequest{Page: c.Args[0], TTL: ttl.String()}
		link, raw, err := apiclient.Send[api.GuestLink](c.Ctx, c.Client, http.MethodPost, "access/links", request)
		if err != nil {
			return err
		}
		shown := strings.Join(append([]string{link.Page}, link.Files...), ", ")
		fmt.Fprintf(a.Stderr, "until %s, whoever has the link %s can read: %s\n", link.Expires.Format(time.RFC3339), link.ID, shown)
		a.PrintWarnings(link.Warnings)
		return a.Print(raw, "%s\n", link.URL)
	})
	add.Flags().DurationVar(&ttl, "ttl", 30*24*time.Hour, "how long the link works, up to 365d")
	return add
}

// linkID returns the ID of a guest link, given text, which is that ID or the whole link. The link's secret is cut off,
// so that it does not get into the path of a request, and from there into a log.
func linkID(text string) string {
	if u, err := url.Parse(text); err == nil && u.Query().Has(authz.GuestKey) {
		text = u.Query().Get(authz.GuestKey)
	}
	return authz.GuestLinkID(text)
}

func allowGuests(c cli.Call, allowed bool, done string) error {
	_, raw, err := apiclient.Send[api.GuestSettings](c.Ctx, c.Client, http.MethodPut, "access/guests", api.GuestSettings{Allowed: allowed})
	if err != nil {
		return err
	}
	return c.Print(raw, "%s\n", done)
}
