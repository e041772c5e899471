package bus

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
)

// startHub returns an upstream and its leaf node port.
func startHub(t *testing.T, port int, maxPayload int32) (*server.Server, int) {
	options := &server.Options{
		Host: "127.0.0.1", Port: server.RANDOM_PORT, NoSigs: true, MaxPayload: maxPayload,
		LeafNode: server.LeafNodeOpts{Host: "127.0.0.1", Port: port},
	}
	hub, err := server.NewServer(options)
	if err != nil {
		t.Fatal(err)
	}
	hub.Start()
	t.Cleanup(hub.Shutdown)
	if !hub.ReadyForConnections(time.Minute) {
		t.Fatal("the upstream does not start")
	}
	return hub, options.LeafNode.Port
}

func awaitUpstream(t *testing.T, b *Bus, level, text string, meanwhile func()) {
	t.Helper()
	timing.Eventually(t, level+": "+text, func() error {
		b.CheckUpstream(t.Context())
		all := b.UpstreamFindings()
		if last := all[len(all)-1]; last.Level == level && strings.Contains(last.Text, text) && !strings.Contains(last.Text, "hunter2") {
			return nil
		}
		meanwhile()
		return fmt.Errorf("got %+v", all)
	})
}

func TestUpstreamFindings(t *testing.T) {
	hub, port := startHub(t, server.RANDOM_PORT, 8<<20)
	b, err := Start(Config{Name: "e1", Upstream: fmt.Sprint("nats://ann:hunter2@127.0.0.1:", port), Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	awaitUpstream(t, b, api.LevelNote, "allows messages of 8.0 MiB", func() {})

	subscriber, err := b.Connect()
	if err != nil {
		t.Fatal(err)
	}
	defer subscriber.Close()
	subscriber.SubscribeSync("large")
	publisher, err := nats.Connect(hub.ClientURL())
	if err != nil {
		t.Fatal(err)
	}
	defer publisher.Close()
	awaitUpstream(t, b, api.LevelAct, "cuts the connection", func() { publisher.Publish("large", make([]byte, 2<<20)) })

	hub.Shutdown()
	awaitUpstream(t, b, api.LevelAct, "is not connected, so no messages pass: dial", func() {})
	startHub(t, port, MaxMessage) // both remedies
	awaitUpstream(t, b, api.LevelNote, "is connected, but was lost", func() {})
}
