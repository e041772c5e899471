// Package node assembles one node. It is the only package that knows all features: each declares the
// interfaces that it needs, and a step of [Start] connects them.
package node

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/erwik/erwik/access"
	"github.com/erwik/erwik/access/apps"
	"github.com/erwik/erwik/access/behind"
	"github.com/erwik/erwik/access/guests"
	accessweb "github.com/erwik/erwik/access/web"
	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/quorum"
	"github.com/erwik/erwik/internal/lib/pace"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/secret"
	"github.com/erwik/erwik/internal/secret/guess"
	"github.com/erwik/erwik/internal/state/blob"
	"github.com/erwik/erwik/internal/state/capability"
	"github.com/erwik/erwik/node/diskuse"
	"github.com/erwik/erwik/node/doctor"
	"github.com/erwik/erwik/operate/backup"
	"github.com/erwik/erwik/operate/clock"
	"github.com/erwik/erwik/operate/https"
	"github.com/erwik/erwik/operate/leave"
	"github.com/erwik/erwik/operate/uploadlimit"
	"github.com/erwik/erwik/services"
	"github.com/erwik/erwik/services/broker"
	"github.com/erwik/erwik/services/kv"
	"github.com/erwik/erwik/services/runtime"
	"github.com/erwik/erwik/services/toll"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/team/brand"
	"github.com/erwik/erwik/team/together"
	"github.com/erwik/erwik/wiki"
	"github.com/erwik/erwik/wiki/dav"
	"github.com/erwik/erwik/wiki/docsearch"
	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/gitmain"
	"github.com/erwik/erwik/wiki/importer/webimport"
	"github.com/erwik/erwik/wiki/server"
)

// Node is a running node.
type Node struct {
	cfg     Config
	log     *slog.Logger
	guesses *guess.Limiter // of the edit token, at all ports
	closers []func() error // Close calls the last one first
	failed  chan error
	opened  chan struct{} // closed when the start has succeeded or failed
	running bool          // it has succeeded; valid once opened is closed
	funding funding       // in a farm

	token               cluster.Token
	https               *tls.Config     // nil without HTTPS
	certificate         *https.Keeper   // nil without HTTPS
	serviceCertificates *https.Services // nil without --acme
	operatorKey         string
	listener            net.Listener
	feed                *server.Feed

	store        *storage.Store
	member       *cluster.Node
	removals     removals
	port         *cluster.Port
	capabilities *capability.Activations
	uploadLimit  *uploadlimit.Limit
	uploading    atomic.Int64 // how many uploads are arriving
	access       *access.Control
	behind       *behind.Mark
	restore      restoreDoubt
	guests       *guests.Service
	accessWeb    *accessweb.Handler
	gate         *apps.Gate
	accessOpen   chan struct{} // closed once access is set
	services     *services.Services
	toll         *toll.Toll
	blobs        *blob.Store
	endPauses    context.CancelFunc // of blob transfers
	pacer        *pace.Pacer
	clocks       *clock.Watch
	leaving      *leave.Service
	audit        *secret.Audit
	files        *doctor.Files
	proxies      *doctor.Proxies
	strangers    doctor.Strangers
	failures     task.Failures // of all background work that has log
	buckets      *kv.Store
	broker       *broker.Broker // nil if it is off
	runtime      *runtime.Runtime
	wiki         *wiki.Handler
	documents    *docsearch.Service // nil if it is off
	urls         urlTable
	team         team
	brand        *brand.Service
	together     *together.Service
	drive        *dav.Drive
	arrangement  arrangement
	imports      *webimport.Service
	erasures     erasures
	carrier      carrier
	closeWiki    func() error
	quorum       *quorum.Quorum
	main         *gitmain.Main
	closeGit     func() error
	folders      []*folder.Folder
	closeFolders func() error
	backups      *backup.Schedule // nil in a dry run
	backupSwitch sync.Mutex       // held while an admin switches them
	space        *diskuse.Meter
}

// Start opens all parts of a node and serves them. If it fails, nothing stays open. If a part meets damage in the
// database, the start begins again, with a repair.
func Start(cfg Config) (*Node, error) {
	n := newNode(cfg)
	err := n.open(n.checkDamage)
	if errors.Is(err, errDamaged) {
		n.log.Warn("restarting to repair the database")
		if err := n.Close(); err != nil {
			n.log.Warn("shutdown before the restart was not clean", "err", err)
		}
		n = newNode(cfg)
		err = n.open(func() error { return nil }) // a disk that damages the repair too must not cause a loop
	}
	if err != nil {
		return nil, errors.Join(err, n.Close())
	}
	return n, nil
}

func newNode(cfg Config) *Node {
	n := &Node{cfg: cfg, feed: server.NewFeed(), failed: make(chan error, 1)}
	n.log = n.failures.Watch(cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler)))
	n.accessOpen, n.guesses = make(chan struct{}), guess.ForTokens()
	n.proxies = doctor.NewProxies(cfg.Proxies)
	n.erasures.node = n
	n.carrier.node = n
	n.opened = make(chan struct{})
	return n
}

// open takes the steps of the start. check follows each of them, and its error counts before that of the step.
func (n *Node) open(check func() error) error {
	defer close(n.opened)
	for _, step := range n.steps() {
		err := step()
		if err := cmp.Or(check(), err); err != nil {
			return err
		}
	}
	n.running = true
	return nil
}

func (n *Node) steps() []func() error {
	steps := []func() error{ // each may use what the earlier ones opened
		n.readCredentials,
		n.listen,
		n.openStore,
		n.checkReadOnlyStart,
		n.erasures.hide,
		n.openMesh,
		n.openCapabilities,
		n.openAccess,
	}
	if !n.cfg.DryRun {
		steps = append(steps, n.endLogins, n.restore.begin, n.noteSecret)
	}
	steps = append(steps,
		n.openClocks,
		n.openAudit,
		n.openServices,
		n.openBrand,
		n.openGuests,
		n.openWiki,
		n.startDocuments,
		n.openGit,
		n.openAccessWeb,
		n.openToll,
		n.openBlobs,
		n.openBuckets,
		n.openBroker,
		n.openRuntime,
		n.pinBlobs,
		n.openLeaving,
		n.openTeam,
		n.openDrive,
		n.openTogether,
		n.openArrangement,
		n.openImports,
		n.openSpace,
		n.erasures.open,
		n.carrier.open,
	)
	if n.cfg.DryRun {
		steps = append(steps, n.mountWiki)
	} else {
		steps = append(steps,
			n.noteName,
			n.startPrefetch,
			n.startBlobs,
			n.startBroker,
			n.openFolders,
			n.startBackups,
			n.mountWiki,
			n.announceURLs,
			n.serveRemoteSaves,
			n.startRuntime,
			n.startTeam,
			n.startDrive,
			n.startTogether,
			n.startToll,
			n.keepCertificate,
			n.noteAddress,
			n.serveHTTP,
			n.erasures.start,
		)
	}
	return steps
}

// Close finishes running requests, and closes the parts in the reverse order of their start.
func (n *Node) Close() (err error) {
	for _, closer := range slices.Backward(n.closers) {
		err = errors.Join(err, closer())
	}
	if n.readOnly() { // it has taken no saves
		return excuseFullDisk(n.log, err)
	}
	return err
}

// onClose adds a step to Close. The returned function takes that step earlier; it runs only once.
func (n *Node) onClose(closer func() error) func() error {
	once := sync.OnceValue(closer)
	n.closers = append(n.closers, once)
	return once
}

// run keeps work going in the background, until Close reaches this point.
func (n *Node) run(work ...func(context.Context)) {
	group := task.NewGroup(context.Background())
	for _, w := range work {
		group.Go(w)
	}
	n.onClose(group.Close)
}

// Addr is where the node listens.
func (n *Node) Addr() net.Addr { return n.listener.Addr() }

// Failed delivers the error with which the HTTP server has stopped.
func (n *Node) Failed() <-chan error { return n.failed }

// Store is valid until Close.
func (n *Node) Store() *storage.Store { return n.store }

// Member is the node's part in the mesh, valid until Close.
func (n *Node) Member() *cluster.Node { return n.member }
