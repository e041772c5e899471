package peoplecmd

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/cmd/erwik/cli/credential"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/authz"
)

func (a app) loginCommand() *cobra.Command {
	return &cobra.Command{
		Use: "login URL", Short: "Store your token for a node on this machine", Args: cobra.ExactArgs(1),
		Long: `Store your token for a node on this machine. Create the token on your profile
page, or with "erwik user token". It is read from the terminal or standard input.

The node checks it first. It is then kept unencrypted, in a file below
~/.config/erwik/logins that only you can read (XDG_CONFIG_HOME moves that; on
Windows it is below AppData). Commands send it if they find no other credential,
and only to this scheme, host and port. They still need --node or ERWIK_NODE.`,
		RunE: func(c *cobra.Command, args []string) error { return a.login(c.Context(), args[0]) },
	}
}

// login reads a user's token from standard input, and stores it on this machine for later requests to the given node
// URL. It first has the node check the token, so that a mistyped one does not replace one that works.
func (a app) login(ctx context.Context, node string) error {
	origin, err := credential.ParseOrigin(node)
	if err != nil {
		return cli.Usage(err)
	}
	if strings.HasPrefix(string(origin), "http:") && !credential.IsHere(node) {
		a.PrintWarnings([]string{"without https, others on the network can read your token"})
	}
	token, err := a.readToken()
	if err != nil {
		return err
	}
	if err := a.checkToken(ctx, origin, token); err != nil {
		return fmt.Errorf("nothing was stored: %w", err)
	}
	logins := credential.LoginsOf(a.Getenv)
	if err := logins.Store(origin, token); err != nil {
		return err
	}
	if a.Getenv("ERWIK_EDIT_TOKEN") != "" {
		a.PrintWarnings([]string{"ERWIK_EDIT_TOKEN is set, and comes before your login"})
	}
	if current, _ := credential.ParseOrigin(a.NodeByDefault()); current != origin {
		fmt.Fprintf(a.Stderr, "To use it, give commands --node %s, or set ERWIK_NODE to that.\n", origin)
	}
	_, err = fmt.Fprintf(a.Stdout, "logged in at %s; the token is in %s\n", origin, logins.File(origin))
	return err
}

// readToken reads a user's token from standard input, without showing it on a terminal. It refuses text that lacks the
// form of such a token, for example the wiki's shared edit token.
func (a app) readToken() (token string, err error) {
	if keyboard := a.Keyboard(); keyboard != nil {
		fmt.Fprint(a.Stderr, "Paste your token, which is not shown: ")
		var typed []byte
		typed, err = term.ReadPassword(int(keyboard.Fd()))
		fmt.Fprintln(a.Stderr)
		token = string(typed)
	} else {
		token, err = cli.ReadText("standard input", a.Stdin)
	}
	if err != nil {
		return "", fmt.Errorf("read token: %w", err)
	}
	token = strings.TrimSpace(token)
	if !credential.IsUserToken(token) {
		return "", fmt.Errorf("nothing was stored: want a user's token, one word that begins with %s\n"+
			"  Create one on your profile page. The edit token belongs in ERWIK_EDIT_TOKEN", authz.TokenPrefix)
	}
	return token, nil
}

// checkToken asks the node at origin whose token this is, and fails unless it is a user's. A successful response alone
// is not enough, because an open wiki also answers visitors.
func (a app) checkToken(ctx context.Context, origin credential.Origin, token string) error {
	ctx, cancel := context.WithTimeout(ctx, cli.AnswerTime)
	defer cancel()
	client := &apiclient.Client{
		URL: string(origin), Key: token, HTTP: origin.Client(), Minimum: &a.Minimum,
		IfDown: "Is the node running, and is that its URL?",
	}
	id, _, err := apiclient.Get[api.Identity](ctx, client, "identity", nil)
	if p, ok := errors.AsType[*api.Problem](err); ok && p.Status == http.StatusUnauthorized {
		p.Next = fmt.Sprintf("create a token at %s/-/profile, or with: erwik user token NAME --data DIR", origin)
	}
	if err != nil {
		return err
	}
	if !strings.HasPrefix(id.Caller, api.UserParty.URI()) {
		return fmt.Errorf("%s takes the token for no user's\n  If that address redirects, log in at its target", origin)
	}
	return nil
}

func (a app) logoutCommand() *cobra.Command {
	return &cobra.Command{
		Use: "logout [URL]", Short: "Remove your stored token for a node, or for all", Args: cobra.MaximumNArgs(1),
		Long: `Remove the token that "erwik login" has stored for a node; without a URL, all of
them. The token itself stays valid until you revoke it on your profile page.`,
		RunE: func(_ *cobra.Command, args []string) error {
			logins := credential.LoginsOf(a.Getenv)
			if len(args) == 0 {
				return a.logoutEverywhere(logins)
			}
			origin, err := credential.ParseOrigin(args[0])
			if err != nil {
				return cli.Usage(err)
			}
			return a.logout(logins, origin)
		},
	}
}

func (a app) logoutEverywhere(logins credential.Logins) error {
	origins, err := logins.Origins()
	if err != nil {
		return err
	}
	if len(origins) == 0 {
		fmt.Fprintln(a.Stderr, credential.ErrNoLogin)
	}
	for _, origin := range origins {
		err = errors.Join(err, a.logout(logins, origin))
	}
	return err
}

func (a app) logout(logins credential.Logins, origin credential.Origin) error {
	if err := logins.Remove(origin); err != nil {
		return fmt.Errorf("log out of %s: %w", origin, err)
	}
	_, err := fmt.Fprintf(a.Stdout, "logged out of %s\n", origin)
	return err
}
