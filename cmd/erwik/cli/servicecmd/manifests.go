// This file translates a deployed container service into Kubernetes manifests. It names each
// setting that has no equivalent there, and a user's text stays text in YAML and in container arguments.

package servicecmd

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"text/template"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/services/runtime/driver"
)

//go:embed service.yaml.tmpl
var manifestTemplate string

const maxStabilization = time.Hour // that an autoscaler accepts

// The times of the mesh's health checks, in seconds.
const (
	checkEvery   = 2
	checkTimeout = 3
	startTime    = 180
)

const leastGrace = 30 // seconds; the default of Kubernetes

var validLabel = regexp.MustCompile(`^[A-Za-z0-9]([\w.-]{0,61}[A-Za-z0-9])?$`)

// workload is the input of the template.
type workload struct {
	api.ServiceSpec
	Containers    []api.Sidecar // the service, then its sidecars
	MemoryBytes   int64
	Stabilization int    // seconds
	EnvHash       string // so that new values restart the pods
	health
}

// health holds the settings of the probes, and of the end of a pod. Times are in seconds.
type health struct {
	CheckEvery, CheckTimeout  int
	StartChecks, FailedChecks int
	GraceSeconds              int
}

// healthFor does as the mesh, which replaces an instance that is unhealthy for longer than a call may take.
func healthFor(callTimeout, grace time.Duration) health {
	call := int(math.Ceil(callTimeout.Seconds()))
	return health{
		CheckEvery: checkEvery, CheckTimeout: checkTimeout,
		StartChecks: startTime / checkEvery, FailedChecks: (call+checkTimeout)/checkEvery + 2,
		GraceSeconds: max(leastGrace, call, int(math.Ceil(grace.Seconds()))),
	}
}

// kubernetesManifests returns the manifests of a deployment, and notes about what will work differently.
// image replaces the service's own, and is required if the mesh has built that.
func kubernetesManifests(d api.Deployment, image string) (manifests []byte, notes []string, err error) {
	if d.Spec == nil || len(d.Versions) == 0 {
		return nil, nil, errors.New("only an admin can read the settings of a service")
	}
	if driver := d.Versions[0].Driver; driver != "container" {
		return nil, nil, fmt.Errorf("it runs with the %s driver, and only containers can be exported", driver)
	}
	if own, named := strings.CutPrefix(d.Spec.From, "image:"); named && d.Spec.Upload == "" {
		image = cmp.Or(image, own)
	}
	if image == "" {
		return nil, nil, errors.New("its image exists only on the mesh: build and push it, and name it with --image")
	}
	w, notes, err := translate(*d.Spec, image)
	if err != nil {
		return nil, nil, err
	}
	var out bytes.Buffer
	err = template.Must(template.New("").Funcs(template.FuncMap{
		"quote":   strconv.QuoteToASCII,                   // YAML has all of Go's escapes
		"literal": strings.NewReplacer("$", "$$").Replace, // the kubelet expands $(NAME)
		"base64":  func(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) },
	}).Parse(manifestTemplate)).Execute(&out, w)
	return out.Bytes(), append(notes, differences(d.Spec)...), err
}

func translate(spec api.ServiceSpec, image string) (w workload, notes []string, err error) {
	cooldown, err := time.ParseDuration(spec.Cooldown)
	if err != nil {
		return w, nil, fmt.Errorf("cooldown: %w", err)
	}
	timeout, err := time.ParseDuration(spec.Timeout)
	if err != nil {
		return w, nil, fmt.Errorf("timeout: %w", err)
	}
	grace, err := time.ParseDuration(cmp.Or(spec.Grace, api.DefaultGrace))
	if err != nil {
		return w, nil, fmt.Errorf("grace: %w", err)
	}
	if cooldown > maxStabilization {
		notes = append(notes, "cooldown is one hour, the most that an autoscaler allows")
	}
	var volume string
	if spec.Volume {
		volume = "/data"
	}
	spec.Env = driver.OwnVariables(spec.Env, "8080", volume) // as the template and the notes have them
	w = workload{
		ServiceSpec: spec, MemoryBytes: words.ParseSize(spec.Memory), Stabilization: int(min(cooldown, maxStabilization).Seconds()),
		Containers: []api.Sidecar{{Image: image, Command: spec.Command}},
		EnvHash:    fmt.Sprintf("%.4x", sha256.Sum256(fmt.Appendf(nil, "%q", spec.Env))),
		health:     healthFor(timeout, grace),
	}
	notes = append(notes, fmt.Sprintf("a pod that is replaced gets SIGTERM at once, and %d s to finish its calls; "+
		"the mesh waits up to 15 minutes for them before it stops an instance", w.GraceSeconds))
	w.Min, w.Prefer = max(1, spec.Min), map[string]string{}
	if strings.IndexAny(w.Name, "0123456789") == 0 {
		w.Name = strings.TrimRight(fmt.Sprintf("s%.62s", w.Name), "-")
		notes = append(notes, "it is named "+w.Name+", because a Service must begin with a letter")
	}
	for _, sidecar := range spec.Sidecars {
		w.Containers = append(w.Containers, api.Sidecar{Image: cmp.Or(sidecar.Image, image), Command: sidecar.Command})
	}
	for _, key := range slices.Sorted(maps.Keys(spec.Prefer)) {
		if value := spec.Prefer[key]; validLabel.MatchString(key) && validLabel.MatchString(value) {
			w.Prefer[key] = value
		} else {
			notes = append(notes, fmt.Sprintf("prefer %q is left out: it is no plain Kubernetes label", key+"="+value))
		}
	}
	return w, notes, nil
}

func differences(spec *api.ServiceSpec) (notes []string) {
	for _, row := range []struct {
		applies bool
		note    string
	}{
		{true, "calls bypass the gateway, with its access checks, prices, timeout and concurrency; ERWIK_NODE is not set"},
		{true, "the image needs a numeric USER other than 0, or add runAsUser"},
		{spec.Check == "", "without --check, the probes only connect, so a program that hangs is not replaced"},
		{len(spec.Env) > 0, "the output has the values of the environment: keep it secret"},
		{!spec.PerNode, "it scales by CPU use instead of open calls, which needs a metrics server"},
		{!spec.PerNode && spec.Min == 0, "min is 1, because an autoscaler does not scale to zero"},
		{spec.Volume, "the volume stays on the mesh: mount a claim at /data, set DATA_DIR, and run one pod"},
		{len(spec.Mounts) > 0, "each --mount needs a volumeMount with a subPath of that claim: " + strings.Join(spec.Mounts, ", ")},
		{len(spec.Hosts) > 0, "the names of --host need an Ingress"},
		{len(spec.Hosts) > 0 && !spec.External, "the wiki's login stays on the mesh: put an authenticating proxy in front, or callers can send any user's name"},
		{spec.Schedule != "", "the calls of --schedule need a CronJob"},
		{spec.Stateful, "calls stick to a pod by the client's address instead of " + api.TransactionHeader},
		{spec.On != "" || len(spec.Subjects)+len(spec.Buckets) > 0, "subjects and buckets stay on the mesh: use a token to reach them"},
	} {
		if row.applies {
			notes = append(notes, row.note)
		}
	}
	return notes
}
