package cli

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli/credential"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/authz"
)

// CredentialRule explains to users which credential a command sends. "erwik help credentials" and docs/reference/cli.md print it.
const CredentialRule = `A command sends the first credential that it finds: the operator key, if you
type --data DIR; else the token in ERWIK_EDIT_TOKEN; else the token that
"erwik login" has stored for that scheme, host and port. The operator key is
ERWIK_OPERATOR_KEY, or else the file operator.key in the data directory.
Commands such as page, search and export never use it unless you type --data.
Import, and commands that manage a node or a wiki, look for the key even without
--data: in the directory that ERWIK_DATA names, or else in the default one, whose
key goes only to a node on this machine. Such a command may send the key although
ERWIK_EDIT_TOKEN is set. The help of each command ends with its exact order.`

// OrderAnnotation is a key in the Annotations of each command that sends a credential. The value lists the places where
// the command looks for one, in order, and is printed at the end of the command's help.
const OrderAnnotation = "credentials"

// AsClient sets up c as a command that reads or edits the wiki through a node's API, and returns c. The command
// normally acts as a user or an anonymous visitor. It sends the operator key, the administrative secret in the node's
// data directory, only if --data is given on the command line.
func (env *Env) AsClient(c *cobra.Command) *cobra.Command { return env.AsClientOf(credential.Wiki, c) }

// AsClientOf adds --node, --data and --json to c, and returns c. It also installs a hook that looks up a credential
// before c runs, so that c.RunE can call [Env.API] at once. The kind determines which sources of credentials are tried,
// and in what order.
func (env *Env) AsClientOf(kind credential.Kind, c *cobra.Command) *cobra.Command {
	c.PreRunE = func(c *cobra.Command, _ []string) error { return env.Authenticate(kind, c) }
	return env.AddNodeFlags(kind, c)
}

// AddNodeFlags adds --node, --data and --json to c like [Env.AsClientOf], but chooses no credential. It is for commands
// such as backup, which work in the data directory if the node is stopped, and call [Env.Authenticate] only if they
// have to ask the node.
func (env *Env) AddNodeFlags(kind credential.Kind, c *cobra.Command) *cobra.Command {
	f := c.Flags()
	f.StringVar(&env.Node, "node", env.NodeByDefault(), "URL of the node (ERWIK_NODE)")
	f.BoolVar(&env.JSON, "json", false, "print JSON")
	if kind == credential.Wiki || kind == credential.Programs { // these ignore ERWIK_DATA
		f.String("data", "", "act as the operator of the node with this data directory")
	} else {
		f.String("data", env.DataByDefault(), "data directory of the node, with its operator key (ERWIK_DATA)")
	}
	annotate(c, OrderAnnotation, strings.Join(kind.Order(), "; "))
	return c
}

// NodeByDefault returns the URL that commands ask if --node is not given: ERWIK_NODE, or else port 8000 of this
// machine.
func (env *Env) NodeByDefault() string {
	return cmp.Or(env.Getenv("ERWIK_NODE"), "http://127.0.0.1:8000")
}

// DataByDefault returns the data directory that commands use if --data is not given: ERWIK_DATA, or else [DefaultData].
func (env *Env) DataByDefault() string {
	return cmp.Or(env.Getenv("ERWIK_DATA"), DefaultData(env.Getenv))
}

// DataOf returns the value of --data for the command c. It panics if c lacks that flag, which [Env.AddNodeFlags] adds.
func DataOf(c *cobra.Command) string { return c.Flags().Lookup("data").Value.String() }

// NodeIsNamed reports whether the user has chosen the node for the command c, by --node or ERWIK_NODE. Otherwise the
// command is free to use the node of its data directory.
func (env *Env) NodeIsNamed(c *cobra.Command) bool {
	return c.Flags().Changed("node") || env.Getenv("ERWIK_NODE") != ""
}

// Authenticate looks up the credential for the running command c, and stores it for later calls of [Env.API]. The kind
// determines which sources, such as environment variables and stored logins, are tried. The node is not contacted.
func (env *Env) Authenticate(kind credential.Kind, c *cobra.Command) (err error) {
	env.Credential, err = env.ChooseCredential(kind, c)
	return err
}

// ChooseCredential returns the credential that the running command c would send if it were of the given kind, and
// changes nothing. An import uses this, because it may act both as the operator and as an editor.
func (env *Env) ChooseCredential(kind credential.Kind, c *cobra.Command) (credential.Credential, error) {
	return credential.Choose(kind, credential.Call{
		Getenv: env.Getenv, Node: env.Node, NodeNamed: env.NodeIsNamed(c), Data: DataOf(c), DataTyped: c.Flags().Changed("data"),
		Warn: func(err error) { env.PrintWarnings([]string{err.Error()}) },
	})
}

// API returns a client for the node at env.Node, which sends the credential that was chosen for the running command.
func (env *Env) API() *apiclient.Client { return env.APIWith(env.Credential) }

// APIWith returns a client for the node at env.Node that authenticates with the given credential. The client prints the
// node's warnings, and replaces the advice in its errors, which is about HTTP requests, by advice about commands and
// flags.
func (env *Env) APIWith(sent credential.Credential) *apiclient.Client {
	client := &apiclient.Client{URL: env.Node, Key: sent.Secret, Outdated: env.warnOfLag, Warn: env.PrintWarnings, Minimum: &env.Minimum}
	client.Advise = func(p *api.Problem, method, path string) string {
		if refusesCaller(p) {
			return env.adviseRefused(p, sent)
		}
		return env.hint(p, method, path)
	}
	if sent.Type == credential.Login {
		client.HTTP = credential.Origin(sent.From).Client()
	}
	if sent.Type == credential.OperatorKey && env.Node == env.foundNode {
		client.HTTP = nearbyClient()
	}
	return client
}

// refusesCaller reports whether the node's problem p is about who has asked, and not about the request: a missing or
// wrong credential, too few rights, or a suspended or removed account.
func refusesCaller(p *api.Problem) bool {
	return p.Status == http.StatusUnauthorized || p.Code == "forbidden" || p.Code == "suspended" || p.Code == "removed"
}

// adviseRefused returns advice for the user after the node has rejected a request as unauthorized or forbidden. p is
// the node's error, and sent is the credential that was used. A credential can come from several places, so the first
// line says which one was tried. The rest says how to get one that works.
func (env *Env) adviseRefused(p *api.Problem, sent credential.Credential) string {
	tried, advice := sent.String(), p.Next
	switch {
	case p.Status != http.StatusUnauthorized: // the node knows the caller, and says what they lack
	case sent.Type == credential.OperatorKey:
		advice = fmt.Sprintf("the node at %s has another operator key. Name its data directory with --data, "+
			"or set ERWIK_OPERATOR_KEY to the content of its operator.key", env.Node)
	case p.Code == "not_operator":
		advice = "only the operator can do this. Run it on the machine of the node, with --data DIR"
	case sent.Type == credential.Login:
		advice = fmt.Sprintf("store a new token: erwik login %s; or go on without one: erwik logout %[1]s", sent.From)
	case sent.Type == credential.Token:
		tried += ", which the node has not accepted"
		if p.Code == authz.CodeLogin {
			advice = "correct that variable, or unset it. A user's token comes from: erwik user token NAME --data DIR"
		}
	case p.Code == authz.CodeLogin:
		advice = "set the variable ERWIK_EDIT_TOKEN to the edit token, or to a token from: erwik user token NAME --data DIR"
	}
	if sent.Type == credential.None && p.Code != "not_operator" {
		advice += fmt.Sprintf("\n  or store a user's token: erwik login %s; or, on the node's machine, add --data DIR", env.Node)
	}
	return fmt.Sprintf("tried: %s\n  %s", tried, advice)
}

// Calling installs the run function as the action of c, and returns c. The function receives a [Call] with an API
// client. The kind determines where the client's credential is looked for.
func (env *Env) Calling(kind credential.Kind, c *cobra.Command, run func(Call) error) *cobra.Command {
	c.RunE = func(c *cobra.Command, args []string) error { return run(env.NewCall(c, args)) }
	return env.AsClientOf(kind, c)
}

// ForAdmin installs the run function as the action of c, a command that needs an admin's token or the operator key, and
// returns c. If no credential is found, the command fails before run is called.
func (env *Env) ForAdmin(c *cobra.Command, run func(Call) error) *cobra.Command {
	return env.Calling(credential.Admin, c, run)
}

// ForAnybody installs the run function as the action of c, and returns c. Unlike with [Env.ForAdmin], a credential is
// optional: if none is found, the command calls the node as an anonymous visitor.
func (env *Env) ForAnybody(c *cobra.Command, run func(Call) error) *cobra.Command {
	return env.Calling(credential.Public, c, run)
}

// ForEditor installs the run function as the action of c, and returns c. It is for commands that use the node's
// publish/subscribe messaging or key-value store. They accept the same tokens as commands that edit pages, and also the
// operator key in ERWIK_OPERATOR_KEY.
func (env *Env) ForEditor(c *cobra.Command, run func(Call) error) *cobra.Command {
	return env.Calling(credential.Programs, c, run)
}
