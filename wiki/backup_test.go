package wiki_test

import (
	"testing"

	"github.com/erwik/erwik/storage"
)

// TestBackupIsForTheOperator: a backup contains the private key, so the edit token does not
// suffice.
func TestBackupIsForTheOperator(t *testing.T) {
	w := newWorld(t, func(c *settings) { c.EditToken, c.OperatorKey = "secret", operatorKey })
	w.json("PUT", v1+"pages/Page", fields{"text": "x\n"}, "Authorization", "Bearer secret")
	for _, key := range []string{"", "Bearer ", "Bearer secret"} {
		if answer := w.get(v1+"backup", "Authorization", key); answer.Code != 401 {
			t.Errorf("with %q: status %d, want 401", key, answer.Code)
		}
	}
	answer := w.get(v1+"backup", "Authorization", "Bearer "+operatorKey)
	wantStatus(t, answer, 200)
	if about, err := storage.CheckBackup(answer.Body); err != nil || about.Pages != 1 {
		t.Errorf("%+v, %v", about, err)
	}
}
