package api

import (
	"html/template"
	"time"
)

// ServiceSpec says what to run, and how. Times are written like "30s", sizes like "128MiB".
type ServiceSpec struct {
	Name string `json:"name" jsonschema:"required"`
	// From is a git URL with an optional #ref:dir, wiki:Page with an optional #revision, or image:NAME.
	// With Upload, it only describes the origin.
	From     string            `json:"from"`
	Upload   string            `json:"upload,omitempty"` // the ID of a blob with a gzipped tar archive
	Poll     string            `json:"poll"`
	Driver   string            `json:"driver,omitempty"`
	Build    string            `json:"build,omitempty"` // a shell command, whose result is the artifact
	Command  []string          `json:"command,omitempty"`
	Sidecars []Sidecar         `json:"sidecars,omitempty"`
	Env      map[string]string `json:"env,omitempty"`
	Volume   bool              `json:"volume,omitempty"`   // it has a lasting directory, and runs only on the host of that
	Mounts   []string          `json:"mounts,omitempty"`   // paths of the app that lie on the volume; they imply Volume
	Layout   string            `json:"layout,omitempty"`   // of a process's mounts: workdir, data-dir or auto; empty keeps it
	Check    string            `json:"check,omitempty"`    // a path that a healthy instance answers with 2xx
	Protocol string            `json:"protocol,omitempty"` // as in [Instance], or [NoProtocol]

	Memory      string `json:"memory"`
	Timeout     string `json:"timeout"`
	Grace       string `json:"grace,omitempty"` // between SIGTERM and SIGKILL; empty means DefaultGrace
	Concurrency int    `json:"concurrency,omitempty"`
	CPUs        int    `json:"cpus,omitempty"`

	Min       int               `json:"min"`
	Max       int               `json:"max"`
	PerNode   bool              `json:"per_node,omitempty"`
	Cost      int               `json:"cost"`
	Prefer    map[string]string `json:"prefer,omitempty"`
	ScaleUp   int               `json:"scale_up"`
	ScaleDown int               `json:"scale_down"`
	Cooldown  string            `json:"cooldown"`

	Schedule     string   `json:"schedule,omitempty"`      // when it is called, as in a crontab, in UTC
	SchedulePath string   `json:"schedule_path,omitempty"` // of those calls; empty means /
	On           string   `json:"on,omitempty"`            // the subject for whose messages it is called
	To           string   `json:"to,omitempty"`            // the subject of its responses to them
	Subjects     []string `json:"subjects,omitempty"`      // that its code may use
	Buckets      []string `json:"buckets,omitempty"`
	// AllowHosts are what fetch in a script may reach besides services, each as host or host:port.
	AllowHosts []string `json:"allow_hosts,omitempty"`

	// Price is in credits per call. Owner names who gets them and pays the hosts; the node derives Account from it.
	Price   int64  `json:"price,omitempty"`
	Owner   string `json:"owner,omitempty"`
	Account Party  `json:"account,omitempty"`
	// Spend is the most that its own calls may cost its owner in a day. Without it, there is no cap.
	Spend *int64 `json:"spend,omitempty"`

	External  bool       `json:"external,omitempty"`
	Hosts     []string   `json:"hosts,omitempty"` // domain names that lead to it, in ASCII and lower case
	Stateful  bool       `json:"stateful,omitempty"`
	Doc       string     `json:"doc,omitempty"`
	Source    string     `json:"source,omitempty"`
	Endpoints []Endpoint `json:"endpoints,omitempty"`

	// With Hosts and without External, the service is an [App]. Allow names its users as an access rule does, and is all
	// users if it is empty. The node derives Allowed from it.
	Allow   []string `json:"allow,omitempty"`
	Allowed []string `json:"allowed,omitempty"`

	// OpenPort lets a process listen on all addresses, where the gateway checks no caller.
	OpenPort bool `json:"open_port,omitempty"`
}

// App is a deployed service behind the wiki's login.
type App struct {
	Service string
	Hosts   []string // at least one
	Allowed []string // the IDs of users and groups, or "users"
}

// A process reaches a mount by two names, of which one is a link. The layout says which one is the real file or folder.
const (
	LayoutWorkDir = "workdir"  // PATH in its working directory
	LayoutDataDir = "data-dir" // $DATA_DIR/PATH
	LayoutAuto    = "auto"     // in a request: choose again, by the program's code and settings
)

// NoProtocol is the protocol of a deployed program that takes no calls.
const NoProtocol = "none"

// DefaultGrace is the grace period of a service that names none.
const DefaultGrace = "10s"

// DefaultServiceSpec returns the values of the fields that a request omits.
func DefaultServiceSpec() ServiceSpec {
	return ServiceSpec{
		Poll: "1m", Memory: "128MiB", Timeout: "30s", Min: 1, Max: 4, Cost: 1, ScaleUp: 80, ScaleDown: 50, Cooldown: "1m",
	}
}

// Sidecar is a process or container that starts and ends with an instance.
type Sidecar struct {
	Image   string   `json:"image,omitempty"`
	Command []string `json:"command,omitempty"`
}

// DeployEvent is a line of the response to a deployment or rollback. The last one has Version or Error.
// After the move of a volume, it has Node or Error.
type DeployEvent struct {
	Progress string   `json:"progress,omitempty"`
	Service  string   `json:"service,omitempty"`
	Version  string   `json:"version,omitempty"`
	Hosts    []string `json:"hosts,omitempty"`
	Worker   bool     `json:"worker,omitempty"` // the version takes no calls
	URL      string   `json:"url,omitempty"`    // of an [App]
	Node     string   `json:"node,omitempty"`
	Error    string   `json:"error,omitempty"`
	Code     string   `json:"code,omitempty"` // of some errors, as in a [Problem]
	Next     string   `json:"next,omitempty"`
}

// ExecRequest asks for a command beside an instance of a deployed service.
type ExecRequest struct {
	Command []string `json:"command" jsonschema:"required"` // a program and its arguments
}

// ExecEvent is a line of the response to an [ExecRequest]. The last one has Status or Error.
type ExecEvent struct {
	Node    string `json:"node,omitempty"` // the host; it comes first, with Version
	Version string `json:"version,omitempty"`
	Stdout  []byte `json:"stdout,omitempty"`
	Stderr  []byte `json:"stderr,omitempty"`
	Status  *int   `json:"status,omitempty"`
	Error   string `json:"error,omitempty"`
}

// Deployment is an item of GET deployments.
type Deployment struct {
	Service   string             `json:"service"`
	Versions  []DeployedVersion  `json:"versions"` // the current one, then the previous one
	Instances []DeployedInstance `json:"instances"`
	Shortage  string             `json:"shortage,omitempty"` // why fewer instances run than the minimum
	Failure   string             `json:"failure,omitempty"`  // why the source's newest commit is not deployed
	Stopped   bool               `json:"stopped,omitempty"`  // it has no versions, and its instances are draining
	Spec      *ServiceSpec       `json:"spec,omitempty"`     // for admins only
	Layout    map[string]string  `json:"layout,omitempty"`   // as in [Volume]; for admins only

	CrashLoop  string `json:"crash_loop,omitempty"` // how often the current version has crashed, and why
	Unreadable string `json:"unreadable,omitempty"` // why the last poll of its git source has failed
}

// DeployedVersion is a version of a [Deployment].
type DeployedVersion struct {
	Version  string    `json:"version"`
	Driver   string    `json:"driver"`
	From     string    `json:"from,omitempty"`
	Revision string    `json:"revision,omitempty"`
	Time     time.Time `json:"time"`
}

// DeployedInstance is an instance of a [Deployment].
type DeployedInstance struct {
	Service string    `json:"service"`
	Version string    `json:"version"`
	Node    string    `json:"node"`
	State   string    `json:"state"` // starting, running, draining or failed
	ID      string    `json:"id"`
	Load    int       `json:"load"`   // percent of the concurrency
	Reason  string    `json:"reason"` // why it runs there, drains, or has failed
	Since   time.Time `json:"since"`
	Crashes int       `json:"crashes,omitempty"` // the recent ones of its version, on all hosts
}

// Volume is an item of GET volumes.
type Volume struct {
	Service string `json:"service"`
	Node    string `json:"node"` // its name
	NodeID  string `json:"node_id"`
	// State is "used"; "kept" while the service is stopped or does without it; "away" while its host is unreachable;
	// "missing" if that host has lost it; or "spare" for a directory that the service is not bound to.
	State string `json:"state"`
	// Layout has "workdir" or "data-dir" for each mount of a process, if the deployment stores that.
	Layout map[string]string `json:"layout,omitempty"`
}

// VolumeHost is the request of PUT volumes/{service}, and of POST volumes/{service}/move.
type VolumeHost struct {
	Node string `json:"node" jsonschema:"required"` // the name or ID of a host
}

// LogLine is a line that a service or its host has written.
type LogLine struct {
	Time    time.Time `json:"time"`
	Node    string    `json:"node"`
	Version string    `json:"version"`
	Text    string    `json:"text"`
}

// Logs is the response of GET deployments/{service}/logs. The oldest line comes first.
type Logs struct {
	Items     []LogLine `json:"items"`
	Next      string    `json:"next"`                // the cursor for later lines
	Unreached []string  `json:"unreached,omitempty"` // hosts whose lines are missing
}

// Blob is the response of POST blobs.
type Blob struct {
	ID string `json:"id"`
}

// GatheredBlobs is the response of POST blobs/gather.
type GatheredBlobs struct {
	Missing int `json:"missing"` // pinned blobs that no reachable node has
}

// Reservation is what the registry knows about a deployed name, even while it has no instance.
type Reservation struct {
	External, Stateful bool
	IsApp              bool // see [App]
	OnDemand           bool // having no instance is normal
	Price              int64
	Account            Party
	Spend              int64 // see [ServiceSpec]; it counts if Capped is set
	Capped             bool
	Protocol           string
}

// Panel describes a deployment on the pages of services.
type Panel struct {
	Body        template.HTML
	Description Instance
	Short       bool // it cannot have its minimum of instances
}

// The headers of calls to deployed services.
const (
	// TransactionHeader keeps the calls with one value on one instance of a stateful service.
	TransactionHeader = "Erwik-Transaction"
	// InstanceHeader restricts a call to the instance with that ID.
	InstanceHeader = "Erwik-Instance-Id"
	// ScheduleHeader has the time for which a call was scheduled. Only nodes can set it.
	ScheduleHeader = "Erwik-Scheduled"
	// DepthHeader counts the calls that wait for this one. Only nodes and guests can set it.
	DepthHeader = "Erwik-Depth"
)
