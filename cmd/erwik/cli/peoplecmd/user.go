package peoplecmd

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/authz"
)

func (a app) userCommand() *cobra.Command {
	return cli.Parent(&cobra.Command{
		Use: "user", Short: "Manage accounts and their tokens",
		Long: "Manage accounts and their tokens. This needs the operator key (--data), or an admin's token.",
	}, a.userAdd(), a.userList(), a.userRemove(), a.userSet(), a.userPassword(), a.userInvite(), a.userToken(),
		a.userInvitations(), a.userLogins(), a.userSuspend(), a.userResume(), a.userResetFactor())
}

func userPath(name string) string { return "users/" + url.PathEscape(name) }

// userFlags adds the flags that "user add" and "user set" share to c, and stores their values in request. The address,
// display name and language stay nil unless their flag is typed, so that an empty value can clear them.
func userFlags(c *cobra.Command, request *api.UserRequest) {
	f := c.Flags()
	f.StringVar((*string)(&request.Role), "role", "", "reader, editor or admin")
	f.Func("email", "e-mail `address`", func(address string) error { request.Email = &address; return nil })
	f.Func("display-name", "what people call the user, in any script; an empty `name` removes it", func(name string) error {
		request.DisplayName = &name
		return nil
	})
	f.Func("language", "`tag` of the language for pages and mail: en, de, es, fr or zh-Hans; empty: as the browser says", func(tag string) error {
		request.Language = &tag
		return nil
	})
	f.StringVar(&request.OIDCSubject, "oidc-subject", "", "the subject by which the OpenID provider knows this user")
	f.StringVar(&request.ProxyName, "proxy-name", "", "the name by which the trusted proxy knows this user")
	f.BoolFunc("external", externalUsage+"; --external=false ends that", func(text string) error {
		isExternal, err := strconv.ParseBool(text)
		request.IsExternal = &isExternal
		return err
	})
}

const externalUsage = `do not count the user among "users" in rules`

// sendUser adds or changes a user.
func sendUser(c cli.Call, method, path string, request api.UserRequest) (api.User, json.RawMessage, error) {
	request.Confirm = c.Yes
	return apiclient.Send[api.User](c.Ctx, c.Client, method, path, request)
}

// shownRole returns the role of a user as one word.
func shownRole(u api.User) string {
	if u.IsExternal {
		return string(u.Role) + ",external"
	}
	return string(u.Role)
}

func (a app) userAdd() *cobra.Command {
	var request api.UserRequest
	var file string
	c := a.ForAdmin(&cobra.Command{
		Use: "add NAME --role ROLE", Short: "Add a user", Args: cobra.ExactArgs(1),
	}, func(c cli.Call) (err error) {
		if request.Name = c.Args[0]; request.Role == "" {
			return cli.Usage(errors.New("--role is missing: reader, editor or admin"))
		}
		if file != "" {
			if request.Password, err = a.readPassword(file); err != nil {
				return err
			}
		}
		user, raw, err := sendUser(c, http.MethodPost, "users", request)
		if err != nil {
			return err
		}
		warnOfPassword(c, user)
		if user.Login == "none" {
			defer fmt.Fprintf(a.Stderr, "For a link to choose a password: erwik user invite %s\n", user.Name)
		}
		if user.IsExternal {
			return a.Print(raw, "added the external %s %s\n", user.Role, user.Name)
		}
		return a.Print(raw, "added the %s %s\n", user.Role, user.Name)
	})
	userFlags(c, &request)
	c.Flags().StringVar(&file, "password-file", "", "file with the password; - is standard input")
	return c
}

func (a app) userList() *cobra.Command {
	return a.ForAdmin(&cobra.Command{Use: "ls", Short: "List the users", Args: cobra.NoArgs}, func(c cli.Call) error {
		users, err := cli.FetchList[api.User](c, "users", url.Values{})
		if err != nil {
			return err
		}
		heading := "NAME\tROLE\tLOGIN\tGROUPS\tE-MAIL"
		withSubjects := slices.ContainsFunc(users, func(u api.User) bool { return u.Subject != "" })
		if withSubjects {
			heading += "\tSUBJECT"
		}
		withNames := slices.ContainsFunc(users, func(u api.User) bool { return u.DisplayName != "" })
		if withNames {
			heading += "\tDISPLAY NAME"
		}
		return cli.PrintItems(c, users, heading, func(u api.User) []string {
			row := []string{u.Name, shownRole(u), shownLogin(u), strings.Join(u.Groups, ","), u.Email}
			if withSubjects {
				row = append(row, shownOutside(u.Subject))
			}
			if withNames {
				row = append(row, u.DisplayName)
			}
			return row
		})
	})
}

func (a app) userRemove() *cobra.Command {
	return a.ForAdmin(&cobra.Command{Use: "rm NAME", Short: "Remove a user, with all logins and tokens", Args: cobra.ExactArgs(1)}, func(c cli.Call) error {
		warning := strandedCredits(c, c.Args[0])
		err := c.Change(apiclient.Request{Method: http.MethodDelete, Path: userPath(c.Args[0])}, "removed "+c.Args[0])
		if err == nil {
			fmt.Fprint(c.Stderr, warning)
		}
		return err
	})
}

func (a app) userSet() *cobra.Command {
	var request api.UserRequest
	c := a.ForAdmin(&cobra.Command{Use: "set NAME", Short: "Change the role, names, language, address or identity of a user", Args: cobra.ExactArgs(1)}, func(c cli.Call) error {
		if request == (api.UserRequest{}) {
			return cli.Usage(errors.New("name what to change, such as --role editor"))
		}
		return patchUser(c, request, "changed")
	})
	userFlags(c, &request)
	c.Flags().StringVar(&request.Name, "name", "", "new name; the rights stay")
	return c
}

func patchUser(c cli.Call, request api.UserRequest, done string) error {
	user, raw, err := sendUser(c, http.MethodPatch, userPath(c.Args[0]), request)
	if err != nil {
		return err
	}
	warnOfPassword(c, user)
	return c.Print(raw, "%s %s\n", done, user.Name)
}

func (a app) userInvite() *cobra.Command {
	var request api.InvitationRequest
	c := a.ForAdmin(&cobra.Command{
		Use: "invite [NAME]", Short: "Print a one-time link with which a person chooses a password", Args: cobra.MaximumNArgs(1),
		Long: `Print a one-time link with which a person chooses a password.

Without NAME, whoever opens the link becomes the wiki's first admin.
With NAME and --role, the command adds that user, who sets a first password through the link.
With NAME alone, the link resets the password of an existing user.
A new link for a user makes that user's earlier link invalid.`,
	}, func(c cli.Call) error {
		request.Name, request.Confirm = cmp.Or(c.Args...), c.Yes
		link, raw, err := apiclient.Send[api.Invitation](c.Ctx, c.Client, http.MethodPost, "invitations", request)
		if p, ok := errors.AsType[*api.Problem](err); ok && p.Code == "no_user" {
			p.Next = "to invite a new user, add --role reader, editor or admin"
		}
		if err != nil {
			return err
		}
		defer fmt.Fprintf(a.Stderr, "The link works once, on any node, until %s.\n", cli.LocalTime(link.Expires))
		return a.Print(raw, "%s\n", link.URL)
	})
	c.Flags().StringVar((*string)(&request.Role), "role", "", "add the user as reader, editor or admin")
	c.Flags().StringVar(&request.DisplayName, "display-name", "", "what people call the new user, in any script")
	c.Flags().BoolVar(&request.IsExternal, "external", false, externalUsage)
	c.Flags().StringVar(&request.TTL, "ttl", "72h", "validity of the link")
	cli.TakeDays(c.Flags(), "ttl")
	return c
}

func (a app) userToken() *cobra.Command {
	var request api.TokenRequest
	var revoke string
	var list bool
	c := &cobra.Command{
		Use: "token NAME", Short: "Print a new token of a user, or list or revoke tokens", Args: cobra.ExactArgs(1),
		Long: "Print a new token of a user. It works as Authorization: Bearer, in ERWIK_EDIT_TOKEN,\nwith \"erwik login\", and as git's password.",
	}
	f := c.Flags()
	f.Int64Var(&request.Spend, "spend", 0, "credits that it may spend in all (default: none)")
	f.StringVar(&request.Scope, "scope", "", "read, write or admin (default: what the role allows)")
	f.StringVar(&request.TTL, "ttl", "", "validity, such as 30d (default: until it is revoked)")
	cli.TakeDays(f, "ttl")
	f.StringVar(&request.Label, "label", "", "what the token is for")
	f.StringArrayVar(&request.Subjects, "subject", nil, "limit messages and storage to this subject, such as 'orders.>'; repeatable")
	f.StringArrayVar(&request.Buckets, "bucket", nil, "limit messages and storage to this bucket; repeatable")
	f.StringVar(&revoke, "revoke", "", "revoke the token with this `ID`")
	f.BoolVar(&list, "list", false, "list the user's tokens")
	return a.ForAdmin(c, func(c cli.Call) error {
		path := userPath(c.Args[0]) + "/tokens"
		if list {
			return cli.PrintList(c, path, "ID\tSCOPE\tCREATED\tEXPIRES\tLABEL", tokenRow)
		}
		if f.Changed("revoke") {
			id, _, _ := strings.Cut(strings.TrimPrefix(revoke, authz.TokenPrefix), "_") // the token itself will do
			return c.Change(apiclient.Request{Method: http.MethodDelete, Path: path + "/" + url.PathEscape(id)}, "revoked "+id)
		}
		token, raw, err := apiclient.Send[api.Token](c.Ctx, c.Client, http.MethodPost, path, request)
		if err != nil {
			return err
		}
		return a.Print(raw, "%s\n", token.Secret)
	})
}

func tokenRow(t api.Token) []string {
	expires := "never"
	if !t.Expires.IsZero() {
		expires = cli.LocalTime(t.Expires)
	}
	if t.Limited() {
		t.Scope += " (" + strings.Join(slices.Concat(t.Subjects, t.Buckets), " ") + ")"
	}
	return []string{t.ID, t.Scope, cli.LocalTime(t.Created), expires, t.Label}
}

// strandedCredits returns a warning if the named user, who is about to be removed, still has credits, the currency that
// pays for calls of hosted services. It returns "" if there are none, or if the balance cannot be read, as when credits
// are switched off.
func strandedCredits(c cli.Call, name string) string {
	balance, _, err := apiclient.Get[api.Balance](c.Ctx, c.Client, "credit/balance", url.Values{"account": {"user:" + name}})
	if err != nil || balance.Balance <= 0 { // mostly, credits are off
		return ""
	}
	return fmt.Sprintf("warning: %s had %d credits. Their services can no longer pay for calls, but still pay their hosts.\n"+
		"  erwik doctor names the account, and erwik credit revoke takes the credits back\n",
		name, balance.Balance)
}
