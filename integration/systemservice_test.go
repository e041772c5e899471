package integration

import (
	"net"
	"path/filepath"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

func TestNotifiesServiceManager(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "notify")
	manager, err := net.ListenPacket("unixgram", path)
	harness.NoError(t, err)
	defer manager.Close()
	e1 := harness.NewNode(t, "e1")
	e1.Env = append(e1.Env, "NOTIFY_SOCKET="+path)
	e1.Start()
	harness.NoError(t, manager.SetDeadline(time.Now().Add(timing.Patience)))
	message := make([]byte, 100)
	if n, _, err := manager.ReadFrom(message); string(message[:n]) != "READY=1" {
		t.Errorf("the manager got %q, %v; want READY=1", message[:n], err)
	}
}
