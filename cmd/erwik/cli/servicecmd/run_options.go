package servicecmd

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/BurntSushi/toml"
	"github.com/spf13/pflag"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/operate/https"
	"github.com/erwik/erwik/services/runtime"
)

// runOptions are the settings of erwik run, from its flags and its file.
type runOptions struct {
	api.ServiceSpec
	env, prefer   []string
	command, file string

	// resolve sets these.
	path        string // absolute, of a source on this machine
	derivedName bool
}

func (o *runOptions) flags(f *pflag.FlagSet) {
	o.settingFlags(f)
	f.StringVar(&o.Name, "name", "", "name of the service (default: from the source)")
	f.StringVar(&o.file, "file", "", "TOML file with settings: the names of the flags, and source, endpoints and sidecars")
}

// settingFlags resets the service's settings in o to their defaults, and adds the flags to f that "erwik run" and
// "erwik redeploy" share.
func (o *runOptions) settingFlags(f *pflag.FlagSet) {
	o.ServiceSpec = api.DefaultServiceSpec()
	f.StringVar(&o.Driver, "driver", "", "wasm, js, static, process or container (default: from the source)")
	f.IntVar(&o.Min, "min", o.Min, "fewest instances; with 0, a call starts the first one")
	f.IntVar(&o.Max, "max", o.Max, "most instances")
	f.BoolVar(&o.PerNode, "per-node", false, "run one instance on every host")
	f.BoolVar(&o.External, "external", false, "let callers from outside use it")
	f.StringArrayVar(&o.Hosts, "host", nil, "domain name that leads to it at every node; without --external, it is behind the wiki's login; repeatable")
	f.StringSliceVar(&o.Allow, "allow", nil, "who may use it behind the login: a user, @group, users or admins, with commas between (default: users)")
	f.BoolVar(&o.OpenPort, "open-port", false, "let a process listen on all addresses; a firewall must then keep callers from going round the gateway")
	f.BoolVar(&o.Volume, "volume", false, "give a process or container the lasting directory $DATA_DIR, on one host")
	f.StringArrayVar(&o.Mounts, "mount", nil, "folder or file of the app to keep on its volume, such as data; implies --volume; repeatable")
	f.StringVar(&o.Layout, "layout", "", "where a process's mounts are real, and no links: workdir, data-dir or auto (default: as before, or from its code)")
	f.StringArrayVar(&o.env, "env", nil, "KEY=VALUE for its environment, in which $DATA_DIR and $PORT are expanded; repeatable")
	f.StringVar(&o.Poll, "poll", o.Poll, "how often to look for a new commit; 0 = never")
	f.StringVar(&o.Memory, "memory", o.Memory, "memory limit of an instance")
	f.StringVar(&o.Timeout, "timeout", o.Timeout, "time limit from the last progress of a request until its response begins")
	f.StringVar(&o.Grace, "grace", "", "time between SIGTERM and SIGKILL for a process or container (default "+api.DefaultGrace+")")
	f.IntVar(&o.Concurrency, "concurrency", 0, "calls that an instance serves at once, and its full load (default: no limit, full at 8, not counting WebSockets and idle streams)")
	f.IntVar(&o.CPUs, "cpus", 0, "cores that an instance may use (default: all)")
	f.IntVar(&o.Cost, "cost", o.Cost, "how much of a host's capacity an instance takes")
	f.Int64Var(&o.Price, "price", 0, "credits that a call costs")
	f.StringVar(&o.Owner, "owner", "", "account that gets the price and pays the hosts (default: yours)")
	f.Var(spendCap{&o.Spend}, "spend", "most credits that its calls of other services may cost its owner in a day, or none")
	f.StringArrayVar(&o.prefer, "prefer", nil, "KEY=VALUE: prefer hosts with this label, or node=NAME; repeatable")
	f.IntVar(&o.ScaleUp, "scale-up", o.ScaleUp, "load in percent above which instances are added")
	f.IntVar(&o.ScaleDown, "scale-down", o.ScaleDown, "load in percent below which one is removed")
	f.StringVar(&o.Cooldown, "cooldown", o.Cooldown, "how long the load must be low for that")
	cli.TakeDays(f, "poll", "timeout", "grace", "cooldown")
	f.BoolVar(&o.Stateful, "stateful", false, "keep calls with one Erwik-Transaction header on one instance")
	f.StringVar(&o.Schedule, "schedule", "", "call it at these times, written as in a crontab, in UTC")
	f.StringVar(&o.SchedulePath, "schedule-path", "", "path to which those calls are posted (default /)")
	f.StringVar(&o.On, "on", "", "call it for each message of this subject")
	f.StringVar(&o.To, "to", "", "publish its responses to those calls to this subject")
	f.StringArrayVar(&o.Subjects, "subject", nil, "subject that it may publish and subscribe to; repeatable")
	f.StringArrayVar(&o.Buckets, "bucket", nil, "bucket that it may use; repeatable")
	f.StringArrayVar(&o.AllowHosts, "allow-host", nil, "HOST or HOST:PORT that fetch in a script may reach; repeatable")
	f.StringVar(&o.Check, "check", "", "path that a healthy instance answers with 2xx (default: it only has to speak HTTP)")
	f.StringVar(&o.Protocol, "protocol", "", protocolUsage+"; none for a program that only has to stay alive")
	f.StringVar(&o.Doc, "doc", "", "wiki page or URL that describes it")
	f.StringVar(&o.Build, "build", "", "shell command that runs once in the source, and whose result is deployed (default: from the source)")
	f.StringVar(&o.command, "command", "", "shell command that starts a process or container")
}

// resolve returns the checked settings of the service that is deployed from source. Flags that were typed in f override
// the TOML file of --file. Without a name, the service is named after source.
func (o *runOptions) resolve(f *pflag.FlagSet, source string) (api.ServiceSpec, error) {
	o.Env, o.Prefer, o.From = map[string]string{}, map[string]string{}, source
	if o.file != "" {
		if err := o.readFile(f); err != nil {
			return api.ServiceSpec{}, fmt.Errorf("%s: %w", o.file, err)
		}
	}
	if err := cmp.Or(addPairs(o.Env, "--env", o.env), addPairs(o.Prefer, "--prefer", o.prefer)); err != nil {
		return api.ServiceSpec{}, err
	}
	if o.command != "" {
		o.Command = shellCommand(o.command)
	}
	o.Hosts = api.Map(o.Hosts, https.ASCII)
	o.AllowHosts = api.Map(o.AllowHosts, strings.ToLower)
	if !f.Changed("max") {
		o.Max = max(o.Max, o.Min)
	}
	if full, err := filepath.Abs(source); err == nil && isPath(source) {
		o.From, o.path = filepath.Base(full), full
	}
	o.derivedName = o.Name == ""
	o.Name = cmp.Or(o.Name, serviceName(o.From))
	return o.ServiceSpec, runtime.CheckSpec(o.ServiceSpec)
}

// spendCap is the value of the flag --spend: a number of credits, or nil for "none", which means that there is no cap.
type spendCap struct{ credits **int64 }

func (spendCap) Type() string { return "credits" }

func (c spendCap) String() string {
	if *c.credits == nil {
		return "none"
	}
	return strconv.FormatInt(**c.credits, 10)
}

func (c spendCap) Set(text string) error {
	if text == "none" {
		*c.credits = nil
		return nil
	}
	credits, err := strconv.ParseInt(text, 10, 64)
	*c.credits = &credits
	return err
}

func shellCommand(text string) []string { return []string{"/bin/sh", "-c", text} }

// addPairs parses each of pairs as KEY=VALUE, and stores it in the given map. origin names the flag or configuration
// key in the error for a malformed pair.
func addPairs(to map[string]string, origin string, pairs []string) error {
	for _, pair := range pairs {
		key, value, found := strings.Cut(pair, "=")
		if !found || key == "" {
			return fmt.Errorf("%s %q: want KEY=VALUE", origin, pair)
		}
		to[key] = value
	}
	return nil
}

// serviceName returns the default name of the service that is deployed from source: the last part of its path, in lower
// case, without an ending, tag or revision. "https://git.example/Shop_API.git" gives "shop-api", and with
// "#main:cmd/web" appended it gives "web".
func serviceName(source string) string {
	name, fragment, _ := strings.Cut(source, "#")
	if _, dir, _ := strings.Cut(fragment, ":"); path.Clean(dir) != "." {
		name = dir
	} else if image, ok := strings.CutPrefix(name, "image:"); ok {
		name, _, _ = strings.Cut(strings.ReplaceAll(path.Base(image), "@", ":"), ":")
	}
	name = strings.ToLower(name[strings.LastIndexByte(name, ':')+1:])
	for _, suffix := range []string{"/", ".git", ".js", ".wasm", ".go", ".c"} {
		name = strings.TrimSuffix(name, suffix)
	}
	return strings.Join(strings.FieldsFunc(path.Base(name), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }), "-")
}

func (o *runOptions) readFile(f *pflag.FlagSet) error {
	text, err := cli.ReadTextFile(o.file)
	if err != nil {
		return err
	}
	var file map[string]any
	if _, err := toml.Decode(text, &file); err != nil {
		return err
	}
	for _, key := range slices.Sorted(maps.Keys(file)) {
		if err := o.setKey(f, strings.ReplaceAll(key, "_", "-"), file[key]); err != nil {
			return err
		}
	}
	return nil
}

// setKey applies one key of the TOML file of "erwik run", with its decoded value. Most keys are the names of flags in
// f, and are skipped if that flag was typed. Flags that steer the command itself, such as --yes, are refused in the
// file.
func (o *runOptions) setKey(f *pflag.FlagSet, key string, value any) error {
	switch key {
	case "env":
		return addTable(o.Env, key, value)
	case "prefer":
		return addTable(o.Prefer, key, value)
	case "source":
		return decodeValue(key, value, &o.Source)
	case "endpoints":
		return decodeValue(key, value, &o.Endpoints)
	case "command":
		return decodeValue(key, value, (*commandLine)(&o.Command))
	case "sidecars":
		var sidecars []struct {
			Image   string
			Command commandLine
		}
		err := decodeValue(key, value, &sidecars)
		for _, s := range sidecars {
			o.Sidecars = append(o.Sidecars, api.Sidecar{Image: s.Image, Command: s.Command})
		}
		return err
	}
	flag := f.Lookup(key)
	if flag == nil || slices.Contains([]string{"file", "node", "data", "json", "help", "yes"}, key) {
		return fmt.Errorf("unknown key %q; use the names of the flags, source, endpoints or sidecars", key)
	}
	if flag.Changed {
		return nil
	}
	flag.Changed = true
	return cli.SetFromFile(flag, key, value)
}

// addTable copies a setting such as "env" from a TOML file into the given map. The value must be a table or a list of
// KEY=VALUE strings; key names it in errors. Unquoted floats are rejected, because the version 1.10 would become 1.1.
func addTable(to map[string]string, key string, value any) error {
	table, ok := value.(map[string]any)
	if !ok {
		var pairs []string
		if decodeValue(key, value, &pairs) != nil {
			return fmt.Errorf("%s: want a table, or a list of KEY=VALUE", key)
		}
		return addPairs(to, key, pairs)
	}
	for name, value := range table {
		switch value.(type) {
		case string, bool, int64: // 1.10 would become 1.1
			to[name] = fmt.Sprint(value)
		default:
			return fmt.Errorf("%s.%s: want text in quotes", key, name)
		}
	}
	return nil
}

// decodeValue converts a value from a TOML file to an API type, and stores it through the given pointer; key names the
// setting in errors. It goes through JSON, so that the file uses the API's field names. Unknown fields are rejected.
func decodeValue(key string, value, into any) error {
	text, err := json.Marshal(value)
	if err == nil {
		in := json.NewDecoder(bytes.NewReader(text))
		in.DisallowUnknownFields()
		err = in.Decode(into)
	}
	if err != nil {
		return fmt.Errorf("%s: %s", key, strings.TrimPrefix(err.Error(), "json: "))
	}
	return nil
}

// commandLine is a program with its arguments. A service's TOML file may give it as a list, or as one string, which is
// then run by /bin/sh.
type commandLine []string

func (c *commandLine) UnmarshalJSON(text []byte) error {
	var line string
	if json.Unmarshal(text, &line) == nil {
		*c = shellCommand(line)
		return nil
	}
	return json.Unmarshal(text, (*[]string)(c))
}
