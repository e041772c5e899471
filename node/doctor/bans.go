package doctor

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
)

// This file is about what is left to do after a ban.

// Bans finds fallen bans, duels, and a shared secret that a banned node knows.
type Bans struct {
	Store  *storage.Store
	Secret string // the shared secret that this node takes, if any
	// Members returns the nodes that are neither banned nor forgotten.
	Members func() []storage.NodeID
	NameOf  func(storage.NodeID) string
}

// Findings fails for each ban about which an operator has to decide.
func (b Bans) Findings() (all []api.Finding) {
	review, err := storage.ReviewBans(b.Store)
	if err != nil {
		return []api.Finding{advise(api.LevelAct, "bans", err.Error(), "see the findings about the store")}
	}
	for _, fallen := range review.Fallen {
		text := fmt.Sprintf("%s is a member again, and gets all pages: %s, which banned it, is banned itself", b.NameOf(fallen.Node), b.NameOf(fallen.By))
		all = append(all, advise(api.LevelAct, "bans", text, FallenBanAdvice(fallen.Node)))
	}
	all = append(all, api.Map(review.Duels, b.duelFinding)...)
	for _, dissent := range review.Dissents {
		if slices.Contains(b.Members(), dissent.Member) {
			all = append(all, b.dissentFinding(dissent))
		}
	}
	return slices.Concat(all, b.strandedFindings(time.Now()), b.secretFindings())
}

// Stranded returns the nodes that are not banned, but whose only admissions a ban has revoked.
func Stranded(store *storage.Store) []storage.NodeID {
	return slices.DeleteFunc(store.FormerMembers(), store.IsBanned)
}

// strandedFindings names those while a ban is recent. Either the thief has added them, or the banning node had not heard
// of their join.
func (b Bans) strandedFindings(now time.Time) (all []api.Finding) {
	if !hasRecentBan(b.Store, now) {
		return nil
	}
	for _, node := range Stranded(b.Store) {
		text := b.NameOf(node) + " is no member, and its saves are hidden: a banned node has admitted it, but the node that issued the ban had not heard of that"
		do := fmt.Sprintf("nothing if a thief has added it; this note ends 30 days after the ban. If it is yours:  erwik network unban %s --data DIR", node)
		all = append(all, advise(api.LevelNote, "bans", text, do))
	}
	return all
}

func hasRecentBan(store *storage.Store, now time.Time) bool {
	return slices.ContainsFunc(store.Bans(), func(b storage.Ban) bool { return b.Void == "" && now.Sub(b.At) < leavingShownFor })
}

// RecentAmong has a note for each recent ban by or of one of some nodes on which an operator is about to rely. No node
// can tell which side of a ban is honest.
func (b Bans) RecentAmong(nodes []storage.NodeID, now time.Time) (all []api.Finding) {
	for _, ban := range b.Store.Bans() {
		age := now.Sub(ban.At)
		if age >= leavingShownFor || !slices.Contains(nodes, ban.By) && !slices.Contains(nodes, ban.Node) {
			continue
		}
		text := fmt.Sprintf("%s was banned by %s %s ago", cmp.Or(ban.Name, b.NameOf(ban.Node)), b.NameOf(ban.By), words.Duration(max(age, 0)))
		all = append(all, advise(api.LevelNote, "bans", text, "if a thief may hold a node that this yes relies on, do not wipe this one; see  erwik network bans"))
	}
	return all
}

// FallenBanAdvice says what to do about a node that is a member again because the signer of its ban is banned.
func FallenBanAdvice(node storage.NodeID) string {
	return fmt.Sprintf("If that ban was right, repeat it:  %s  If a thief issued it, or it is outdated:  erwik network unban %s --data DIR", banCommand(node), node)
}

func banCommand(nodes ...storage.NodeID) string {
	return "erwik network ban " + strings.Join(api.Map(nodes, storage.NodeID.String), " ") + " --data DIR"
}

func (b Bans) duelFinding(d storage.BanDuel) api.Finding {
	loser, opponents := b.NameOf(d.Loser), words.List(api.Map(d.Opponents, b.NameOf))
	text := fmt.Sprintf("bans contradict each other: %s is banned here, but has itself banned %s. Other nodes may believe it, and show other pages", loser, opponents)
	do := fmt.Sprintf("ban the stolen side at this node. If that is %s:  %s  If it is %s:  %s", loser, banCommand(d.Loser), opponents, banCommand(d.Opponents...))
	return advise(api.LevelAct, "bans", text, do)
}

func (b Bans) dissentFinding(d storage.BanDissent) api.Finding {
	member := b.NameOf(d.Member)
	text := fmt.Sprintf("bans contradict each other: %s still believes %s, and may show other pages", member, words.List(api.Map(d.Keeps, b.NameOf)))
	return advise(api.LevelAct, "bans", text, fmt.Sprintf("run  %s  on %s. If a thief has added that node, ban it here", banCommand(d.Keeps...), member))
}

// BannedSince returns when each banned node was first banned.
func BannedSince(store *storage.Store) map[storage.NodeID]time.Time {
	since := make(map[storage.NodeID]time.Time)
	for _, ban := range store.Bans() {
		first, found := since[ban.Node]
		if ban.Void == "" && (!found || ban.At.Before(first)) {
			since[ban.Node] = ban.At
		}
	}
	return since
}

// secretState, followed by a fingerprint, names the stored [secretUse] of each shared secret that this node has taken.
const secretState = "shared-secret/"

// secretUse says since when a node has taken a shared secret.
type secretUse struct {
	Since time.Time `json:"since"`
	// Banned were banned by then. It tells the order within one second, and if clocks differ.
	Banned []storage.NodeID `json:"banned"`
}

func (b Bans) secretState() string {
	mac := hmac.New(sha256.New, b.Store.Key())
	mac.Write([]byte(b.Secret))
	return fmt.Sprintf("%s%.8x", secretState, mac.Sum(nil))
}

// NoteSecret stores when this node has first run with its shared secret. Call it at each start.
func (b Bans) NoteSecret(now time.Time) error {
	stored, err := b.Store.ReadState(b.secretState())
	if err != nil || len(stored) > 0 || b.Secret == "" {
		return err
	}
	value, err := json.Marshal(secretUse{Since: now.Truncate(time.Second), Banned: b.Store.Banned()})
	if err != nil {
		return err
	}
	return b.Store.PutState(storage.State{Name: b.secretState(), Value: value})
}

// knowSecret returns the nodes that were banned while this one took its present secret. If it is not known since when
// it does, that is all of them.
func (b Bans) knowSecret() []storage.NodeID {
	since := BannedSince(b.Store)
	if b.Secret == "" || len(since) == 0 {
		return nil
	}
	var use secretUse
	if stored, err := b.Store.ReadState(b.secretState()); err == nil && len(stored) > 0 {
		_ = json.Unmarshal(stored[0].Value, &use)
	}
	maps.DeleteFunc(since, func(node storage.NodeID, at time.Time) bool {
		return at.Before(use.Since) || slices.Contains(use.Banned, node)
	})
	return slices.SortedFunc(maps.Keys(since), storage.NodeID.Compare)
}

func (b Bans) secretFindings() []api.Finding {
	nodes := b.knowSecret()
	if len(nodes) == 0 {
		return nil
	}
	text := "this node still takes the shared secret that it had at the ban of " + words.List(api.Map(nodes, b.NameOf)) + ". Whoever has it can join again"
	return []api.Finding{advise(api.LevelNote, "bans", text, "make a new one with  erwik token secret,  and restart every node with that")}
}

// IsSecretUnknown reports whether other nodes may take a shared secret although this one takes none. No node tells.
func (b Bans) IsSecretUnknown(e storage.BanExposure) bool {
	isOther := func(id storage.NodeID) bool { return id != b.Store.Node() && !slices.Contains(e.Nodes, id) }
	return b.Secret == "" && slices.ContainsFunc(b.Members(), isOther)
}

// Renewals has the shared secret, if the banned nodes can know it.
func (b Bans) Renewals(e storage.BanExposure) []api.Renewal {
	if !slices.ContainsFunc(b.knowSecret(), func(id storage.NodeID) bool { return slices.Contains(e.Nodes, id) }) {
		return nil
	}
	return []api.Renewal{{What: "the shared secret, with which a thief can join again; restart every node with a new one", Command: "erwik token secret"}}
}
