package directory

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// UsersWith returns the logins of the users who have ever had a wanted name or address. The records of a profile outlive
// its changes and its removal, and cannot be erased.
func UsersWith(store *storage.Store, isWanted func(text string) bool) ([]string, error) {
	var found []string
	logins := map[string]string{} // by ID
	err := eachVersion(store, "access-user", func(id string, value []byte) {
		var u User
		if json.Unmarshal(value, &u) != nil {
			return
		}
		logins[id] = u.Name
		if slices.ContainsFunc([]string{u.Name, u.Email, u.ClaimedEmail, u.External.Subject}, isWanted) {
			found = append(found, u.Name)
		}
	})
	if err != nil {
		return nil, err
	}
	err = eachVersion(store, "access-display", func(id string, value []byte) {
		var d Display
		if json.Unmarshal(value, &d) == nil && (isWanted(d.Name) || isWanted(d.Claimed)) {
			found = append(found, cmp.Or(logins[id], id))
		}
	})
	slices.Sort(found)
	return slices.Compact(found), err
}

func eachVersion(store *storage.Store, recordType string, visit func(key string, value []byte)) error {
	return store.RecordCommits(format.RecordFolder(recordType), func(_ storage.Revision, content []byte) error {
		e, err := format.ParseEnvelope(content)
		if err == nil {
			visit(e.Key, e.Value)
		}
		return err
	})
}
