package main

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/route"
)

func (a *app) userCommand() *cobra.Command {
	return parent(&cobra.Command{
		Use: "user", Short: "Manage accounts and their tokens",
		Long: "Manage accounts and their tokens. This needs the operator key (--data), or an admin's token.",
	}, a.userAdd(), a.userList(), a.userRemove(), a.userSet(), a.userPassword(), a.userInvite(), a.userToken(),
		a.userInvitations(), a.userLogins(), a.userSuspend(), a.userResume(), a.userResetFactor())
}

func userPath(name string) string { return "users/" + url.PathEscape(name) }

// userFlags adds the flags that describe a user.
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
}

func (a *app) userAdd() *cobra.Command {
	var request api.UserRequest
	var file string
	c := a.forAdmin(&cobra.Command{
		Use: "add NAME --role ROLE", Short: "Add a user", Args: cobra.ExactArgs(1),
	}, func(c adminCall) (err error) {
		if request.Name = c.args[0]; request.Role == "" {
			return wrongUsage(errors.New("--role is missing: reader, editor or admin"))
		}
		if file != "" {
			if request.Password, err = a.readPassword(file); err != nil {
				return err
			}
		}
		user, raw, err := apiclient.Send[api.User](c.ctx, c.client, http.MethodPost, "users", request)
		if err != nil {
			return err
		}
		c.warnOfPassword(user)
		if user.Login == "none" {
			defer fmt.Fprintf(a.stderr, "For a link to choose a password: erwik user invite %s\n", user.Name)
		}
		return a.print(raw, "added the %s %s\n", user.Role, user.Name)
	})
	userFlags(c, &request)
	c.Flags().StringVar(&file, "password-file", "", "file with the password; - is standard input")
	return c
}

func (a *app) userList() *cobra.Command {
	return a.forAdmin(&cobra.Command{Use: "ls", Short: "List the users", Args: cobra.NoArgs}, func(c adminCall) error {
		users, err := fetchList[api.User](c, "users", url.Values{})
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
		return printItems(c, users, heading, func(u api.User) []string {
			row := []string{u.Name, string(u.Role), shownLogin(u), strings.Join(u.Groups, ","), u.Email}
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

func (a *app) userRemove() *cobra.Command {
	return a.forAdmin(&cobra.Command{Use: "rm NAME", Short: "Remove a user, with all logins and tokens", Args: cobra.ExactArgs(1)}, func(c adminCall) error {
		warning := c.strandedCredits(c.args[0])
		err := c.change(apiclient.Request{Method: http.MethodDelete, Path: userPath(c.args[0])}, "removed "+c.args[0])
		if err == nil {
			fmt.Fprint(c.stderr, warning)
		}
		return err
	})
}

func (a *app) userSet() *cobra.Command {
	var request api.UserRequest
	c := a.forAdmin(&cobra.Command{Use: "set NAME", Short: "Change the role, names, language, address or identity of a user", Args: cobra.ExactArgs(1)}, func(c adminCall) error {
		if request == (api.UserRequest{}) {
			return wrongUsage(errors.New("name what to change, such as --role editor"))
		}
		return c.patchUser(request, "changed")
	})
	userFlags(c, &request)
	c.Flags().StringVar(&request.Name, "name", "", "new name; the rights stay")
	return c
}

func (c adminCall) patchUser(request api.UserRequest, done string) error {
	user, raw, err := apiclient.Send[api.User](c.ctx, c.client, http.MethodPatch, userPath(c.args[0]), request)
	if err != nil {
		return err
	}
	c.warnOfPassword(user)
	return c.print(raw, "%s %s\n", done, user.Name)
}

func (c adminCall) warnOfPassword(user api.User) {
	if user.Warning != "" {
		fmt.Fprintln(c.stderr, "warning:", user.Warning)
	}
}

func (a *app) userPassword() *cobra.Command {
	var file string
	c := a.forAdmin(&cobra.Command{Use: "passwd NAME", Short: "Set a password, and end the user's logins", Args: cobra.ExactArgs(1)}, func(c adminCall) error {
		password, err := a.readPassword(file)
		if err != nil {
			return err
		}
		return c.patchUser(api.UserRequest{Password: password}, "set the password of")
	})
	c.Flags().StringVar(&file, "password-file", "-", "file with the password; - is standard input")
	return c
}

// readPassword drops the blanks and line ends around a password in a file. On a terminal it asks twice, without echo.
func (a *app) readPassword(file string) (password string, err error) {
	switch {
	case file != "-":
		password, err = readTextFile(file)
		password = strings.TrimSpace(password)
	case a.keyboard() == nil:
		password, err = decodeText("standard input", a.stdin)
		password = strings.TrimSpace(password)
	default:
		password, err = a.askPassword()
	}
	switch {
	case err != nil:
		return "", fmt.Errorf("read password: %w", err)
	case password == "":
		return "", errors.New("read password: it is empty")
	case !utf8.ValidString(password):
		return "", errors.New("read password: it is not UTF-8")
	}
	return password, nil
}

func (a *app) askPassword() (string, error) {
	var typed [2][]byte
	for i, prompt := range []string{"Password: ", "The same again: "} {
		fmt.Fprint(a.stderr, prompt)
		var err error
		if typed[i], err = term.ReadPassword(int(a.keyboard().Fd())); err != nil {
			return "", err
		}
		fmt.Fprintln(a.stderr)
	}
	if !bytes.Equal(typed[0], typed[1]) {
		return "", errors.New("the two differ")
	}
	return string(typed[0]), nil
}

func (a *app) userInvite() *cobra.Command {
	var request api.InvitationRequest
	c := a.forAdmin(&cobra.Command{
		Use: "invite [NAME]", Short: "Print a one-time link with which a person chooses a password", Args: cobra.MaximumNArgs(1),
		Long: `Print a one-time link with which a person chooses a password.

Without NAME, whoever opens the link becomes the wiki's first admin.
With NAME and --role, the command adds that user, who sets a first password through the link.
With NAME alone, the link resets the password of an existing user.
A new link for a user makes that user's earlier link invalid.`,
	}, func(c adminCall) error {
		request.Name = cmp.Or(c.args...)
		link, raw, err := apiclient.Send[api.Invitation](c.ctx, c.client, http.MethodPost, "invitations", request)
		if p, ok := errors.AsType[*api.Problem](err); ok && p.Code == "no_user" {
			p.Next = "to invite a new user, add --role reader, editor or admin"
		}
		if err != nil {
			return err
		}
		defer fmt.Fprintf(a.stderr, "The link works once, on any node, until %s.\n", localTime(link.Expires))
		return a.print(raw, "%s\n", link.URL)
	})
	c.Flags().StringVar((*string)(&request.Role), "role", "", "add the user as reader, editor or admin")
	c.Flags().StringVar(&request.DisplayName, "display-name", "", "what people call the new user, in any script")
	c.Flags().StringVar(&request.TTL, "ttl", "72h", "validity of the link")
	takeDays(c.Flags(), "ttl")
	return c
}

func (a *app) userToken() *cobra.Command {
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
	takeDays(f, "ttl")
	f.StringVar(&request.Label, "label", "", "what the token is for")
	f.StringArrayVar(&request.Subjects, "subject", nil, "limit messages and storage to this subject, such as 'orders.>'; repeatable")
	f.StringArrayVar(&request.Buckets, "bucket", nil, "limit messages and storage to this bucket; repeatable")
	f.StringVar(&revoke, "revoke", "", "revoke the token with this `ID`")
	f.BoolVar(&list, "list", false, "list the user's tokens")
	return a.forAdmin(c, func(c adminCall) error {
		path := userPath(c.args[0]) + "/tokens"
		if list {
			return printList(c, path, "ID\tSCOPE\tCREATED\tEXPIRES\tLABEL", tokenRow)
		}
		if f.Changed("revoke") {
			id, _, _ := strings.Cut(strings.TrimPrefix(revoke, route.TokenPrefix), "_") // the token itself will do
			return c.change(apiclient.Request{Method: http.MethodDelete, Path: path + "/" + url.PathEscape(id)}, "revoked "+id)
		}
		token, raw, err := apiclient.Send[api.Token](c.ctx, c.client, http.MethodPost, path, request)
		if err != nil {
			return err
		}
		return a.print(raw, "%s\n", token.Secret)
	})
}

func tokenRow(t api.Token) []string {
	expires := "never"
	if !t.Expires.IsZero() {
		expires = localTime(t.Expires)
	}
	if t.Limited() {
		t.Scope += " (" + strings.Join(slices.Concat(t.Subjects, t.Buckets), " ") + ")"
	}
	return []string{t.ID, t.Scope, localTime(t.Created), expires, t.Label}
}
