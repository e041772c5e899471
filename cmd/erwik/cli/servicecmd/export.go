package servicecmd

import (
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
)

func (a app) serviceExport() *cobra.Command {
	c := &cobra.Command{
		Use: "export NAME", Short: "Print Kubernetes manifests for a deployed container service", Args: cobra.ExactArgs(1),
	}
	chosen := c.Flags().Bool("kubernetes", false, "the format: YAML for kubectl")
	image := c.Flags().String("image", "", "image that the cluster pulls (default: that of an image: source)")
	return a.ForAdmin(c, func(call cli.Call) error {
		if !*chosen || a.JSON {
			return cli.Usage(errors.New("export: the only format is --kubernetes"))
		}
		list, _, err := apiclient.Get[api.List[api.Deployment]](call.Ctx, call.Client, "deployments", nil)
		if err != nil {
			return err
		}
		name := call.Args[0]
		at := slices.IndexFunc(list.Items, func(d api.Deployment) bool { return d.Service == name })
		if at < 0 {
			return fmt.Errorf("export %s: no such service is deployed; see: erwik ps", name)
		}
		manifests, notes, err := kubernetesManifests(list.Items[at], *image)
		if err != nil {
			return fmt.Errorf("export %s: %w", name, err)
		}
		for _, note := range notes {
			fmt.Fprintln(a.Stderr, "note:", note)
		}
		_, err = a.Stdout.Write(manifests)
		return err
	})
}
