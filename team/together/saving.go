package together

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/team/together/session"
)

const (
	// returnTime is how long a host waits for writers whose streams have ended, as in a reload, before it saves.
	returnTime = time.Minute
	// retryTime is the pause after the text has failed to catch up or to be saved.
	retryTime = 3 * time.Second
	// quietTime passes without a key before a session gives way to another, so that few changes are under way.
	quietTime = time.Second
	// manyTabs have unsaved changes, which are saved early so that their mark stays within its limit.
	manyTabs = coedit.MaxTabs - 2*maxWriters
)

// tend does what a host does unasked, and returns how long it may sleep. It takes mu itself.
func (r *room) tend(ctx context.Context) time.Duration {
	reachable := r.cfg.Mesh.Reachable()
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.isHost {
		return tick
	}
	for f := range r.followers {
		if !slices.Contains(reachable, f.node) {
			r.dropFollower(f)
		}
	}
	r.checkRights()
	r.share()
	if r.isIdle() && r.journal.HasEntries() { // they have what was typed and deleted again, such as a pasted password
		r.setProblem(r.problemOf(r.writeJournal(0)))
	}
	if r.isIdle() {
		return max(tick, r.cfg.KeepFor-time.Since(r.emptySince))
	}
	if r.isHolding() {
		return tick
	}
	r.catchUpIfBehind(ctx)
	if r.closed == "" {
		r.saveIfDue(ctx)
	}
	if r.closed == "" {
		r.giveWay(ctx)
	}
	if r.closed == "" && r.journal.IsLong() {
		r.setProblem(r.problemOf(r.writeJournal(session.MaxRecent)))
	}
	if len(r.writers) == 0 {
		return retryTime
	}
	return tick
}

// isAbandoned reports whether nobody has needed the room for so long that it can end. Text that could not be saved in
// all that time stays only in the drafts of its writers.
func (r *room) isAbandoned() bool {
	if r.journal == nil {
		return len(r.tabs) == 0 && time.Since(r.emptySince) > returnTime
	}
	mustSave := len(r.log.Unsaved()) > 0 && !r.problem.needsCommand() && r.problem != problemRights
	return len(r.writers) == 0 && time.Since(r.emptySince) >= r.cfg.KeepFor && !mustSave
}

func (r *room) catchUpIfBehind(ctx context.Context) {
	heads, err := r.cfg.Pages.Heads(r.log.Page())
	if err == nil && slices.Equal(heads, r.log.Base()) {
		r.closedName = ""
		if r.problem.isAboutPage() {
			r.setProblem("")
		}
		return
	}
	if slices.Equal(heads, r.triedHeads) && time.Since(r.triedAt) < retryTime {
		return
	}
	r.triedHeads, r.triedAt = heads, time.Now()
	r.catchUp(ctx)
}

// catchUp merges the page's newer commits into the text, or notes why it cannot. It may close the room.
func (r *room) catchUp(ctx context.Context) {
	page := r.log.Page()
	err := r.log.CatchUp(ctx, r.cfg.Pages)
	if errors.Is(err, coedit.ErrOverlap) {
		if err = r.save(ctx, session.Saving{}); err == nil {
			err = r.log.CatchUp(ctx, r.cfg.Pages)
		}
	}
	if errors.Is(err, coedit.ErrErased) {
		r.close(endErased)
		return
	}
	closedName, nameErr := r.cfg.Pages.ClosedName(coedit.Draft{Page: r.log.Page(), Base: r.log.Base()})
	if closedName != "" {
		err = coedit.ErrMoved
	}
	r.setProblem(r.problemOf(cmp.Or(nameErr, err)))
	if r.log.Page() != page || r.closedName != closedName {
		r.closedName, r.rights = closedName, nil
		r.checkRights()
	}
}

// giveWay ends the session if another has begun on its page at the same time, and has precedence. It saves first, so the
// text reaches the other session as a commit. The tabs get their seats there when they are rescued.
func (r *room) giveWay(ctx context.Context) {
	if len(r.writers) == 0 || r.problem.needsCommand() || time.Since(r.changedAt) < quietTime {
		return
	}
	if !r.hasRival(r.id, r.log.Page()) {
		return
	}
	before := r.log.Position()
	if err := r.save(ctx, session.Saving{}); err != nil {
		r.setProblem(r.problemOf(err))
		return
	}
	if r.log.Position() == before { // otherwise the tabs have yet to hear of the commit
		r.close(endStranded)
	}
}

func (r *room) saveIfDue(ctx context.Context) {
	unsaved := r.log.Unsaved()
	if len(unsaved) == 0 || r.unsavedSince.IsZero() {
		r.unsavedSince = time.Now()
	}
	allHaveLeft := len(r.writers) == 0 && time.Since(r.emptySince) > returnTime && !r.log.IsFinished()
	isDue := allHaveLeft || time.Since(r.unsavedSince) >= saveEvery || len(unsaved) >= manyTabs
	if !isDue || r.problem.needsCommand() || time.Since(r.failingSince) < retryTime {
		return
	}
	err := r.save(ctx, session.Saving{Last: allHaveLeft})
	switch {
	case err != nil:
		r.failingSince = time.Now()
		r.setProblem(r.problemOf(err))
	case allHaveLeft && !r.log.IsFinished(): // the page has all of it, in a conflict that may stay for long
		r.close(endStranded)
	case !r.problem.isAboutPage():
		r.setProblem("")
	}
}

var errNoRights = errors.New("no writer may write the page")

// save needs the rights of a present writer, or of one who has made an unsaved change.
func (r *room) save(ctx context.Context, how session.Saving) error {
	candidates := append(r.log.Writers(), r.lastWriter)
	for _, w := range r.writers {
		candidates = append(candidates, w.By)
	}
	mayWrite := func(w coedit.Writer) bool { return w.Name != "" && r.mayWrite(w, r.log.Page()) }
	allowed := slices.IndexFunc(candidates, mayWrite)
	if allowed < 0 && len(r.log.Unsaved()) == 0 {
		return nil
	}
	if allowed < 0 {
		return errNoRights
	}
	how.By = candidates[allowed]
	err := r.log.Save(ctx, r.cfg.Pages, how)
	if err == nil {
		r.unsavedSince = time.Now()
	}
	return err
}

// saveAtStop lets a backup of the stopped node have the text. It takes mu itself.
func (r *room) saveAtStop() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.isHost && !r.isHolding() && !r.problem.needsCommand() {
		r.problemOf(r.save(context.Background(), session.Saving{}))
	}
}

// problemOf logs an unexpected error, unless the last one has not been overcome yet.
func (r *room) problemOf(err error) problem {
	switch {
	case err == nil:
		return ""
	case errors.Is(err, coedit.ErrClash), errors.Is(err, coedit.ErrNoProposal):
		return problemByHand
	case errors.Is(err, coedit.ErrConflict), errors.Is(err, coedit.ErrOverlap):
		return problemConflict
	case errors.Is(err, coedit.ErrGone), errors.Is(err, coedit.ErrErased):
		return problemGone
	case errors.Is(err, coedit.ErrMoved):
		return problemMoved
	case errors.Is(err, errNoRights):
		return problemRights
	}
	if r.problem != problemFailed && !errors.Is(err, context.Canceled) {
		r.cfg.Logger.Warn("cannot store what people write together", "session", r.id, "err", err)
	}
	return problemFailed
}

// perform carries out the command of a writer.
func (r *room) perform(ctx context.Context, c command) problem {
	if r.writers[c.Tab] == nil || r.isHolding() {
		return problemAway
	}
	by := r.writers[c.Tab].By
	if r.catchUp(ctx); r.closed != "" {
		return problemGone
	}
	if r.writers[c.Tab] == nil { // the page has moved out of its sight
		return problemRights
	}
	how := session.Saving{Summary: c.Summary, Last: c.Name == commandDone}
	switch {
	case c.Name == commandDone && r.problem.needsCommand() && len(r.writers) > 1: // the others decide where the text goes
		r.leave(c.Tab)
		return ""
	case c.Name == commandDone && r.problem.needsCommand() && len(r.log.Unsaved()) > 0:
		return r.problem
	case c.Name == commandSave && r.problem == problemMoved:
		if err := r.log.Follow(ctx, r.cfg.Pages); err != nil {
			return r.problemOf(err)
		}
	}
	if err := r.save(ctx, how); err != nil {
		return r.problemOf(err)
	}
	switch c.Name {
	case commandDone:
		r.leave(c.Tab)
	case commandUnite:
		return r.unite(ctx, by)
	}
	return ""
}

// unite keeps what the saved versions have added, unless they have replaced the same words.
func (r *room) unite(ctx context.Context, by coedit.Writer) problem {
	if r.catchUp(ctx); r.closed != "" {
		return problemGone
	}
	if r.problem == problemByHand {
		return problemByHand
	}
	if err := r.cfg.Pages.Unite(ctx, r.log.Draft(), by); err != nil {
		return r.problemOf(err)
	}
	r.catchUp(ctx)
	return ""
}
