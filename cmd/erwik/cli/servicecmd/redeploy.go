package servicecmd

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/operate/https"
	"github.com/erwik/erwik/services/runtime"
)

func (a app) redeployCommand() *cobra.Command {
	c := &cobra.Command{
		Use: "redeploy NAME", Short: "Change some settings of a service, or restart it", Args: cobra.ExactArgs(1),
		Long: `Deploy the current source of a service again. Only the settings that you give change;
without any, the service is restarted. --env and --prefer add to the present ones. Other
repeatable flags replace their list, and an empty value clears it.`,
	}
	var given runOptions
	given.settingFlags(c.Flags())
	cli.ExplainYes(c, deployRisks)
	unset := c.Flags().StringArray("unset-env", nil, "KEY to remove from its environment; repeatable")
	return a.ForAdmin(c, func(call cli.Call) error {
		list, _, err := apiclient.Get[api.List[api.Deployment]](call.Ctx, call.Client, "deployments", nil)
		if err != nil {
			return err
		}
		at := slices.IndexFunc(list.Items, func(d api.Deployment) bool { return d.Service == call.Args[0] && d.Spec != nil })
		if at < 0 {
			return fmt.Errorf("no service %q is deployed whose settings you may read\n  see: erwik ps", call.Args[0])
		}
		current := list.Items[at]
		spec, err := changeSettings(*current.Spec, c.Flags(), *unset)
		if err != nil {
			return cli.Usage(err)
		}
		body, err := json.Marshal(spec)
		if err != nil {
			return err
		}
		query := url.Values{"base": {current.Versions[0].Version}}
		return deploy(call, deploymentPath(spec.Name)+"/redeploy", query, body)
	})
}

// changeSettings returns spec, the settings of a deployed service, with the changes that "erwik redeploy" was given.
//
// Only flags that were set on the command line count, because the default of any other flag would undo an earlier
// setting. So they are replayed onto a second set of flags that starts from spec. --env and --prefer add to their
// tables, other lists are replaced, and the variables in unsetEnv are removed. The result is checked like a new
// service.
func changeSettings(spec api.ServiceSpec, given *pflag.FlagSet, unsetEnv []string) (_ api.ServiceSpec, err error) {
	var o runOptions
	settings := pflag.NewFlagSet("", pflag.ContinueOnError)
	o.settingFlags(settings)
	o.ServiceSpec = spec
	given.Visit(func(f *pflag.Flag) {
		to := settings.Lookup(f.Name)
		list, isList := f.Value.(pflag.SliceValue)
		switch {
		case to == nil:
		case isList:
			values := slices.DeleteFunc(list.GetSlice(), func(value string) bool { return value == "" })
			err = cmp.Or(err, to.Value.(pflag.SliceValue).Replace(values))
		default:
			err = cmp.Or(err, to.Value.Set(f.Value.String()))
		}
	})
	o.Env, o.Prefer = map[string]string{}, map[string]string{}
	maps.Copy(o.Env, spec.Env)
	if len(o.prefer) > 0 || !given.Changed("prefer") {
		maps.Copy(o.Prefer, spec.Prefer)
	}
	for _, key := range unsetEnv {
		if _, found := o.Env[key]; !found {
			return spec, fmt.Errorf("--unset-env %s: the service has no such variable", key)
		}
		delete(o.Env, key)
	}
	if given.Changed("command") {
		if o.Command = nil; o.command != "" {
			o.Command = shellCommand(o.command)
		}
	}
	if o.Schedule == "" && !given.Changed("schedule-path") {
		o.SchedulePath = ""
	}
	if !given.Changed("max") {
		o.Max = max(o.Max, o.Min)
	}
	o.Hosts = api.Map(o.Hosts, https.ASCII)
	o.AllowHosts = api.Map(o.AllowHosts, strings.ToLower)
	err = cmp.Or(err, addPairs(o.Env, "--env", o.env), addPairs(o.Prefer, "--prefer", o.prefer))
	return o.ServiceSpec, cmp.Or(err, runtime.CheckSpec(o.ServiceSpec))
}
