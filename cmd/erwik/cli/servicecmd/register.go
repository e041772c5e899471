package servicecmd

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/services"
)

const protocolUsage = "what the program speaks: http (default), or h2c, which is HTTP/2 without TLS, as for gRPC"

func (a app) serviceRegister() *cobra.Command {
	i := services.Instance{Labels: make(map[string]string)}
	check, file := "", ""
	interval, timeout, ttl := time.Duration(0), time.Duration(0), time.Duration(0)
	c := a.AsClient(&cobra.Command{
		Use: "register SERVICE", Short: "Register an instance of a service, or change it", Args: cobra.ExactArgs(1),
		Long: `Register an instance of a service at the node, or change its description.

All nodes then lead to it: by DNS, at /-/call/SERVICE/, and as http://SERVICE.service.erwik:8000/.
The node checks the instance, and remembers it over a restart.`,
		RunE: func(c *cobra.Command, args []string) error {
			if file != "" {
				text, err := cli.ReadTextFile(file)
				if err == nil {
					described := services.Instance{}
					if err = json.Unmarshal([]byte(text), &described); err == nil {
						i = withFlags(described, i)
					}
				}
				if err != nil {
					return fmt.Errorf("read description: %w", err)
				}
			}
			i.Check.Interval = cmp.Or(services.Duration(interval), i.Check.Interval)
			i.Check.Timeout = cmp.Or(services.Duration(timeout), i.Check.Timeout)
			i.Check.TTL = cmp.Or(services.Duration(ttl), i.Check.TTL)
			switch {
			case check == "tcp":
				i.Check.HTTP = ""
			case strings.HasPrefix(check, "http://"):
				i.Check.HTTP = check
			case strings.HasPrefix(check, "http:"):
				i.Check.HTTP = strings.TrimPrefix(check, "http:")
			case check != "":
				return cli.Usage(fmt.Errorf("--check %q: want http:/PATH or tcp", check))
			}
			if _, _, err := net.SplitHostPort(i.Address); err != nil {
				return cli.Usage(fmt.Errorf("--address %q: want HOST:PORT, or only :PORT", i.Address))
			}
			if !api.ValidProtocol(i.Protocol) {
				return cli.Usage(fmt.Errorf("--protocol %q: want http or h2c", i.Protocol))
			}
			var before []string
			if i.ID == "" {
				i.ID = instanceID(i.Address)
				before = a.addressesOf(c.Context(), args[0], i.ID)
			}
			_, raw, err := apiclient.Send[api.Instance](c.Context(), a.API(), http.MethodPut, "services/"+url.PathEscape(args[0])+"/"+url.PathEscape(i.ID), i)
			if err != nil {
				return err
			}
			state, reason := a.awaitCheck(c.Context(), args[0], i.ID)
			if state != "" && state != string(services.Passing) {
				fmt.Fprintf(a.Stderr, "erwik: it gets no calls yet, because it is %s: %s\n", state, words.OrDash(reason))
			}
			a.warnOfReplaced(c.Context(), args[0], i.ID, before)
			see := "erwik service describe " + args[0]
			if c.Flags().Changed("node") {
				see += " --node " + a.Node
			}
			return a.Print(raw, "registered %s of %s; see: %s\n", i.ID, args[0], see)
		},
	})
	f := c.Flags()
	f.StringVar(&i.Address, "address", "", "where the program listens: HOST:PORT, or :PORT on this machine")
	f.StringVar(&i.ID, "id", "", "name of the instance (default: name of this machine and the port)")
	f.StringVar(&check, "check", "", "health check: http:/PATH, or tcp (default)")
	f.StringVar(&i.Protocol, "protocol", "", protocolUsage)
	f.DurationVar(&interval, "interval", 0, "time between two checks (default 1s)")
	f.DurationVar(&timeout, "timeout", 0, "timeout of a health check (default 1s)")
	f.DurationVar(&ttl, "ttl", 0, "the program has to register again within this time")
	f.StringVar(&i.Version, "version", "", "version of the program")
	f.StringVar(&i.Doc, "doc", "", "page or URL about the service")
	f.StringVar(&i.Source, "source", "", "URL of the source")
	f.StringVar(&i.Owner, "owner", "", "who keeps the service; with --price, the account that is paid (default: yours, or the node's)")
	f.Int64Var(&i.Price, "price", 0, "credits that a call costs")
	f.StringToStringVar(&i.Labels, "label", nil, "NAME=VALUE; repeatable")
	f.IntVar(&i.Weight, "weight", 0, "share of the calls, 1 to 100 (default 1)")
	f.BoolVar(&i.External, "external", false, "let callers from outside use it")
	f.StringVar(&file, "file", "", "description as JSON, with the endpoints")
	return c
}

// addressesOf returns the addresses of all registered instances of service that have the given id. It returns nil if
// the node does not answer, because the result only serves a warning.
func (a app) addressesOf(ctx context.Context, service, id string) (addresses []string) {
	list, _, err := apiclient.Get[api.InstanceList](ctx, a.API(), "services/"+url.PathEscape(service), nil)
	if err != nil {
		return nil
	}
	for _, i := range list.Items {
		if i.ID == id {
			addresses = append(addresses, i.Address)
		}
	}
	return addresses
}

// warnOfReplaced warns if registering a service instance has replaced another one with the same id. The before argument
// lists the addresses that had this id before the registration. Such a clash happens by accident when two hosts with
// the same port are registered from one machine, since both get the same default ID.
func (a app) warnOfReplaced(ctx context.Context, service, id string, before []string) {
	for _, address := range before {
		if now := a.addressesOf(ctx, service, id); now != nil && !slices.Contains(now, address) {
			fmt.Fprintf(a.Stderr, "erwik: this replaces %s, which was %s too; to keep both, give each its own --id\n", address, id)
		}
	}
}

// firstCheckTime is how long a registration waits for the result of the first health check.
const firstCheckTime = 3 * time.Second

// awaitCheck waits up to firstCheckTime for the first health check of a newly registered service instance. It returns
// the last state and reason that the node has reported, or "" if the node has not listed the instance.
func (a app) awaitCheck(ctx context.Context, service, id string) (state, reason string) {
	ctx, cancel := context.WithTimeout(ctx, firstCheckTime)
	defer cancel()
	index := uint64(0)
	for {
		list, _, err := apiclient.Get[api.InstanceList](ctx, a.API(), "services/"+url.PathEscape(service), url.Values{"wait": {"1s"}, "index": {strconv.FormatUint(index, 10)}})
		if err != nil {
			return state, reason
		}
		index = list.Index
		for _, i := range list.Items {
			if i.ID != id {
				continue
			}
			if state, reason = i.State, i.Reason; state != string(services.Unknown) {
				return state, reason
			}
		}
	}
}

// withFlags merges two descriptions of a service instance: d, read from --file, and flags, built from the command line.
// Non-zero values from the command line take precedence.
func withFlags(d, flags services.Instance) services.Instance {
	set := func(to *string, value string) {
		if value != "" {
			*to = value
		}
	}
	set(&d.Address, flags.Address)
	set(&d.ID, flags.ID)
	set(&d.Version, flags.Version)
	set(&d.Protocol, flags.Protocol)
	set(&d.Doc, flags.Doc)
	set(&d.Source, flags.Source)
	set(&d.Owner, flags.Owner)
	if len(flags.Labels) > 0 {
		d.Labels = flags.Labels
	}
	if flags.Weight > 0 {
		d.Weight = flags.Weight
	}
	d.Price = cmp.Or(flags.Price, d.Price)
	d.External = d.External || flags.External
	return d
}

// instanceID returns the default ID for the instance at address: the name of this machine and the port, such as
// "elm-8080".
func instanceID(address string) string {
	_, port, _ := net.SplitHostPort(address)
	host := regexp.MustCompile(`[^A-Za-z0-9.-]+`).ReplaceAllString(cli.HostName(), "-")
	return strings.Trim(host[:min(len(host), 50)], "-.") + "-" + port
}
