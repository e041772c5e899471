package peoplecmd

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
)

// restrict sends a request that restricts logins, and prints done on success. A node of release 0.8.0 may want --yes.
func restrict(c cli.Call, method, path, done string) error {
	request := apiclient.Request{Method: method, Path: path}
	if c.Yes {
		request.Query = url.Values{"confirm": {"1"}}
	}
	return c.Change(request, done)
}

func (a app) userSuspend() *cobra.Command {
	c := &cobra.Command{
		Use: "suspend NAME", Short: "Shut a user out until user resume; logins end, and tokens pause", Args: cobra.ExactArgs(1),
	}
	return a.ForAdmin(c, func(c cli.Call) error {
		return restrict(c, http.MethodPut, userPath(c.Args[0])+"/suspension", "suspended "+c.Args[0])
	})
}

func (a app) userResume() *cobra.Command {
	c := &cobra.Command{Use: "resume NAME", Short: "End the suspension of a user", Args: cobra.ExactArgs(1)}
	return a.ForAdmin(c, func(c cli.Call) error {
		request := apiclient.Request{Method: http.MethodDelete, Path: userPath(c.Args[0]) + "/suspension"}
		return c.Change(request, "ended the suspension of "+c.Args[0])
	})
}

func (a app) userResetFactor() *cobra.Command {
	c := &cobra.Command{
		Use: "reset-factor NAME", Short: "Remove a lost second factor, and end the logins by password and the tokens",
		Args: cobra.ExactArgs(1),
	}
	return a.ForAdmin(c, func(c cli.Call) error {
		request := apiclient.Request{Method: http.MethodDelete, Path: userPath(c.Args[0]) + "/second-factor"}
		return c.Change(request, "reset the second factor of "+c.Args[0])
	})
}

func (a app) userLogins() *cobra.Command {
	c := &cobra.Command{Use: "logins NAME", Short: "List or end the logins of a user", Args: cobra.ExactArgs(1)}
	f := c.Flags()
	end := f.String("end", "", "end the login with this `ID`")
	endAll := f.Bool("end-all", false, "end all logins, links and tokens, also those of nodes that do not respond")
	return a.ForAdmin(c, func(c cli.Call) error {
		path := userPath(c.Args[0]) + "/logins"
		switch {
		case f.Changed("end") && (*endAll || *end == ""):
			return cli.Usage(errors.New("give either --end with an ID, or --end-all"))
		case *endAll:
			return restrict(c, http.MethodDelete, path, "ended all logins of "+c.Args[0])
		case *end != "":
			request := apiclient.Request{Method: http.MethodDelete, Path: path + "/" + url.PathEscape(*end)}
			return c.Change(request, "ended "+*end)
		}
		logins, _, err := apiclient.Get[api.Logins](c.Ctx, c.Client, path, nil)
		if err != nil {
			return err
		}
		defer warnOfUnreached(c, logins.Unreached)
		return cli.PrintItems(c, logins.Items, "ID\tCREATED\tEXPIRES\tMETHOD\tNODE\tCLIENT\tBROWSER", func(l api.Login) []string {
			return []string{l.ID, cli.LocalTime(l.Created), cli.LocalTime(l.Expires), l.Method, l.Node, l.Client, l.Agent}
		})
	})
}

func warnOfUnreached(c cli.Call, nodes []string) {
	if len(nodes) > 0 {
		fmt.Fprintf(c.Stderr, "warning: no response from %s; logins made there are missing\n", strings.Join(nodes, ", "))
	}
}

func (a app) userInvitations() *cobra.Command {
	c := &cobra.Command{Use: "invitations", Short: "List or revoke the links that still work", Args: cobra.NoArgs}
	f := c.Flags()
	revoke := f.String("revoke", "", "revoke the link of the user with this `NAME`")
	return a.ForAdmin(c, func(c cli.Call) error {
		switch {
		case *revoke != "":
			return restrict(c, http.MethodDelete, userPath(*revoke)+"/invitation", "revoked the link for "+*revoke)
		case f.Changed("revoke"):
			return cli.Usage(errors.New("--revoke needs the name of a user"))
		}
		return cli.PrintList(c, "invitations", "NAME\tROLE\tBY\tEXPIRES", func(i api.OpenInvitation) []string {
			return []string{i.Name, string(i.Role), i.By, cli.LocalTime(i.Expires)}
		})
	})
}

func (a app) loginsAudit() *cobra.Command {
	c := &cobra.Command{Use: "audit", Short: "List the latest logins and failed logins of all nodes", Args: cobra.NoArgs}
	return a.ForAdmin(c, func(c cli.Call) error {
		audit, _, err := apiclient.Get[api.LoginAudit](c.Ctx, c.Client, "access/audit/logins", nil)
		if err != nil {
			return err
		}
		defer warnOfUnreached(c, audit.Unreached)
		return cli.PrintItems(c, audit.Items, "TIME\tNODE\tCLIENT\tUSER\tEVENT", func(e api.LoginEvent) []string {
			return []string{cli.LocalTime(e.Time), e.Node, e.Client, e.User, e.Action}
		})
	})
}

// shownLogin returns the cell LOGIN of "user ls" for the user u: "suspended", or else the way in which u logs in, with
// "+code" if that needs a second factor.
func shownLogin(u api.User) string {
	switch {
	case u.Suspended:
		return "suspended"
	case u.SecondFactor:
		return u.Login + "+code"
	}
	return u.Login
}
