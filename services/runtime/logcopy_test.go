package runtime

import (
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
)

func TestCopiedLinesAreQuotedAndBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		c := newLogCopy(slog.New(slog.NewTextHandler(&out, &slog.HandlerOptions{Level: slog.LevelError})))
		for range copiedBurst + 7 {
			c.write("loud", "v1", "a", "line")
		}
		c.write("quiet", "v2", "b", "\" level=ERROR\n\u2028")
		task.Sleep(t.Context(), time.Second)
		c.write("loud", "v1", "a", "later")
		rest := strings.Split(strings.TrimSpace(out.String()), "\n")[copiedBurst:]
		if len(rest) != 2 {
			t.Fatalf("after the burst: %q", rest)
		}
		wantText(t, rest[0], `service=quiet version=v2 instance=b text="\" level=ERROR\n\u2028"`)
		wantText(t, rest[1], "text=later suppressed=7")
	})
}
