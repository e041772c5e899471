// Package cli has what all commands of erwik share: the environment of one command line, the client for the node,
// output as text or JSON, and exit statuses.
//
// The commands are in the packages below this one, by subject. Each of those exports a function Commands, which
// cmd/erwik calls. A command that reads or edits the wiki is wrapped in [Env.AsClient]. A command that only admins may
// run is made by [Env.ForAdmin]:
//
//	list := &cobra.Command{Use: "ls", Short: "List the groups", Args: cobra.NoArgs}
//	env.ForAdmin(list, func(call cli.Call) error {
//		return cli.PrintList(call, "groups", "GROUP", func(g api.Group) []string { return []string{g.Name} })
//	})
//
// Both add the flags --node, --data and --json, and choose a credential before the command runs. A command reports a
// failure by returning an error, which [Env.Execute] prints.
package cli
