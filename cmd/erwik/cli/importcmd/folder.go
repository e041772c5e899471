package importcmd

import (
	"net/http"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/cmd/erwik/cli/credential"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
)

func (a app) folderCommand() *cobra.Command {
	c := &cobra.Command{
		Use: "folder", Short: "Decide about a folder of serve --folder",
		Long: `Decide about a folder of "erwik serve --folder".

If many files vanish at once, a disk may be missing. So their pages are kept until
a user decides. A folder of another wiki with closed pages is not synced until a user
adopts it. "erwik status" shows the folders.`,
	}
	c.AddCommand(
		a.folderAdoptCommand(),
		a.folderCall("restore", "Write the files again that vanished", "files that are written again"),
		a.folderCall("confirm", "Delete the pages of the files that vanished", "pages that are deleted"))
	return c
}

func (a app) folderAdoptCommand() *cobra.Command {
	c := a.AsClientOf(credential.Operator, &cobra.Command{
		Use: "adopt DIR", Short: "Sync a folder of another wiki with this one", Args: cobra.ExactArgs(1),
		Long: `Sync a folder although its marker names another wiki, names access rules that this
node lacks, or cannot be read.

Its files become pages under the rules of this wiki, also those that were closed. So set
the rules first; "erwik doctor" prints the commands.`,
		RunE: func(c *cobra.Command, args []string) error {
			dir, err := filepath.Abs(args[0])
			if err != nil {
				return err
			}
			_, raw, err := apiclient.Send[api.Empty](c.Context(), a.API(), http.MethodPost, "folder/adopt", api.AdoptRequest{Dir: dir, Confirm: a.Yes})
			if err != nil {
				return err
			}
			return a.Print(raw, "%s now belongs to this wiki\n", dir)
		},
	})
	cli.ExplainYes(c, "accept that everybody can read pages that were closed")
	return c
}

// folderCall returns the command "folder VERB", which tells the node what to do about files that have vanished from a
// synced folder. about is its line in the help, and done labels the number of files in its output.
func (a app) folderCall(verb, about, done string) *cobra.Command {
	return a.AsClientOf(credential.Operator, &cobra.Command{
		Use: verb, Short: about, Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			response, raw, err := apiclient.Send[api.FolderResponse](c.Context(), a.API(), http.MethodPost, "folder/"+verb, api.Empty{})
			if err != nil {
				return err
			}
			return a.Print(raw, "%s: %d\n", done, response.Files)
		},
	})
}
