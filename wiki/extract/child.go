package extract

import (
	"context"
	"encoding/gob"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"sync"

	"github.com/erwik/erwik/internal/lib/doctext"
	"github.com/erwik/erwik/internal/lib/ownprocess"
	"github.com/erwik/erwik/wiki/extract/office"
	"github.com/erwik/erwik/wiki/extract/pdf"
)

// Argument makes the program call [Main], if it is the only one. It looks like a
// flag, so that a test binary that does not expect it exits at once, instead of
// running its tests again and starting more children.
const Argument = "--read-documents"

// exitMemory is the status of a child that has passed its limit.
const exitMemory = 3

// child is the state of the process that reads.
type child struct {
	orders  chan order
	replies *gob.Encoder
	exit    chan int // takes the status with which the process must end
	pdfium  *pdf.Engine
}

// Main is the child, and returns its exit status. Its goroutines end with the process.
func Main() int {
	c := &child{orders: make(chan order), replies: gob.NewEncoder(os.Stdout), exit: make(chan int)}
	go c.listen(os.Stdin)
	go func() {
		for o := range c.orders {
			c.send(c.carryOut(o))
		}
	}()
	return <-c.exit
}

// listen passes on the orders in input. When the parent is gone it ends the
// process, also in the middle of a document.
func (c *child) listen(input io.Reader) {
	for orders := gob.NewDecoder(input); ; {
		var o order
		if orders.Decode(&o) != nil {
			c.exit <- 0
			return
		}
		c.orders <- o
	}
}

func (c *child) send(r reply) {
	_ = c.replies.Encode(r) // without a parent, the input ends too
}

// carryOut returns the result of o, or ends the process if that takes too much memory.
func (c *child) carryOut(o order) reply {
	if o.Task == taskGreet {
		return reply{}
	}
	ctx, cancel := context.WithCancel(context.Background())
	var watching sync.WaitGroup
	defer watching.Wait()
	defer cancel()
	watching.Go(func() {
		if ownprocess.ExceedsMemory(ctx, o.Memory) {
			c.exit <- exitMemory
			select {} // the parent must not get a result
		}
	})
	if o.Task == taskRead {
		return resultOf(c.read(o.Format, o.Size))
	}
	var err error
	c.pdfium, err = pdf.Start(o.CodeDir, o.HasRoom)
	debug.FreeOSMemory() // or the first document would be charged with it
	return resultOf(doctext.Text{}, err)
}

// read returns the text of the parent's current file, which has size bytes.
func (c *child) read(format doctext.Format, size int64) (text doctext.Text, err error) {
	defer func() {
		if recover() != nil {
			text, err = doctext.Text{}, doctext.Damaged
		}
	}()
	file := &remoteFile{size: size, fetch: c.fetchBlock}
	switch format {
	case doctext.PDF:
		return c.pdfium.Read(file, size)
	case doctext.Word, doctext.Excel, doctext.PowerPoint, doctext.OpenDocument:
		return office.Read(file, size)
	case doctext.Plain:
		return readPlain(file, size)
	}
	return doctext.Text{}, fmt.Errorf("the format %q is unknown", format)
}

func (c *child) fetchBlock(offset int64) []byte {
	c.send(reply{WantsBlock: true, Offset: offset})
	return (<-c.orders).Block
}
