package servicecmd

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/services/runtime/driver"
)

func (a app) volumeCommand() *cobra.Command {
	c := &cobra.Command{
		Use: "volume", Short: "List, move, rebind and delete the volumes of services",
		Long: `A service that is deployed with --volume keeps its data in volumes/NAME, in the data
directory of one host, and runs only there. To retire that host, move the volume. If the
directory is lost, copy it back from a restored backup. If the host is lost, put the copy on
another host, and rebind the service.`,
	}
	c.AddCommand(
		a.ForAdmin(&cobra.Command{Use: "ls", Short: "List the volumes, with their hosts", Args: cobra.NoArgs}, listVolumes),
		a.ForAdmin(&cobra.Command{
			Use: "rebind NAME HOST", Short: "Run a service with the copy of its volume that another host has", Args: cobra.ExactArgs(2),
		}, rebindVolume),
		a.moveVolumeCommand(),
		a.removeVolumeCommand(),
	)
	return c
}

func volumePath(service string) string { return "volumes/" + url.PathEscape(service) }

func listVolumes(c cli.Call) error {
	list, raw, err := apiclient.Get[api.List[api.Volume]](c.Ctx, c.Client, "volumes", nil)
	if err != nil {
		return err
	}
	if c.JSON {
		return c.PrintJSON(raw)
	}
	w := tabwriter.NewWriter(c.Stdout, 0, 0, 2, ' ', 0)
	header := "SERVICE\tHOST\tSTATE\tID OF THE HOST"
	hasLayouts := slices.ContainsFunc(list.Items, func(v api.Volume) bool { return len(v.Layout) > 0 })
	if hasLayouts {
		header += "\tLAYOUT"
	}
	fmt.Fprintln(w, header)
	for _, v := range list.Items {
		row := fmt.Sprintf("%s\t%s\t%s\t%.10s", v.Service, v.Node, v.State, v.NodeID)
		if hasLayouts {
			row += "\t" + cmp.Or(driver.Layout(v.Layout).String(), "-")
		}
		fmt.Fprintln(w, row)
	}
	return w.Flush()
}

func rebindVolume(c cli.Call) error {
	body, err := json.Marshal(api.VolumeHost{Node: c.Args[1]})
	if err != nil {
		return err
	}
	v, raw, err := apiclient.Do[api.Volume](c.Ctx, c.Client, apiclient.Request{
		Method: http.MethodPut, Path: apiclient.Prefix + volumePath(c.Args[0]), Body: bytes.NewReader(body), ContentType: "application/json",
	})
	if err != nil {
		return err
	}
	return c.Print(raw, "%s now has its volume on %s\n", v.Service, v.Node)
}

func (a app) moveVolumeCommand() *cobra.Command {
	c := &cobra.Command{
		Use: "move NAME HOST", Short: "Move a service with its volume to another host", Args: cobra.ExactArgs(2),
		Long: `Stop the program, copy its volume to HOST, check the copy, and start the program there with
all its settings. Calls wait meanwhile, for up to a minute. The old host keeps its copy as a
spare. If the command is interrupted, nothing is lost: repeat it.`,
	}
	cli.ExplainYes(c, "accept that a spare on HOST is deleted, and that links move without their targets")
	return a.ForAdmin(c, func(call cli.Call) error {
		body, err := json.Marshal(api.VolumeHost{Node: call.Args[1]})
		if err != nil {
			return err
		}
		return deploy(call, volumePath(call.Args[0])+"/move", url.Values{}, body)
	})
}

func (a app) removeVolumeCommand() *cobra.Command {
	c := &cobra.Command{
		Use: "rm NAME [HOST]", Short: "Delete the volume of a stopped service, or a spare directory on a host", Args: cobra.RangeArgs(1, 2),
		Long: `Delete the volume of a stopped service, or a spare directory on a host. If the volume's host
is away, the service is only unbound, and the directory is a spare when the host returns.`,
	}
	cli.ExplainYes(c, "accept that the data is deleted")
	return a.ForAdmin(c, func(call cli.Call) error {
		what := strings.Join(call.Args, " on ")
		warning := "this deletes the data of " + what + ", and only a backup can bring it back"
		if !a.Yes && !a.Confirm(warning) {
			return errors.New(warning + "\n  to go ahead, add --yes")
		}
		request := apiclient.Request{Method: http.MethodDelete, Path: volumePath(call.Args[0])}
		if len(call.Args) > 1 {
			request.Query = url.Values{"node": call.Args[1:]}
		}
		return call.Change(request, "removed the volume of "+what)
	})
}
