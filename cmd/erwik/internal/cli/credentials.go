package cli

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/internal/credential"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/route"
)

// This file connects commands with [credential.Choose]. A new command uses client, or forAdmin if only admins may run it.

// CredentialRule is the paragraph for the help and the manual.
const CredentialRule = `A command sends the first credential that it finds: the operator key, if you
type --data DIR; else the token in ERWIK_EDIT_TOKEN; else the token that
"erwik login" has stored for that scheme, host and port. The operator key is
ERWIK_OPERATOR_KEY, or else the file operator.key in the data directory.
Commands such as page, search and export never use it unless you type --data.
Import, and commands that manage a node or a wiki, look for the key even without
--data: in the directory that ERWIK_DATA names, or else in the default one, whose
key goes only to a node on this machine. Such a command may send the key although
ERWIK_EDIT_TOKEN is set. The help of each command ends with its exact order.`

// OrderAnnotation is the key of a command's annotation that says where it looks for a credential.
const OrderAnnotation = "credentials"

// AsClient completes a command that reads or edits the wiki.
func (env *Env) AsClient(c *cobra.Command) *cobra.Command { return env.AsClientOf(credential.Wiki, c) }

// AsClientOf adds the flags of all commands that call a node, and chooses the credential before the command runs.
func (env *Env) AsClientOf(kind credential.Kind, c *cobra.Command) *cobra.Command {
	c.PreRunE = func(c *cobra.Command, _ []string) error { return env.Authenticate(kind, c) }
	return env.AddNodeFlags(kind, c)
}

// AddNodeFlags is clientOf for a command that may need no node, and so calls authenticate itself.
func (env *Env) AddNodeFlags(kind credential.Kind, c *cobra.Command) *cobra.Command {
	f := c.Flags()
	f.StringVar(&env.Node, "node", env.NodeByDefault(), "URL of the node (ERWIK_NODE)")
	f.BoolVar(&env.JSON, "json", false, "print JSON")
	if kind == credential.Wiki || kind == credential.Programs { // these ignore ERWIK_DATA
		f.String("data", "", "act as the operator of the node with this data directory")
	} else {
		f.String("data", env.DataByDefault(), "data directory of the node, with its operator key (ERWIK_DATA)")
	}
	c.Annotations = map[string]string{OrderAnnotation: strings.Join(kind.Order(), "; ")}
	return c
}

func (env *Env) NodeByDefault() string {
	return cmp.Or(env.Getenv("ERWIK_NODE"), "http://127.0.0.1:8000")
}

func (env *Env) DataByDefault() string {
	return cmp.Or(env.Getenv("ERWIK_DATA"), DefaultData(env.Getenv))
}

// DataOf returns the data directory of a command with [app.nodeFlags].
func DataOf(c *cobra.Command) string { return c.Flags().Lookup("data").Value.String() }

// NodeIsNamed reports whether the user has given the URL of the node.
func (env *Env) NodeIsNamed(c *cobra.Command) bool {
	return c.Flags().Changed("node") || env.Getenv("ERWIK_NODE") != ""
}

// Authenticate chooses the credential that [app.api] sends.
func (env *Env) Authenticate(kind credential.Kind, c *cobra.Command) (err error) {
	env.Credential, err = env.ChooseCredential(kind, c)
	return err
}

func (env *Env) ChooseCredential(kind credential.Kind, c *cobra.Command) (credential.Credential, error) {
	return credential.Choose(kind, credential.Call{
		Getenv: env.Getenv, Node: env.Node, NodeNamed: env.NodeIsNamed(c), Data: DataOf(c), DataTyped: c.Flags().Changed("data"),
		Warn: func(err error) { env.PrintWarnings([]string{err.Error()}) },
	})
}

// API returns the client for the node.
func (env *Env) API() *apiclient.Client { return env.APIWith(env.Credential) }

func (env *Env) APIWith(sent credential.Credential) *apiclient.Client {
	client := &apiclient.Client{URL: env.Node, Key: sent.Secret, Outdated: env.warnOfLag, Warn: env.PrintWarnings}
	client.Advise = func(p *api.Problem, method, path string) string {
		if refusesCaller(p) {
			return env.adviseRefused(p, sent)
		}
		return env.hint(p, method, path)
	}
	if sent.Type == credential.Login {
		client.HTTP = credential.Origin(sent.From).Client()
	}
	return client
}

// refusesCaller reports whether a node might have done for another caller what it has refused.
func refusesCaller(p *api.Problem) bool {
	return p.Status == http.StatusUnauthorized || p.Code == "forbidden" || p.Code == "suspended" || p.Code == "removed"
}

// adviseRefused says which credential was tried, and what to do.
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
		if p.Code == route.CodeLogin {
			advice = "correct that variable, or unset it. A user's token comes from: erwik user token NAME --data DIR"
		}
	case p.Code == route.CodeLogin:
		advice = "set the variable ERWIK_EDIT_TOKEN to the edit token, or to a token from: erwik user token NAME --data DIR"
	}
	if sent.Type == credential.None && p.Code != "not_operator" {
		advice += fmt.Sprintf("\n  or store a user's token: erwik login %s; or, on the node's machine, add --data DIR", env.Node)
	}
	return fmt.Sprintf("tried: %s\n  %s", tried, advice)
}

// Calling completes a command whose work is a function of an [adminCall].
func (env *Env) Calling(kind credential.Kind, c *cobra.Command, run func(Call) error) *cobra.Command {
	c.RunE = func(c *cobra.Command, args []string) error { return run(env.NewCall(c, args)) }
	return env.AsClientOf(kind, c)
}

// ForAdmin completes a command that needs an admin's token or the operator key.
func (env *Env) ForAdmin(c *cobra.Command, run func(Call) error) *cobra.Command {
	return env.Calling(credential.Admin, c, run)
}

// ForAnybody is forAdmin for commands that also work without a credential.
func (env *Env) ForAnybody(c *cobra.Command, run func(Call) error) *cobra.Command {
	return env.Calling(credential.Public, c, run)
}

// ForEditor completes a command about messages or buckets.
func (env *Env) ForEditor(c *cobra.Command, run func(Call) error) *cobra.Command {
	return env.Calling(credential.Programs, c, run)
}
