package credit

import (
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
)

// This file answers for the ledger, to doctor and to backups.

// SharedState names the stored value with the charges that are no records yet. It belongs to the wiki and not
// to the node, so a copy with a new key keeps it. Recording a charge twice changes nothing.
const SharedState = draftsState

// Findings reports on the ledger, once credits are on. name returns what people call an account.
func (l *Ledger) Findings(name func(api.Party) string) (all []api.Finding) {
	if !l.Enabled() {
		return nil
	}
	add := func(level, text, do string) {
		all = append(all, api.Finding{Level: level, About: "credits", Text: text, Do: do})
	}
	l.mu.Lock()
	failure := l.failure
	var overdrawn, funded []api.Party
	for account, balance := range l.balances {
		if balance < 0 && account != api.Mint {
			overdrawn = append(overdrawn, account)
		}
		if balance > 0 && account.Is(api.UserParty) {
			funded = append(funded, account)
		}
	}
	l.mu.Unlock()
	if failure != nil {
		add(api.LevelAct, fmt.Sprint("new charges cannot be recorded: ", failure), "free some space, or check the disk")
	}
	if len(overdrawn) > 0 {
		names := slices.Sorted(slices.Values(api.Map(overdrawn, name)))
		add(api.LevelNote, "overdrawn, and unable to pay: "+words.List(names), "erwik credit grant ACCOUNT AMOUNT")
	}
	removed := slices.DeleteFunc(api.Map(funded, name), func(name string) bool { return !strings.HasPrefix(name, "user:") })
	if slices.Sort(removed); len(removed) > 0 {
		add(api.LevelNote, "removed users still have credits: "+words.List(removed), "erwik credit balance ACCOUNT, then: erwik credit revoke ACCOUNT AMOUNT")
	}
	if len(all) == 0 {
		add(api.LevelOK, "all charges are stored", "")
	}
	return all
}

// Flush saves the charges since the last Sync, so that a backup has them.
func (l *Ledger) Flush() error {
	l.writing.Lock()
	defer l.writing.Unlock()
	return l.save()
}

// Supplement says what a backup holds of the ledger. No ledger need be open.
func Supplement(to *storage.Supplement, store *storage.Store) error {
	t := openTables(store)
	defer t.close()
	enabled, err := t.settings.Get("enabled")
	if err == nil && !enabled.Deleted {
		to.Holds = append(to.Holds, storage.BackupItem{Kind: "credit ledger", Count: 1})
	}
	return err
}
