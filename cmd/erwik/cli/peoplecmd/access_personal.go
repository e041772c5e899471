package peoplecmd

import (
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
)

const personalPath = "access/personal"

func (a app) personalCommand() *cobra.Command {
	off := a.ForAdmin(&cobra.Command{
		Use: "off", Short: "Switch personal folders off; their pages and rules stay", Args: cobra.NoArgs,
	}, func(c cli.Call) error { return setPersonal(c, api.PersonalRequest{}) })
	list := a.ForAdmin(&cobra.Command{
		Use: "ls", Short: "Show the settings, and list the personal folders", Args: cobra.NoArgs,
	}, listPersonal)
	mine := a.ForAdmin(&cobra.Command{
		Use: "mine", Short: "Print the personal folder of the token's user", Args: cobra.NoArgs,
	}, func(c cli.Call) error {
		own, raw, err := apiclient.Send[api.PersonalFolder](c.Ctx, c.Client, http.MethodPost, personalPath+"/mine", struct{}{})
		if err != nil {
			return err
		}
		return c.Print(raw, "%s\n", own.Folder)
	})
	return cli.Parent(&cobra.Command{Use: "personal", Short: "Give each user a private folder"}, a.personalOn(), off, list, mine)
}

func (a app) personalOn() *cobra.Command {
	on := &cobra.Command{
		Use: "on [PARENT]", Short: "Switch personal folders on, or change their settings", Args: cobra.MaximumNArgs(1),
		Long: `Give each editor and admin the folder PARENT/LOGIN, which only they and admins can read.

PARENT is People, unless you name another. It must be empty, and gets a rule for admins only.
From then on only admins can clone the wiki with git, because a clone holds every page.`,
	}
	outside := on.Flags().Bool("outside", false, "let owners also share with visitors and guests; --outside=false ends that")
	return a.ForAdmin(on, func(c cli.Call) error {
		request := api.PersonalRequest{Enabled: true, Parent: strings.Join(c.Args, ""), Confirm: c.Yes}
		if on.Flags().Changed("outside") {
			request.Outside = outside
		}
		return setPersonal(c, request)
	})
}

// setPersonal sends request, the new settings of personal folders, and prints the result.
func setPersonal(c cli.Call, request api.PersonalRequest) error {
	settings, raw, err := apiclient.Send[api.Personal](c.Ctx, c.Client, http.MethodPut, personalPath, request)
	if err != nil {
		return err
	}
	c.PrintWarnings(settings.Warnings)
	return c.Print(raw, "%s\n", describePersonal(settings))
}

func listPersonal(c cli.Call) error {
	settings, raw, err := apiclient.Get[api.Personal](c.Ctx, c.Client, personalPath, nil)
	if err != nil {
		return err
	}
	if err := c.Print(raw, "%s\n", describePersonal(settings)); err != nil || c.JSON {
		return err
	}
	return cli.PrintItems(c, settings.Folders, "FOLDER\tOWNER", func(f api.PersonalFolder) []string { return []string{f.Folder, f.Owner} })
}

func describePersonal(settings api.Personal) string {
	switch {
	case !settings.Enabled:
		return "personal folders are off"
	case settings.Outside:
		return "personal folders are in " + settings.Parent + "; owners may also share with visitors and guests"
	}
	return "personal folders are in " + settings.Parent + "; owners may share only with users"
}
