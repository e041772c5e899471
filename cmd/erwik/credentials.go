package main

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

// credentialRule is the paragraph for the help and the manual.
const credentialRule = `A command sends the first credential that it finds: the operator key, if you
type --data DIR; else the token in ERWIK_EDIT_TOKEN; else the token that
"erwik login" has stored for that scheme, host and port. The operator key is
ERWIK_OPERATOR_KEY, or else the file operator.key in the data directory.
Commands such as page, search and export never use it unless you type --data.
Import, and commands that manage a node or a wiki, look for the key even without
--data: in the directory that ERWIK_DATA names, or else in the default one, whose
key goes only to a node on this machine. Such a command may send the key although
ERWIK_EDIT_TOKEN is set. The help of each command ends with its exact order.`

// orderAnnotation is the key of a command's annotation that says where it looks for a credential.
const orderAnnotation = "credentials"

// client completes a command that reads or edits the wiki.
func (a *app) client(c *cobra.Command) *cobra.Command { return a.clientOf(credential.Wiki, c) }

// clientOf adds the flags of all commands that call a node, and chooses the credential before the command runs.
func (a *app) clientOf(kind credential.Kind, c *cobra.Command) *cobra.Command {
	c.PreRunE = func(c *cobra.Command, _ []string) error { return a.authenticate(kind, c) }
	return a.nodeFlags(kind, c)
}

// nodeFlags is clientOf for a command that may need no node, and so calls authenticate itself.
func (a *app) nodeFlags(kind credential.Kind, c *cobra.Command) *cobra.Command {
	f := c.Flags()
	f.StringVar(&a.node, "node", a.nodeByDefault(), "URL of the node (ERWIK_NODE)")
	f.BoolVar(&a.json, "json", false, "print JSON")
	if kind == credential.Wiki || kind == credential.Programs { // these ignore ERWIK_DATA
		f.String("data", "", "act as the operator of the node with this data directory")
	} else {
		f.String("data", a.dataByDefault(), "data directory of the node, with its operator key (ERWIK_DATA)")
	}
	c.Annotations = map[string]string{orderAnnotation: strings.Join(kind.Order(), "; ")}
	return c
}

func (a *app) nodeByDefault() string { return cmp.Or(a.getenv("ERWIK_NODE"), "http://127.0.0.1:8000") }

func (a *app) dataByDefault() string { return cmp.Or(a.getenv("ERWIK_DATA"), defaultData(a.getenv)) }

// dataOf returns the data directory of a command with [app.nodeFlags].
func dataOf(c *cobra.Command) string { return c.Flags().Lookup("data").Value.String() }

// nodeIsNamed reports whether the user has given the URL of the node.
func (a *app) nodeIsNamed(c *cobra.Command) bool {
	return c.Flags().Changed("node") || a.getenv("ERWIK_NODE") != ""
}

// authenticate chooses the credential that [app.api] sends.
func (a *app) authenticate(kind credential.Kind, c *cobra.Command) (err error) {
	a.credential, err = a.choose(kind, c)
	return err
}

func (a *app) choose(kind credential.Kind, c *cobra.Command) (credential.Credential, error) {
	return credential.Choose(kind, credential.Call{
		Getenv: a.getenv, Node: a.node, NodeNamed: a.nodeIsNamed(c), Data: dataOf(c), DataTyped: c.Flags().Changed("data"),
		Warn: func(err error) { a.printWarnings([]string{err.Error()}) },
	})
}

// api returns the client for the node.
func (a *app) api() *apiclient.Client { return a.apiWith(a.credential) }

func (a *app) apiWith(sent credential.Credential) *apiclient.Client {
	client := &apiclient.Client{URL: a.node, Key: sent.Secret, Outdated: a.warnOfLag, Warn: a.printWarnings}
	client.Advise = func(p *api.Problem, method, path string) string {
		if refusesCaller(p) {
			return a.adviseRefused(p, sent)
		}
		return a.hint(p, method, path)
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
func (a *app) adviseRefused(p *api.Problem, sent credential.Credential) string {
	tried, advice := sent.String(), p.Next
	switch {
	case p.Status != http.StatusUnauthorized: // the node knows the caller, and says what they lack
	case sent.Type == credential.OperatorKey:
		advice = fmt.Sprintf("the node at %s has another operator key. Name its data directory with --data, "+
			"or set ERWIK_OPERATOR_KEY to the content of its operator.key", a.node)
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
		advice += fmt.Sprintf("\n  or store a user's token: erwik login %s; or, on the node's machine, add --data DIR", a.node)
	}
	return fmt.Sprintf("tried: %s\n  %s", tried, advice)
}

// calling completes a command whose work is a function of an [adminCall].
func (a *app) calling(kind credential.Kind, c *cobra.Command, run func(adminCall) error) *cobra.Command {
	c.RunE = func(c *cobra.Command, args []string) error { return run(a.newCall(c, args)) }
	return a.clientOf(kind, c)
}

// forAdmin completes a command that needs an admin's token or the operator key.
func (a *app) forAdmin(c *cobra.Command, run func(adminCall) error) *cobra.Command {
	return a.calling(credential.Admin, c, run)
}

// forAnybody is forAdmin for commands that also work without a credential.
func (a *app) forAnybody(c *cobra.Command, run func(adminCall) error) *cobra.Command {
	return a.calling(credential.Public, c, run)
}

// forEditor completes a command about messages or buckets.
func (a *app) forEditor(c *cobra.Command, run func(adminCall) error) *cobra.Command {
	return a.calling(credential.Programs, c, run)
}
