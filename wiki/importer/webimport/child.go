package webimport

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/ownprocess"
	"github.com/erwik/erwik/wiki/importer"
	"github.com/erwik/erwik/wiki/importer/filetree"
)

// Argument makes the program call [Main], if it is the only one.
const Argument = "import-upload"

const (
	exitMemory = 3 // the status of a child that has passed its limit
	// grace is how long a child that must end waits for the importer, which first ends pandoc.
	grace = 100 * time.Millisecond
)

// order is what a child reads from its input.
type order struct {
	upload
	DryRun   bool
	URL, Key string // of the gate
	Memory   int64
}

// message is a line of a child's output. The last one has a report or an error.
type message struct {
	Progress    progress
	Report      *report
	Error       string
	IsEmpty     bool // Error is [importer.ErrEmpty]
	HasBadNames bool // Error is [filetree.ErrNames]
}

type progress struct{ Done, Total int }

// Main is the child, and returns its exit status. Its goroutines end with the process.
func Main(describe Describer) int {
	var o order
	if err := json.NewDecoder(os.Stdin).Decode(&o); err != nil {
		fmt.Fprintln(os.Stderr, "erwik: only a node runs this; use erwik import")
		return 1
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	done, mustEnd := make(chan struct{}), make(chan int, 2)
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin) // until the node cancels, or dies
		mustEnd <- 1
	}()
	go func() {
		if ownprocess.ExceedsMemory(ctx, o.Memory) {
			mustEnd <- exitMemory
		}
	}()
	go func() {
		defer close(done)
		o.answer(ctx, os.Stdout, describe)
	}()
	select {
	case <-done:
		return 0
	case status := <-mustEnd:
		cancel()
		<-time.After(grace)
		return status
	}
}

// answer writes the messages for an order.
func (o order) answer(ctx context.Context, output io.Writer, describe Describer) {
	var mu sync.Mutex
	send := func(m message) {
		mu.Lock()
		defer mu.Unlock()
		_ = json.NewEncoder(output).Encode(m) // without a node, the input ends too
	}
	result, err := o.run(ctx, describe, func(_ string, done, total int) { send(message{Progress: progress{done, total}}) })
	if err != nil {
		send(message{
			Error:       cut(err.Error()),
			IsEmpty:     errors.Is(err, importer.ErrEmpty),
			HasBadNames: errors.Is(err, filetree.ErrNames),
		})
		return
	}
	send(message{Report: result})
}

func (o order) run(ctx context.Context, describe Describer, onProgress func(stage string, done, total int)) (*report, error) {
	client := &apiclient.Client{URL: o.URL, Key: o.Key}
	node := &importer.Remote{Operator: client, Editor: client}
	// The kind is never detected, because the other kinds read what lies around their file.
	im, err := importer.Open(ctx, o.File, importer.Folder, importer.Options{
		Into: o.Into, Overwrite: o.Overwrite, Author: o.Author, ZipEncoding: o.ZipEncoding, Progress: onProgress,
		Uploaded: true, NoHistory: true, PandocMemory: o.Memory,
	})
	if err != nil {
		return nil, err
	}
	defer im.Close()
	result, err := im.Predict(ctx, node)
	if err != nil {
		return nil, err
	}
	summary := im.Summary()
	if !o.DryRun {
		if result, err = im.Run(ctx, node); err != nil {
			return nil, err
		}
	}
	return newReport(summary, result, describe), nil
}
