package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/compute/runtime/bundle"
	"github.com/erwik/erwik/internal/compute/runtime/project"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage/datadir"
)

// shortNames are those of deploymentCommands, which stand both below erwik service and below erwik.
func shortNames() []string {
	return []string{"run", "redeploy", "ps", "logs", "stop", "rollback", "volume"}
}

// deploymentCommands returns the commands about services that the mesh runs itself.
func (a *app) deploymentCommands() []*cobra.Command {
	return []*cobra.Command{
		a.runCommand(), a.redeployCommand(), a.psCommand(), a.logsCommand(), a.stopCommand(), a.rollbackCommand(), a.volumeCommand(),
	}
}

func (a *app) runCommand() *cobra.Command {
	var options runOptions
	c := &cobra.Command{
		Use: "run SOURCE", Short: "Build a service, and keep it running on the mesh", Args: cobra.ExactArgs(1),
		Long: `Build a service, and keep it running on the nodes that have --runtime. The command
returns when the service is healthy. It needs an admin's token, or the operator key (--data).

SOURCE is a git URL with an optional #ref:dir, such as
https://git.example/shop.git#main:api, a directory, a .wasm or .js file,
wiki:Page with an optional #revision, or image:NAME.

Running a name again deploys a new version, with only the settings given this time;
erwik redeploy keeps the others. If it fails to build or start, the old version keeps serving.`,
	}
	options.flags(c.Flags())
	return a.forAdmin(c, func(call adminCall) error {
		spec, err := options.resolve(c.Flags(), call.args[0])
		if err != nil {
			return wrongUsage(err)
		}
		query := url.Values{}
		if options.derivedName {
			query.Set("derived_name", "true")
		}
		if isPath(call.args[0]) {
			query.Set("path", options.path)
			query["project"] = project.IDs(call.ctx, options.path)
			if spec.Upload, err = uploadSource(call.ctx, call.client, call.args[0]); err != nil {
				return err
			}
		}
		body, err := json.Marshal(spec)
		if err != nil {
			return err
		}
		return call.deploy("deployments", query, body, options.confirmed)
	})
}

// deploy posts a change that the node may want to have confirmed.
func (c adminCall) deploy(path string, query url.Values, body []byte, confirmed bool) error {
	return c.askingToConfirm(confirmed, func(confirmed bool) error {
		if confirmed {
			query.Set("confirm", "true")
		}
		return c.followDeployment(path, query, body)
	})
}

// isPath reports whether a source names a file or directory on this machine.
func isPath(source string) bool {
	_, err := os.Stat(source)
	return err == nil || !strings.Contains(source, ":")
}

func uploadSource(ctx context.Context, client *apiclient.Client, source string) (id string, err error) {
	info, err := os.Stat(source)
	if err != nil {
		return "", fmt.Errorf("%w\n  SOURCE is a git URL, a directory, a .wasm or .js file, wiki:Page or image:NAME", err)
	}
	dir, name := source, "."
	if !info.IsDir() {
		dir, name = filepath.Dir(source), filepath.Base(source)
	}
	var packed bytes.Buffer
	if err := bundle.Pack(&packed, withoutNodeData{os.DirFS(dir).(fs.ReadLinkFS)}, name); err != nil {
		return "", fmt.Errorf("read %s: %w", source, err)
	}
	blob, _, err := apiclient.Do[api.Blob](ctx, client, apiclient.Request{
		Method: http.MethodPost, Path: apiclient.Prefix + "blobs", Body: &packed, Length: int64(packed.Len()), ContentType: "application/gzip",
	})
	return blob.ID, err
}

// withoutNodeData hides the data directories of nodes, so that "erwik run . --data wiki" uploads no keys.
type withoutNodeData struct{ fs.ReadLinkFS }

func (w withoutNodeData) ReadDir(name string) ([]fs.DirEntry, error) {
	if _, err := fs.Stat(w.ReadLinkFS, path.Join(name, datadir.OperatorKeyName)); err == nil {
		return nil, nil
	}
	return fs.ReadDir(w.ReadLinkFS, name)
}

// followDeployment posts a change, and prints its progress.
func (c adminCall) followDeployment(path string, query url.Values, body []byte) error {
	response, err := c.client.Open(c.ctx, apiclient.Request{
		Method: http.MethodPost, Path: apiclient.Prefix + path, Query: query, Body: bytes.NewReader(body), ContentType: "application/json",
	})
	if err != nil {
		return err
	}
	defer response.Body.Close()
	for in := json.NewDecoder(response.Body); ; {
		var e api.DeployEvent
		switch err := in.Decode(&e); {
		case err != nil:
			return fmt.Errorf("the node stopped reporting: %w\n  See what runs: erwik ps", err)
		case e.Error != "":
			return &api.Problem{Detail: e.Error, Code: e.Code, Next: e.Next}
		case e.Version == "" && e.Node == "":
			fmt.Fprintln(c.stderr, e.Progress)
		case c.json:
			return c.printJSON(e)
		case e.Node != "":
			_, err := fmt.Fprintf(c.stdout, "%s now has its volume on %s\n", e.Service, e.Node)
			return err
		default:
			_, err := fmt.Fprintf(c.stdout, "%s %s is ready at %s/-/call/%[1]s/\n", e.Service, e.Version, strings.TrimSuffix(c.node, "/"))
			if len(e.Hosts) > 0 {
				fmt.Fprintf(c.stderr, "every node also serves it as %s\n", strings.Join(e.Hosts, ", "))
			}
			return err
		}
	}
}

func deploymentPath(service string) string { return "deployments/" + url.PathEscape(service) }

func (a *app) rollbackCommand() *cobra.Command {
	c := &cobra.Command{Use: "rollback NAME", Short: "Go back to the previous version of a service", Args: cobra.ExactArgs(1)}
	return a.forAdmin(c, func(call adminCall) error {
		return call.followDeployment(deploymentPath(call.args[0])+"/rollback", nil, nil)
	})
}

func (a *app) stopCommand() *cobra.Command {
	c := &cobra.Command{
		Use: "stop NAME", Short: "Stop a deployed service, and forget its versions", Args: cobra.ExactArgs(1),
		Long: `Stop a deployed service, and forget its versions. Its instances finish their open calls
first, and erwik service ps lists them until then. If the service has a volume, the command
returns when its program has ended.`,
	}
	now := c.Flags().Bool("now", false, "do not wait for open calls, and return when the instances have ended")
	return a.forAdmin(c, func(call adminCall) error {
		request := apiclient.Request{Method: http.MethodDelete, Path: apiclient.Prefix + deploymentPath(call.args[0])}
		if *now {
			request.Query = url.Values{"now": {"true"}}
		}
		if _, _, err := apiclient.Do[struct{}](call.ctx, call.client, request); err != nil {
			return err
		}
		return a.print(fmt.Appendf(nil, `{"service":%q}`, call.args[0]), "stopped %s\n", call.args[0])
	})
}

// gatherBlobs has the node fetch the objects and deployed services that only other nodes hold, for its backup.
func (a *app) gatherBlobs(ctx context.Context, client *apiclient.Client) {
	request := apiclient.Request{Method: http.MethodPost, Path: apiclient.Prefix + "blobs/gather"}
	got, _, err := apiclient.Do[api.GatheredBlobs](ctx, client, request)
	if problem, ok := errors.AsType[*api.Problem](err); ok && problem.Status >= 500 { // older nodes lack the route
		fmt.Fprintf(a.stderr, "erwik: the backup may lack objects and deployed services: %v\n", err)
	} else if got.Missing > 0 {
		fmt.Fprintf(a.stderr, "erwik: no reachable node has %s of objects or deployed services\n", words.Count(got.Missing, "blob"))
	}
}
