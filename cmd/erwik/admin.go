package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"os"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/words"
)

// adminCall is a running command that needs an admin's token or the operator key.
type adminCall struct {
	*app
	ctx    context.Context
	client *apiclient.Client
	args   []string
}

func (a *app) newCall(c *cobra.Command, args []string) adminCall {
	return adminCall{app: a, ctx: c.Context(), client: a.api(), args: args}
}

// change sends a request whose response has no body, and reports what was done.
func (c adminCall) change(request apiclient.Request, done string) error {
	request.Path = apiclient.Prefix + request.Path
	response, err := c.client.Open(c.ctx, request)
	if err != nil {
		return err
	}
	return errors.Join(response.Body.Close(), c.print(json.RawMessage("{}"), "%s\n", done))
}

// printList prints all items of a list as a table, whose cells end in tabs, or as a JSON array.
func printList[Item any](c adminCall, path, heading string, row func(Item) []string) error {
	return printQuery(c, path, url.Values{}, heading, row)
}

// printQuery is printList with query parameters.
func printQuery[Item any](c adminCall, path string, query url.Values, heading string, row func(Item) []string) error {
	items, err := fetchList[Item](c, path, query)
	if err != nil {
		return err
	}
	return printItems(c, items, heading, row)
}

func fetchList[Item any](c adminCall, path string, query url.Values) ([]Item, error) {
	items := []Item{}
	err := apiclient.Each(c.ctx, c.client, path, query, func(item Item, _ json.RawMessage) error {
		items = append(items, item)
		return nil
	})
	return items, err
}

// printItems is printList for items that are at hand.
func printItems[Item any](c adminCall, items []Item, heading string, row func(Item) []string) error {
	if c.json {
		return c.printJSON(items)
	}
	w := tabwriter.NewWriter(c.stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, heading)
	for _, item := range items {
		fmt.Fprintln(w, strings.Join(api.Map(row(item), words.OrDash), "\t"))
	}
	return w.Flush()
}

// parent returns a command that only has subcommands.
func parent(c *cobra.Command, children ...*cobra.Command) *cobra.Command {
	c.Args, c.RunE = onlyCommands, func(c *cobra.Command, _ []string) error { return c.Help() }
	c.AddCommand(children...)
	return c
}

// keyboard returns standard input if it is a terminal, or nil.
func (a *app) keyboard() *os.File {
	if f, ok := a.stdin.(*os.File); ok && terminal(f) {
		return f
	}
	return nil
}
