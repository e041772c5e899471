package servicecmd

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/url"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/task"
)

func (a app) psCommand() *cobra.Command {
	return a.AsClient(&cobra.Command{
		Use: "ps", Short: "List the instances of deployed services", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			list, _, err := apiclient.Get[api.List[api.Deployment]](c.Context(), a.API(), "deployments", url.Values{"stopped": {"true"}})
			if err != nil {
				return err
			}
			if !a.JSON {
				return a.printDeployments(list.Items)
			}
			instances := []api.DeployedInstance{}
			for _, d := range list.Items {
				instances = append(instances, d.Instances...)
			}
			return a.PrintJSON(instances)
		},
	})
}

func (a app) printDeployments(all []api.Deployment) error {
	if len(all) == 0 {
		_, err := fmt.Fprintln(a.Stdout, "nothing is deployed; see: erwik run --help")
		return err
	}
	w := tabwriter.NewWriter(a.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "SERVICE\tVERSION\tNODE\tSTATE\tLOAD\tWHY")
	for _, d := range all {
		for _, i := range d.Instances {
			fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%d%%\t%s\n", i.Service, i.Version, i.Node, i.State, i.Load, i.Reason)
		}
		note := func(version, state, why string) {
			fmt.Fprintf(w, "%s\t%s\t-\t%s\t-\t%s\n", d.Service, version, state, why)
		}
		if d.Shortage != "" {
			note(d.Versions[0].Version, "pending", d.Shortage)
		} else if len(d.Instances) == 0 {
			note(d.Versions[0].Version, "idle", "the next call starts an instance")
		}
		if d.CrashLoop != "" {
			note(d.Versions[0].Version, "crashing", d.CrashLoop)
		}
		if d.Unreadable != "" {
			note("-", "unreadable", d.Unreadable)
		}
		if d.Failure != "" {
			note("-", "rejected", d.Failure)
		}
	}
	return w.Flush()
}

func (a app) logsCommand() *cobra.Command {
	c := &cobra.Command{Use: "logs NAME", Short: "Print the log of a deployed service, from all nodes", Args: cobra.ExactArgs(1)}
	follow := c.Flags().BoolP("follow", "f", false, "keep printing new lines")
	return a.ForAdmin(c, func(call cli.Call) error {
		for query := (url.Values{}); ; {
			logs, _, err := apiclient.Get[api.Logs](call.Ctx, call.Client, deploymentPath(call.Args[0])+"/logs", query)
			if err := cmp.Or(err, a.printLogs(logs)); err != nil || !*follow {
				return err
			}
			query.Set("cursor", logs.Next)
			if !task.Sleep(call.Ctx, time.Second) {
				return nil
			}
		}
	})
}

func (a app) printLogs(logs api.Logs) (err error) {
	for _, node := range logs.Unreached {
		fmt.Fprintf(a.Stderr, "erwik: %s did not send its lines\n", node)
	}
	for _, line := range logs.Items {
		if a.JSON {
			err = json.NewEncoder(a.Stdout).Encode(line)
		} else {
			_, err = fmt.Fprintln(a.Stdout, line.Time.Local().Format(time.DateTime), line.Node, line.Version, line.Text)
		}
		if err != nil {
			break
		}
	}
	return err
}
