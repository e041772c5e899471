package runtime

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/services/runtime/build"
	"github.com/erwik/erwik/services/runtime/child"
	"github.com/erwik/erwik/services/runtime/driver"
	"github.com/erwik/erwik/services/runtime/placement"
)

// spec is a service's settings. Its accessors rely on check.
type spec api.ServiceSpec

var (
	validName     = regexp.MustCompile(`^[a-z0-9]([a-z0-9-]*[a-z0-9])?$`)
	validVariable = regexp.MustCompile(`^[A-Za-z_]\w*$`)
	validImage    = regexp.MustCompile(`^\w[\w.:/@-]*$`)
)

func validService(name string) bool { return len(name) <= 63 && validName.MatchString(name) }

// CheckSpec returns an error that names the first invalid setting.
func CheckSpec(given api.ServiceSpec) error {
	s := spec(given)
	s.normalize()
	return s.check()
}

// normalize brings the settings of a request into the form in which they are stored.
func (s *spec) normalize() {
	s.Volume = s.Volume || len(s.Mounts) > 0
	s.Schedule = sundayAsZero(s.Schedule)
}

func (s *spec) check() error {
	between := func(text string, low, high time.Duration) bool {
		return duration(text) >= low && duration(text) <= high
	}
	_, badDriver := driver.Named(cmp.Or(s.Driver, driver.Wasm))
	for _, rule := range []struct {
		field string
		ok    bool
		want  string
	}{
		{"name", validService(s.Name), "up to 63 of a-z, 0-9 and inner dashes"},
		{"driver", badDriver == nil, "wasm, js, static, process or container"},
		{"protocol", api.ValidProtocol(s.Protocol) || s.Protocol == api.NoProtocol, "http, h2c or none"},
		{"layout", slices.Contains([]string{"", api.LayoutWorkDir, api.LayoutDataDir, api.LayoutAuto}, s.Layout), "workdir, data-dir or auto"},
		{"min", s.Min >= 0, "0 or more"},
		{"max", s.Max >= max(1, s.Min) && s.Max <= 1000, "1 to 1000, and at least min"},
		{"cost", s.Cost >= 1 && s.Cost <= 1e6, "1 to 1000000"},
		{"price", s.Price >= 0 && s.Price <= api.MaxCredits, fmt.Sprint("0 to ", int64(api.MaxCredits))},
		{"spend", s.spend() >= 0 && s.spend() <= api.MaxCredits, fmt.Sprint("0 to ", int64(api.MaxCredits))},
		{"scale-up", s.ScaleUp >= 2 && s.ScaleUp <= 100, "2 to 100 percent"},
		{"scale-down", s.ScaleDown >= 1 && s.ScaleDown < s.ScaleUp, "at least 1 percent, and less than scale-up"},
		{"concurrency", s.Concurrency >= 0 && s.Concurrency <= 1024, "1 to 1024, or 0 for no limit"},
		{"cpus", s.CPUs >= 0 && s.CPUs <= 1024, "1 to 1024, or 0 for all"},
		{"memory", s.memory() >= 1<<20 && s.memory() <= 1<<40, "a size such as 128MiB, from 1MiB to 1024GiB"},
		{"timeout", between(s.Timeout, 10*time.Millisecond, drainTime), "a time such as 30s, from 10ms to 15m"},
		{"grace", s.grace() >= 0 && s.grace() <= child.MaxGrace, "a time such as 10s, up to 5m"},
		{"cooldown", between(s.Cooldown, time.Second, 24*time.Hour), "a time such as 1m, from 1s to 24h"},
		{"poll", duration(s.Poll) == 0 || duration(s.Poll) >= 100*time.Millisecond, "a time such as 1m, from 100ms, or 0 for never"},
		{"check", s.Check == "" || isPath(s.Check), "a path such as /health"},
		{"schedule-path", s.SchedulePath == "" || isPath(s.SchedulePath) && !strings.HasPrefix(s.SchedulePath, "//") && s.Schedule != "",
			"a path such as /cron, and a --schedule"},
		{"build", !strings.ContainsRune(s.Build, 0), "a shell command"},
		{"sidecars", len(s.Sidecars) <= maxSidecars, fmt.Sprint("at most ", maxSidecars)},
		{"endpoints", fits(s.description(), maxDescription), fmt.Sprintf("at most %d KiB, with doc and source", maxDescription>>10)},
		{"env", fits(s, maxSpec), fmt.Sprintf("at most %d KiB, with all other settings", maxSpec>>10)},
	} {
		if !rule.ok {
			return api.BadRequest(rule.field, "want %s", rule.want)
		}
	}
	for name, value := range s.Env {
		if !validVariable.MatchString(name) || strings.ContainsRune(value, 0) {
			return api.BadRequest("env", "%.50q: want a name of letters, digits and _, and a value without NUL", name)
		}
		if name == "PORT" || name == "ERWIK_NODE" {
			return api.BadRequest("env", "erwik sets %s itself", name)
		}
	}
	return cmp.Or(s.checkDomains(), s.checkAllow(), s.checkAllowedHosts(), s.checkVolume(), s.checkSchedule(), s.checkMessaging())
}

// checkFor refuses settings that the driver would ignore or misread.
func (s *spec) checkFor(plan build.Plan) error {
	container := plan.Driver == driver.Container
	if !fits(plan.Start+plan.Release+plan.Build, 2*maxSpec) {
		return errors.New("the source's commands are too long")
	}
	if driver.Sandboxed(plan.Driver) && len(s.Command)+len(s.Sidecars) > 0 {
		return errors.New("a command or sidecar needs --driver process or container")
	}
	if driver.Sandboxed(plan.Driver) && s.speaksH2C() {
		return errors.New("--protocol h2c needs --driver process or container")
	}
	if plan.Driver != driver.JS && len(s.AllowHosts) > 0 {
		return errors.New("--allow-host is for fetch in the js driver; it would neither open nor close anything here")
	}
	if driver.Sandboxed(plan.Driver) && len(s.Mounts) > 0 {
		return errors.New("--mount needs --driver process or container")
	}
	if !container && slices.ContainsFunc(s.Mounts, path.IsAbs) {
		return errors.New("a process can --mount only paths within its own folder, such as data; point its settings at $DATA_DIR instead")
	}
	if driver.Sandboxed(plan.Driver) && s.Volume {
		return errors.New("--volume needs --driver process or container")
	}
	if plan.Driver == driver.Process && plan.Language == "" && plan.Start == "" && len(s.Command) == 0 {
		return errors.New("the source has nothing to compile; say how to start it with --command")
	}
	for _, sidecar := range s.Sidecars {
		if sidecar.Image == "" && len(sidecar.Command) == 0 || sidecar.Image != "" && !(container && validImage.MatchString(sidecar.Image)) {
			return errors.New("a sidecar needs a command or, with the container driver, the name of an image")
		}
	}
	for name, value := range s.Env {
		if container && strings.ContainsAny(value, "\r\n") {
			return fmt.Errorf("env %s: the container driver cannot pass line breaks", name)
		}
	}
	return s.checkWorker(plan)
}

func isPath(text string) bool {
	_, err := url.ParseRequestURI(text)
	return err == nil && text[0] == '/'
}

func fits[T any](value T, size int) bool {
	text, err := json.Marshal(value)
	return err == nil && len(text) <= size
}

// duration returns a negative value for an invalid text.
func duration(text string) time.Duration {
	if d, err := time.ParseDuration(text); err == nil {
		return d
	}
	return -1
}

// memory returns 0 for an invalid size.
func (s *spec) memory() int64 { return words.ParseSize(s.Memory) }

// spend returns 0 without a cap.
func (s *spec) spend() int64 {
	if s.Spend == nil {
		return 0
	}
	return *s.Spend
}

func (s *spec) timeout() time.Duration { return duration(s.Timeout) }

func (s *spec) grace() time.Duration { return duration(cmp.Or(s.Grace, api.DefaultGrace)) }

func (s *spec) description() api.Instance {
	protocol := s.Protocol
	if protocol == api.NoProtocol { // the node responds in its place
		protocol = ""
	}
	return api.Instance{
		Service: s.Name, Doc: s.Doc, Source: s.Source, Endpoints: s.Endpoints, External: s.External,
		Price: s.Price, Account: string(s.Account), Protocol: protocol,
	}
}

func (s *spec) placement() placement.Service {
	return placement.Service{
		Name: s.Name, Min: s.Min, Max: s.Max, PerNode: s.PerNode, Prefer: s.Prefer,
		ScaleUp: s.ScaleUp, ScaleDown: s.ScaleDown, Cooldown: duration(s.Cooldown),
	}
}

// page returns the name and the revision in a source wiki:PAGE#REVISION.
func (s *spec) page() (name, revision string, ok bool) {
	if name, ok = strings.CutPrefix(s.From, "wiki:"); !ok || s.Upload != "" {
		return "", "", false
	}
	if at := strings.LastIndexByte(name, '#'); at >= 0 && len(name)-at > 7 && strings.Trim(name[at+1:], "0123456789abcdef") == "" {
		return name[:at], name[at+1:], true
	}
	return name, "", true
}

func (s *spec) image() (name string, ok bool) {
	name, ok = strings.CutPrefix(s.From, "image:")
	return name, ok && s.Upload == ""
}

func (s *spec) repository() (build.Repository, bool) {
	repository, err := build.ParseRepository(s.From)
	return repository, err == nil && s.Upload == ""
}
