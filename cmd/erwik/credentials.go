package main

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/internal/operator"
	"github.com/erwik/erwik/internal/route"
)

// This file chooses the credential of a command. A new command uses forEditor, or forAdmin if only admins may run it.
// The rules differ in what wins if several credentials are set. Scripts depend on that, so they cannot become one.

func (a *app) dataFlag(c *cobra.Command, data *string) {
	def := a.getenv("ERWIK_DATA")
	if def == "" {
		def = defaultData(a.getenv)
	}
	c.Flags().StringVar(data, "data", def, "data directory of the node, with its operator key (ERWIK_DATA)")
}

// findKey returns the operator key. It never sends the key of the default data
// directory to another machine.
func (a *app) findKey(c *cobra.Command, data string) (string, error) {
	if key := a.getenv("ERWIK_OPERATOR_KEY"); key != "" {
		return key, nil
	}
	key, err := operator.ReadKey(data)
	if !c.Flags().Changed("data") && a.getenv("ERWIK_DATA") == "" && !a.nodeIsHere() {
		err = fmt.Errorf("read operator key: %s is on another machine", a.node)
	}
	if err != nil {
		return "", fmt.Errorf("%w\n  Only the operator can do this. Run it on the machine of the node, with --data DIR", err)
	}
	return key, nil
}

// optionalKey returns the operator key for a command that may also work without it: that of --data,
// or else that of ERWIK_DATA, if it can be read and no node is named. Otherwise the key is empty.
func (a *app) optionalKey(c *cobra.Command, data string) (string, error) {
	if c.Flags().Changed("data") {
		return a.findKey(c, data)
	}
	otherNode := c.Flags().Changed("node") || a.getenv("ERWIK_NODE") != ""
	if a.getenv("ERWIK_DATA") == "" || otherNode {
		return "", nil
	}
	key, _ := a.findKey(c, data) // without it, loopback or the edit token may do
	return key, nil
}

// nodeIsHere reports whether the URL of the node is a loopback address.
func (a *app) nodeIsHere() bool {
	u, err := url.Parse(a.node)
	return err == nil && isLocal(u.Hostname())
}

// forAdmin completes a command. An explicit --data or ERWIK_OPERATOR_KEY comes first, then a user's token in
// ERWIK_EDIT_TOKEN, then the default data directory.
func (a *app) forAdmin(c *cobra.Command, run func(adminCall) error) *cobra.Command {
	var data string
	a.dataFlag(a.client(c), &data)
	c.RunE = func(c *cobra.Command, args []string) (err error) {
		key := a.getenv("ERWIK_EDIT_TOKEN")
		if c.Flags().Changed("data") || a.getenv("ERWIK_OPERATOR_KEY") != "" || !strings.HasPrefix(key, route.TokenPrefix) {
			if key, err = a.findKey(c, data); err != nil {
				return fmt.Errorf("%w\n  Set ERWIK_EDIT_TOKEN to an admin's token, or run this on the node's machine with --data DIR", errors.Unwrap(err))
			}
		}
		return run(adminCall{a, c.Context(), a.api(key), args})
	}
	return c
}

// forEditor completes a command that uses ERWIK_EDIT_TOKEN or, with --data, the operator key.
func (a *app) forEditor(c *cobra.Command, run func(adminCall) error) *cobra.Command {
	asOperator := a.forAdmin(c, run).RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		if c.Flags().Changed("data") {
			return asOperator(c, args)
		}
		return run(adminCall{a, c.Context(), a.api(cmp.Or(a.getenv("ERWIK_EDIT_TOKEN"), a.getenv("ERWIK_OPERATOR_KEY"))), args})
	}
	return c
}
