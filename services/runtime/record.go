package runtime

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/state/blob"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/services/runtime/build"
	"github.com/erwik/erwik/services/runtime/driver"
	"github.com/erwik/erwik/storage"
)

// deployment is the record of a service, whose name is its key.
type deployment struct {
	Current  *version `json:"current"`
	Previous *version `json:"previous,omitempty"`
	// Seen is the commit that was deployed last. Polling ignores it, so that a rollback lasts until the next commit.
	Seen    string `json:"seen,omitempty"`
	Failure string `json:"failure,omitempty"` // of the last poll
	// Home holds the service's volume. It outlasts a stop, and versions without a volume.
	Home *home `json:"home,omitempty"`
	// Binding counts the rebinds, moves and deletions of the volume. Only [Runtime.replace] sets it.
	Binding int `json:"binding,omitempty"`
	// NoDefaults says that a stopped service has written its volume as a process without [version.Defaults].
	NoDefaults bool `json:"no_defaults,omitempty"`
	// Layout is that of a stopped service, for its next version.
	Layout driver.Layout `json:"layout,omitempty"`
	// DataDir is the result of ownDataDir for a stopped service.
	DataDir *string `json:"data_dir,omitempty"`
	// Login is that of a stopped app, for as long as it has a volume.
	Login *login `json:"login,omitempty"`
}

// ownDataDir returns the value that --env has last given DATA_DIR beside a volume, or nil.
func (d deployment) ownDataDir() *string {
	if d.Current == nil {
		return d.DataDir
	}
	if s := &d.Current.Spec; s.Volume && s.setsDataDir() {
		return new(s.Env[driver.DataVariable])
	}
	return nil
}

// stopped returns what remains of a deployed service after a stop.
func (d deployment) stopped() deployment {
	noDefaults := d.Current.Plan.Driver == driver.Process && !d.Current.Defaults
	left := deployment{Home: d.Home, Layout: d.layout(), DataDir: d.ownDataDir(), NoDefaults: noDefaults}
	if d.Home != nil {
		left.Login = d.login()
	}
	return left
}

// version is an artifact with its settings. It never changes once it is recorded.
type version struct {
	ID       string         `json:"id"` // the number, and letters that tell concurrent deployments apart
	Number   int            `json:"number"`
	Time     time.Time      `json:"time"`
	Origin   storage.NodeID `json:"origin"` // the node that has read the source
	Spec     spec           `json:"spec"`
	Path     string         `json:"path,omitempty"`     // of an upload, on the machine that it came from
	Projects []string       `json:"projects,omitempty"` // the IDs of an upload from a git checkout
	Revision string         `json:"revision,omitempty"`
	Source   blob.ID        `json:"source,omitempty"`
	Home     *home          `json:"home,omitempty"` // the only host of a version with a volume
	Plan     build.Plan     `json:"plan"`
	product

	// The versions of earlier releases have none of the following, and so run as they did.

	// Defaults gives a process NODE_ENV, HOST and python.
	Defaults bool `json:"defaults,omitempty"`
	Expand   bool `json:"expand,omitempty"` // $PORT and $DATA_DIR in the values of its variables
	Probes   bool `json:"probes,omitempty"` // its trial has shown that health checks need no requests
	// ReleaseID is set if the plan's release step runs. Unlike ID, it stays when the volume moves.
	ReleaseID string `json:"release_id,omitempty"`
	Untried   bool   `json:"untried,omitempty"` // it has failed its trial, which has no release step
	// OnVolume puts the working directory of a process with mounts on its volume.
	OnVolume bool `json:"on_volume,omitempty"`
	// Layout also remembers the mounts of earlier versions. Without it, each start guesses.
	Layout driver.Layout `json:"layout,omitzero"`
	// Exposed lets the calls of a container go to a port that its image exposes. A trial on $PORT clears it for good.
	Exposed bool `json:"exposed,omitempty"`
	// FreeHost is the ID of a host on which the ports of the previous version's sidecars were free.
	FreeHost string `json:"free_host,omitempty"`
}

// product is what a build adds to a version.
type product struct {
	Artifact blob.ID `json:"artifact,omitempty"`
	build.Result
}

func (d deployment) versions() []*version {
	return slices.DeleteFunc([]*version{d.Current, d.Previous}, func(v *version) bool { return v == nil })
}

// id is that of the current version, or empty if the service is not deployed.
func (d deployment) id() string {
	if d.Current == nil {
		return ""
	}
	return d.Current.ID
}

func (v *version) blobs() []blob.ID {
	return slices.DeleteFunc([]blob.ID{v.Source, v.Artifact}, func(id blob.ID) bool { return id == "" })
}

// needsMeshVersion reports whether the minimum release would misread the version.
func (v *version) needsMeshVersion() bool { return v.isWorker() || v.Spec.isApp() }

// check guards against the versions of other releases.
func (v *version) check() error {
	if v.Spec.Volume && v.Home == nil {
		return errors.New("the version has a volume, but no host")
	}
	return cmp.Or(v.Spec.check(), v.Spec.checkFor(v.Plan))
}

func usable(r record.Record[deployment]) bool {
	v := r.Value.Current
	return r.Err == nil && v != nil && v.Spec.Name == r.Key && v.check() == nil
}

func (r *Runtime) deployments() (map[string]deployment, error) {
	records, err := r.table.All()
	all := make(map[string]deployment, len(records))
	for _, record := range records {
		if usable(record) {
			all[record.Key] = record.Value
		}
	}
	return all, err
}

func (r *Runtime) deployment(service string) (deployment, error) {
	record, err := r.table.Get(service)
	if err == nil && !usable(record) {
		err = errNotDeployed(service)
	}
	return record.Value, err
}

// recordOf returns the deployment of a service, which has no versions unless the service is deployed.
func (r *Runtime) recordOf(service string) (deployment, error) {
	record, err := r.table.Get(service)
	if err == nil && !usable(record) {
		d := record.Value
		return deployment{Home: d.Home, Binding: d.Binding, NoDefaults: d.NoDefaults, Layout: d.Layout, DataDir: d.DataDir, Login: d.Login}, nil
	}
	return record.Value, err
}

func errNotDeployed(service string) error {
	return api.Refuse(http.StatusNotFound, "no_deployment", "see: erwik ps", "no service %.70q is deployed", service)
}

var errOvertaken = errors.New("the service was deployed again or stopped in the meantime")

// replace writes next if the service still has the version of old. One without versions is a stopped service.
// The audit log shows a note that has a message.
func (r *Runtime) replace(service string, old, next deployment, note record.Note) error {
	r.recording.Lock()
	defer r.recording.Unlock()
	now, err := r.table.Get(service)
	next.Binding = now.Value.Binding
	if old.Home != nil && !sameHome(old.Home, next.Home) {
		next.Binding++
	}
	switch {
	case err != nil:
	case usable(now) && now.Value.id() != old.id(), !usable(now) && old.Current != nil, !sameHome(now.Value.Home, old.Home):
		err = errOvertaken
	case usable(now) && !slices.Equal(now.Value.Current.Spec.Allowed, old.Current.Spec.Allowed): // see [Runtime.setAllowed]
		err = errOvertaken
	case next.Current == nil && next.Home == nil && next.Binding == 0:
		err = r.table.DeleteNoted(r.ctx, service, note)
	default:
		err = r.table.Replace(r.ctx, now, next, note)
	}
	if err == nil {
		_, err = r.reserve()
	}
	if err != nil {
		return err
	}
	return r.cfg.Blobs.Sweep()
}
