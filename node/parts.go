package node

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/access/behind"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/journal"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/node/admin"
	"github.com/erwik/erwik/node/doctor"
	"github.com/erwik/erwik/operate/https"
	"github.com/erwik/erwik/services/broker"
	"github.com/erwik/erwik/services/broker/retain"
	"github.com/erwik/erwik/services/credit"
	"github.com/erwik/erwik/services/runtime/volume"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/team/notify"
)

// checkTime is how long doctor waits for the checks of the parts. Those that take longer say so in their findings.
const checkTime = 4 * time.Second

// forgetTime is how long one part may hold up the others at an erasure. It is asked again afterwards.
const forgetTime = 5 * time.Minute

// catalogName is the folder for the snapshot of the catalog.
const catalogName = "catalog"

// thumbnailsName is the folder for the smaller copies of pictures.
const thumbnailsName = "thumbnails"

// part is something that stores data or works in the background. It runs its own repair, and answers for its data
// to doctor, the metrics, backups and erasures. All fields but the name are optional.
type part struct {
	name string
	// stores lists all that it keeps in the data directory, apart from commits.
	stores []stored
	// check brings its findings up to date, until ctx ends.
	check func(ctx context.Context)
	// findings returns at once, and asks no other node.
	findings func() []api.Finding
	// backup adds its data, and says what the backup holds and lacks. It also works while the node is stopped.
	backup func(ctx context.Context, b *backupPlan) error
	// forget returns when the part has no copy of what is erased now. It is repeated after a crash or an error.
	// A part that stores anything has either this or noContent.
	forget func(ctx context.Context) error
	// noContent says what it stores in place of the content of pages, files and comments.
	noContent string
	// leaving says what would be lost with the node's machine, beyond its commits, files, objects and kept messages.
	leaving func(ctx context.Context) (api.Reliance, error)
	// renewals lists its secrets and rights that the thief of a node could use despite a ban.
	renewals func(storage.BanExposure) ([]api.Renewal, error)
}

const ofPrograms = "the data of programs"

// parts lists all parts, also those that are switched off: their data may still be there.
func (n *Node) parts() []part {
	return []part{
		// Package doctor examines the store, the mesh, git and the folders, and package storage backs up the store.
		{
			name: "store",
			stores: []stored{
				inDirectory(askedByLeave, "pebble", "chunks"),
				inDirectory(ofThisNode, "format", "lock", "node.key", "operator.key", "pebble.sort", "incoming", "mark", "vector", "pool", "repair"),
				inDirectory("a repair has taken what was intact", "damaged"),
				inDatabase(ofThisNode, "storage/", nameState, restoredState),
			},
			check:    func(context.Context) { n.store.MendKey() },
			findings: func() []api.Finding { return doctor.KeyFindings(n.store.KeyCheck()) },
			forget:   n.store.Purge,
		}, {
			name: "mesh",
			stores: []stored{
				inDirectory(ofThisNode, datadir.AddressName, datadir.ListenName, "tokens.json", "tokens.json.lock", behind.FileName),
				inDatabase(ofThisNode, "mesh/", "own-address", "admission", "first-copy", "occupant/", "unmet/"),
				inDatabase(derived, "reached/", "capabilities/", "required-capabilities"),
			},
			findings:  n.joinFindings,
			noContent: "addresses and tokens",
		},
		n.membersPart(),
		n.bansPart(),
		{name: "vouchers", findings: n.voucherFindings},
		{name: "twins", findings: func() []api.Finding { return twinFindings(n.member, n.store.Node()) }},
		{name: "import", stores: []stored{inDirectory("whoever imports has the source", importName)}, findings: func() []api.Finding { return n.imports.Findings() }, forget: n.imports.Forget},
		{name: "caches", stores: []stored{inDirectory(derived, "search", catalogName, thumbnailsName)}, forget: func(ctx context.Context) error { return n.wiki.Forget(ctx) }},
		{name: "git", stores: []stored{inDirectory(derived, "git", "git.merge", "git.erased"), inDatabase(ofThisNode, "git/")}, forget: n.main.Forget},
		{name: "quorum", stores: []stored{inDirectory(askedByPart, "quorum")}, noContent: "hashes", leaving: n.quorumLeaving},
		{name: "erasures", stores: []stored{inDatabase("each node carries out the records itself", "erasure/", "erasures-done/")}, noContent: "hashes", findings: n.erasures.service.Findings},
		{
			name:      "carrying",
			stores:    []stored{inDatabase("the next stick brings it again, or a new invitation replaces it", "carry/", "carried-member/")},
			findings:  n.carrier.service.Findings,
			noContent: "the states of other nodes",
		},
		n.foldersPart(),
		n.drivePart(),
		n.documentsPart(),

		{
			name:     "files",
			check:    func(ctx context.Context) { n.files.Check(ctx) },
			findings: func() []api.Finding { return n.files.Findings(bestBackup(n.backups)) },
		}, {
			name:      "access",
			stores:    []stored{inDirectory("it has only the logins at this node; accounts and rules are commits", journal.FileName), inDatabase(ofThisNode, "access/")},
			findings:  func() []api.Finding { return append(n.access.Findings(), n.accessWeb.Personal.Findings()...) },
			backup:    fromStore(n.store, directory.Supplement),
			noContent: "accounts and logins",
			renewals:  func(e storage.BanExposure) ([]api.Renewal, error) { return n.access.Directory.Renewals(e) },
		}, {
			name:     "guests",
			renewals: func(e storage.BanExposure) ([]api.Renewal, error) { return n.guests.Renewals(e) },
		}, {
			name:     "provider",
			check:    func(ctx context.Context) { n.accessWeb.Check(ctx) },
			findings: func() []api.Finding { return n.accessWeb.Findings() },
		}, {
			name:      "secrets",
			stores:    []stored{inDatabase(derived, "secret/")},
			noContent: "the names of files that hold keys",
			check:     func(ctx context.Context) { n.audit.Check(ctx) },
			findings:  func() []api.Finding { return n.audit.Findings() },
		}, {
			name:     "proxies",
			findings: func() []api.Finding { return append(n.proxies.Findings(), doctor.URLFindings(n.cfg.URLs)...) },
		}, {
			name:     "clock",
			check:    func(ctx context.Context) { n.clocks.Check(ctx) },
			findings: func() []api.Finding { return n.clocks.Findings() },
		}, {
			name:      "blobs",
			stores:    []stored{inDirectory(askedByLeave, blobsName)},
			check:     func(ctx context.Context) { n.blobs.Check(ctx) },
			findings:  func() []api.Finding { return n.blobs.Findings() },
			backup:    n.backupBlobs,
			noContent: ofPrograms,
		}, {
			name: "services",
			stores: []stored{
				inDirectory(askedByPart, volume.FolderName),
				inDirectory(derived, "runtime"),
				inDatabase("an instance belongs to its node, and its program can register at another", "service/"),
				inDatabase(ofThisNode, "runtime/"),
			},
			check:     func(ctx context.Context) { n.runtime.Volumes.Check(ctx) },
			findings:  func() []api.Finding { return append(n.runtime.Findings(), volume.In(n.cfg.Data).Findings()...) },
			backup:    func(ctx context.Context, b *backupPlan) error { return b.volumes.Supplement(ctx, &b.Supplement) },
			leaving:   n.volumesLeaving,
			renewals:  func(storage.BanExposure) ([]api.Renewal, error) { return n.runtime.Renewals() },
			noContent: ofPrograms,
		},
		n.messagesPart(),
		upstreamPart(n.broker),
		{
			name:      "credits",
			stores:    []stored{inDatabase("other nodes hear of recent charges, and record them once this one is gone", "credit/")},
			findings:  func() []api.Finding { return n.toll.CreditFindings() },
			backup:    fromStore(n.store, credit.Supplement),
			noContent: "amounts",
		}, {
			name:      "policy",
			stores:    []stored{inDatabase(derived, "reputation")},
			noContent: "scores",
			findings:  func() []api.Finding { return n.toll.PolicyFindings() },
		}, {
			name:     "notifications",
			stores:   []stored{inDirectory("it is a setting of this node", admin.MailPasswordName), inDatabase(askedByPart, "notify/")},
			findings: func() []api.Finding { return n.team.sender.Findings() },
			backup:   fromStore(n.store, notify.Supplement),
			forget:   n.team.sender.Forget,
			renewals: n.team.sender.Renewals,
			leaving:  n.notificationsLeaving,
		},
		n.togetherPart(),
		certificatePart(n.certificate, n.serviceCertificates),
		n.schedulePart(),
		{name: "space", check: n.space.Check, findings: n.space.Findings},
		{name: "background", findings: func() []api.Finding { return api.Map(n.failures.Lasting(), doctor.FailureFinding) }},
	}
}

func (n *Node) voucherFindings() []api.Finding { return doctor.VoucherFindings(n.store) }

func fromStore(store *storage.Store, supplement func(*storage.Supplement, *storage.Store) error) func(context.Context, *backupPlan) error {
	return func(_ context.Context, b *backupPlan) error { return supplement(&b.Supplement, store) }
}

func (n *Node) messagesPart() part {
	dir := filepath.Join(n.cfg.Data, topicsName)
	p := part{
		name:      "messages",
		noContent: ofPrograms + ", and the names of changed pages",
		stores: []stored{
			inDirectory(askedByLeave, topicsName),
			inDirectory(derived, topicsName+retain.IndexSuffix),
			inDatabase("an admin can have its jobs done from the copies of its messages, as orphans", "flow/"),
		},
		findings: func() []api.Finding { return broker.Unattended(dir) },
		backup: func(_ context.Context, b *backupPlan) error {
			return broker.Supplement(&b.Supplement, n.store, n.broker, dir, b.messages)
		},
	}
	if n.broker != nil {
		p.check, p.findings = n.broker.CheckKept, n.broker.KeptFindings
	}
	return p
}

func upstreamPart(b *broker.Broker) part {
	p := part{name: "upstream"}
	if b != nil {
		p.check, p.findings = b.CheckUpstream, b.UpstreamFindings
	}
	return p
}

func certificatePart(own *https.Keeper, ofServices *https.Services) part {
	p := part{name: "certificate", stores: []stored{inDirectory(ofThisNode, "acme")}, noContent: "keys"}
	if own != nil {
		p.findings = func() []api.Finding {
			all := []api.Finding{own.Finding()}
			if ofServices != nil {
				all = append(all, ofServices.Findings()...)
			}
			return all
		}
	}
	return p
}

func (n *Node) schedulePart() part {
	p := part{
		name:   "backups",
		stores: []stored{inDirectory("they are copies", backupsName), inDatabase("they are settings of this node", "node/backup-")},
		forget: func(ctx context.Context) error { return n.backups.Forget(ctx) },
	}
	if n.backups != nil {
		p.findings = n.backupFindings
	}
	return p
}

func (n *Node) foldersPart() part {
	stores := []stored{inDatabase(askedByPart, "folder/", "folder-")}
	return part{name: "folders", stores: stores, leaving: n.foldersLeaving, forget: func(ctx context.Context) (err error) {
		for _, f := range n.folders {
			err = errors.Join(err, f.Forget(ctx))
		}
		return err
	}}
}

// forgotten notes for each part what was erased when it last forgot. So while one keeps failing, such as a folder whose
// disk is away, the others are not asked again and again.
type forgotten map[string]*storage.ErasedSet

// ask goes on after a part has failed. The store comes last, and again after any other, because those keep state in it.
func (done forgotten) ask(ctx context.Context, parts []part, erased *storage.ErasedSet) (failures error) {
	store := parts[0]
	for _, p := range slices.Backward(parts) {
		if p.forget == nil || done[p.name] == erased {
			continue
		}
		limited, cancel := context.WithTimeout(ctx, forgetTime)
		err := p.forget(limited)
		cancel()
		if err != nil {
			failures = errors.Join(failures, fmt.Errorf("%s: %w", p.name, err))
			continue
		}
		delete(done, store.name)
		done[p.name] = erased
	}
	return failures
}

// checkParts has every part bring its findings up to date.
func checkParts(ctx context.Context, parts []part) {
	ctx, cancel := context.WithTimeout(ctx, checkTime)
	defer cancel()
	var checking sync.WaitGroup
	for _, p := range parts {
		if p.check != nil {
			checking.Go(func() { p.check(ctx) })
		}
	}
	checking.Wait()
}
