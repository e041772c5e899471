package servicecmd

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/services/runtime"
	"github.com/erwik/erwik/services/runtime/bundle"
	"github.com/erwik/erwik/storage/datadir"
)

// ShortNames returns the names of the commands that exist both below "erwik service" and directly below erwik, such as
// "run".
func ShortNames() []string {
	return []string{"run", "redeploy", "ps", "logs", "stop", "rollback", "volume"}
}

// deploymentCommands returns the commands about services that the mesh runs itself, such as run and ps. Each call makes
// new ones, because they are added to two parents, and a cobra command can have only one.
func (a app) deploymentCommands() []*cobra.Command {
	return []*cobra.Command{
		a.runCommand(), a.redeployCommand(), a.psCommand(), a.logsCommand(), a.stopCommand(), a.rollbackCommand(), a.volumeCommand(),
	}
}

func (a app) runCommand() *cobra.Command {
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
	cli.ExplainYes(c, deployRisks)
	return a.ForAdmin(c, func(call cli.Call) error {
		spec, err := options.resolve(c.Flags(), call.Args[0])
		if err != nil {
			return cli.Usage(err)
		}
		query := url.Values{}
		if options.derivedName {
			query.Set("derived_name", "true")
		}
		if isPath(call.Args[0]) {
			query.Set("path", options.path)
			query["project"] = runtime.ProjectIDs(call.Ctx, options.path)
			if spec.Upload, err = uploadSource(call.Ctx, call.Client, call.Args[0]); err != nil {
				return err
			}
		}
		body, err := json.Marshal(spec)
		if err != nil {
			return err
		}
		return deploy(call, "deployments", query, body)
	})
}

// deployRisks is the meaning of --yes for run and redeploy.
const deployRisks = "accept a release step after a failed trial, a dropped mount, a volume that hides an image's files, and an app that loses its login"

// deploy posts a change to a deployed service, such as a new version, to the API path, and prints its progress until it
// is done. If the node asks for confirmation and --yes is not set, the user is prompted at the terminal.
func deploy(c cli.Call, path string, query url.Values, body []byte) error {
	return c.SendConfirmed(func(confirmed bool) error {
		if confirmed {
			query.Set("confirm", "true")
		}
		return followDeployment(c, path, query, body)
	})
}

// isPath reports whether source, the argument of "erwik run", means a file or directory on this machine: it exists, or
// it lacks the colon that URLs, wiki:Page and image:NAME have.
func isPath(source string) bool {
	_, err := os.Stat(source)
	return err == nil || !strings.Contains(source, ":")
}

// uploadSource packs the file or directory source into an archive, uploads that through client, and returns the ID of
// the blob, by which a deployment refers to it.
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

// withoutNodeData is a file system in which the data directories of nodes look empty, so that "erwik run . --data wiki"
// uploads no keys. It knows such a directory by its operator key.
type withoutNodeData struct{ fs.ReadLinkFS }

func (w withoutNodeData) ReadDir(name string) ([]fs.DirEntry, error) {
	if _, err := fs.Stat(w.ReadLinkFS, path.Join(name, datadir.OperatorKeyName)); err == nil {
		return nil, nil
	}
	return fs.ReadDir(w.ReadLinkFS, name)
}

// followDeployment posts body with query to the API path, and reads the events with which the node answers. Progress
// goes to standard error, and the final result to standard output. A stream that ends without a result is an error,
// because the outcome is then unknown.
func followDeployment(c cli.Call, path string, query url.Values, body []byte) error {
	response, err := c.Client.Open(c.Ctx, apiclient.Request{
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
			fmt.Fprintln(c.Stderr, e.Progress)
		case c.JSON:
			return c.PrintJSON(e)
		case e.Node != "":
			_, err := fmt.Fprintf(c.Stdout, "%s now has its volume on %s\n", e.Service, e.Node)
			return err
		case e.Worker:
			_, err := fmt.Fprintf(c.Stdout, "%s %s is running; see: erwik service logs %[1]s\n", e.Service, e.Version)
			return err
		case e.URL != "":
			_, err := fmt.Fprintf(c.Stdout, "%s %s is ready at %s\n", e.Service, e.Version, e.URL)
			return err
		default:
			_, err := fmt.Fprintf(c.Stdout, "%s %s is ready at %s/-/call/%[1]s/\n", e.Service, e.Version, strings.TrimSuffix(c.Node, "/"))
			if len(e.Hosts) > 0 {
				fmt.Fprintf(c.Stderr, "every node also serves it as %s\n", strings.Join(e.Hosts, ", "))
			}
			return err
		}
	}
}

func deploymentPath(service string) string { return "deployments/" + url.PathEscape(service) }

func (a app) rollbackCommand() *cobra.Command {
	c := &cobra.Command{Use: "rollback NAME", Short: "Go back to the previous version of a service", Args: cobra.ExactArgs(1)}
	return a.ForAdmin(c, func(call cli.Call) error {
		return followDeployment(call, deploymentPath(call.Args[0])+"/rollback", nil, nil)
	})
}

func (a app) stopCommand() *cobra.Command {
	c := &cobra.Command{
		Use: "stop NAME", Short: "Stop a deployed service, and forget its versions", Args: cobra.ExactArgs(1),
		Long: `Stop a deployed service, and forget its versions. Its instances finish their open calls
first, and erwik service ps lists them until then. If the service has a volume, the command
returns when its program has ended.`,
	}
	now := c.Flags().Bool("now", false, "do not wait for open calls, and return when the instances have ended")
	return a.ForAdmin(c, func(call cli.Call) error {
		request := apiclient.Request{Method: http.MethodDelete, Path: apiclient.Prefix + deploymentPath(call.Args[0])}
		if *now {
			request.Query = url.Values{"now": {"true"}}
		}
		if _, _, err := apiclient.Do[struct{}](call.Ctx, call.Client, request); err != nil {
			return err
		}
		return a.Print(fmt.Appendf(nil, `{"service":%q}`, call.Args[0]), "stopped %s\n", call.Args[0])
	})
}
