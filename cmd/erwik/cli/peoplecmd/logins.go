package peoplecmd

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
)

const loginSettingsPath = "access/logins"

func (a app) loginsCommand() *cobra.Command {
	show := &cobra.Command{Use: "show", Short: "Show how people may log in", Args: cobra.NoArgs}
	a.ForAdmin(show, func(c cli.Call) error {
		settings, raw, err := apiclient.Get[api.LoginSettings](c.Ctx, c.Client, loginSettingsPath, nil)
		if err != nil {
			return err
		}
		return printLoginSettings(c, settings, raw)
	})
	return cli.Parent(&cobra.Command{Use: "logins", Short: "Set how people may log in"}, show, a.loginsSet(), a.loginsAudit())
}

func (a app) loginsSet() *cobra.Command {
	c := &cobra.Command{
		Use: "set", Short: "Change how people may log in, on all nodes", Args: cobra.NoArgs,
		Long: "Change how people may log in, on all nodes. Settings that you do not name stay.",
	}
	f := c.Flags()
	lifetime := f.String("lifetime", "", "`duration` after which a login ends (at first 720h)")
	idle := f.String("idle-timeout", "", "`duration` without use after which a login ends; 0 is off")
	factor := f.String("second-factor", "", "who needs one beside the password: optional, admins or all")
	passwords := f.Bool("passwords", false, "allow logins by password; --passwords=false leaves single sign-on")
	domains := f.StringSlice("sign-up-domain", nil, "single sign-on adds only people with an address there; '' is any")
	groups := f.StringSlice("sign-up-group", nil, "single sign-on adds only people with such a group; '' is any")
	invited := f.Bool("invited-only", false, "single sign-on adds nobody; --invited-only=false undoes that")
	groupLifetime := f.String("group-lifetime", "", "`duration` after which claimed groups expire; 0 is never")
	cli.TakeDays(f, "lifetime", "idle-timeout", "group-lifetime")
	return a.ForAdmin(c, func(c cli.Call) error {
		request := api.LoginSettingsRequest{
			Lifetime:      ifGiven(f, "lifetime", lifetime),
			IdleTimeout:   ifGiven(f, "idle-timeout", idle),
			SecondFactor:  ifGiven(f, "second-factor", factor),
			Passwords:     ifGiven(f, "passwords", passwords),
			SignUpDomains: ifGiven(f, "sign-up-domain", domains),
			SignUpGroups:  ifGiven(f, "sign-up-group", groups),
			InvitedOnly:   ifGiven(f, "invited-only", invited),
			GroupLifetime: ifGiven(f, "group-lifetime", groupLifetime),
		}
		if request == (api.LoginSettingsRequest{}) && !c.Yes {
			return cli.Usage(errors.New("name what to change, such as --second-factor all"))
		}
		request.Confirm = c.Yes
		settings, raw, err := apiclient.Send[api.LoginSettings](c.Ctx, c.Client, http.MethodPatch, loginSettingsPath, request)
		if err != nil {
			return err
		}
		return printLoginSettings(c, settings, raw)
	})
}

// ifGiven returns value if the named flag was given on the command line, and otherwise nil. So a request changes only
// the settings that the user has named, even when one is set to false or "".
func ifGiven[T any](f *pflag.FlagSet, name string, value *T) *T {
	if !f.Changed(name) {
		return nil
	}
	return value
}

func printLoginSettings(c cli.Call, s api.LoginSettings, raw json.RawMessage) error {
	if c.JSON {
		return c.PrintJSON(raw)
	}
	yesNo := map[bool]string{true: "yes", false: "no"}
	orOff := func(duration string) string {
		if duration == "0s" {
			return "off"
		}
		return duration
	}
	w := tabwriter.NewWriter(c.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintf(w, "lifetime:\t%s\n", s.Lifetime)
	fmt.Fprintf(w, "idle timeout:\t%s\n", orOff(s.IdleTimeout))
	fmt.Fprintf(w, "second factor:\t%s\n", s.SecondFactor)
	fmt.Fprintf(w, "passwords:\t%s\n", yesNo[s.Passwords])
	fmt.Fprintf(w, "sign-up domains:\t%s\n", cmp.Or(strings.Join(s.SignUpDomains, ", "), "any"))
	fmt.Fprintf(w, "sign-up groups:\t%s\n", cmp.Or(strings.Join(s.SignUpGroups, ", "), "any"))
	fmt.Fprintf(w, "invited only:\t%s\n", yesNo[s.InvitedOnly])
	fmt.Fprintf(w, "group lifetime:\t%s\n", orOff(s.GroupLifetime))
	return w.Flush()
}
