package servicecmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/cmd/erwik/cli/helpcmd"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/words"
)

func (a app) serviceCommand() *cobra.Command {
	c := cli.Parent(&cobra.Command{Use: "service", Short: "Deploy or register programs, and see where they run"})
	helpcmd.AddCommandGroup(c, "Commands for services that the mesh runs", append(a.deploymentCommands(), a.serviceExec(), a.serviceExport())...)
	helpcmd.AddCommandGroup(c, "Commands for programs that you run yourself", a.serviceRegister(), a.serviceRemove())
	helpcmd.AddCommandGroup(c, "Commands for both", a.serviceList(), a.serviceDescribe(), a.serviceWatch())
	return c
}

func (a app) serviceList() *cobra.Command {
	return a.AsClient(&cobra.Command{
		Use: "ls", Short: "List all services", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			list, raw, err := apiclient.Get[api.ServiceList](c.Context(), a.API(), "services", nil)
			if err != nil {
				return err
			}
			if a.JSON {
				return a.PrintJSON(raw)
			}
			w := tabwriter.NewWriter(a.Stdout, 0, 0, 2, ' ', 0)
			fmt.Fprintln(w, "SERVICE\tWORKING\tNODES")
			for _, s := range list.Items {
				fmt.Fprintf(w, "%s\t%d of %d\t%s\n", s.Service, s.Healthy, s.Instances, strings.Join(s.Nodes, ", "))
			}
			for _, address := range slices.Sorted(maps.Keys(list.Ignored)) {
				fmt.Fprintf(a.Stderr, "erwik: the gossip entry %q is not a service: %s\n", address, list.Ignored[address])
			}
			return w.Flush()
		},
	})
}

func (a app) serviceDescribe() *cobra.Command {
	return a.AsClient(&cobra.Command{
		Use: "describe SERVICE", Short: "List the instances of a service and their state", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			list, raw, err := apiclient.Get[api.InstanceList](c.Context(), a.API(), "services/"+url.PathEscape(args[0]), nil)
			if err != nil {
				return err
			}
			if len(list.Items) == 0 {
				return fmt.Errorf("no instance of %s is registered; see: erwik service ls", args[0])
			}
			if a.JSON {
				return a.PrintJSON(raw)
			}
			w := tabwriter.NewWriter(a.Stdout, 0, 0, 2, ' ', 0)
			fmt.Fprintln(w, "ID\tNODE\tADDRESS\tSTATE\tANSWERS IN\tREASON")
			for _, i := range list.Items {
				fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%.1fms\t%s\n", i.ID, words.OrDash(i.Node), i.Address, i.State, i.RTT, words.OrDash(i.Reason))
			}
			return w.Flush()
		},
	})
}

func (a app) serviceRemove() *cobra.Command {
	return a.AsClient(&cobra.Command{
		Use: "rm SERVICE ID", Short: "Remove an instance, at the node where it was registered", Args: cobra.ExactArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			_, _, err := apiclient.Do[api.Empty](c.Context(), a.API(), apiclient.Request{Method: http.MethodDelete, Path: apiclient.Prefix + "services/" + url.PathEscape(args[0]) + "/" + url.PathEscape(args[1])})
			if err != nil {
				return err
			}
			return a.Print(json.RawMessage("{}"), "removed %s of %s\n", args[1], args[0])
		},
	})
}

func (a app) serviceWatch() *cobra.Command {
	return a.AsClient(&cobra.Command{
		Use: "watch SERVICE", Short: "Print each change of a service's instances", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			index, last := uint64(0), make(map[string]string)
			for {
				query := url.Values{"wait": {"30s"}, "index": {strconv.FormatUint(index, 10)}}
				list, _, err := apiclient.Get[api.InstanceList](c.Context(), a.API(), "services/"+url.PathEscape(args[0]), query)
				if err != nil {
					if errors.Is(err, context.Canceled) {
						return nil
					}
					return err
				}
				index = list.Index
				now := make(map[string]string)
				for _, i := range list.Items {
					name := words.OrDash(i.Node) + " " + i.ID
					now[name] = i.State + " " + i.Address + " " + i.Reason
					if now[name] != last[name] {
						fmt.Fprintf(a.Stdout, "%s  %s  %s\n", time.Now().Format(time.TimeOnly), name, strings.TrimSpace(now[name]))
					}
				}
				for name := range last {
					if now[name] == "" {
						fmt.Fprintf(a.Stdout, "%s  %s  removed\n", time.Now().Format(time.TimeOnly), name)
					}
				}
				last = now
			}
		},
	})
}
