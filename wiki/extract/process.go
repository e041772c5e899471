package extract

import (
	"cmp"
	"context"
	"encoding/gob"
	"errors"
	"io"
	"os"
	"os/exec"

	"github.com/erwik/erwik/internal/lib/ownprocess"
)

var errChildEnded = errors.New("the reader of documents has ended")

// process is a child, as its parent sees it.
type process struct {
	cmd       *exec.Cmd
	orders    *gob.Encoder
	replies   *gob.Decoder
	block     [blockSize]byte
	hasPDFium bool
}

// startProcess runs this program with argument, and kills it when ctx ends.
func startProcess(ctx context.Context, argument string) (*process, error) {
	program, err := ownprocess.Program()
	if err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, program, argument)
	cmd.Args[0] = os.Args[0] // lists of processes show this name
	// The child gets no secrets. One thread reads, and one watches over it.
	cmd.Env = []string{"GOMAXPROCS=2"}
	input, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	output, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := ownprocess.StartInBackground(cmd); err != nil {
		return nil, err
	}
	return &process{cmd: cmd, orders: gob.NewEncoder(input), replies: gob.NewDecoder(output)}, nil
}

func (p *process) kill() { _ = p.cmd.Process.Kill() } // it may have ended

func (p *process) stop() {
	p.kill()
	_ = p.cmd.Wait() // it reports the kill
}

// exchange sends o, serves the blocks of file that the child wants, and returns
// the result. Its error is errChildEnded or that of file. The child outlives the
// latter, but its result then means nothing.
func (p *process) exchange(o order, file io.ReaderAt) (reply, error) {
	var readErr error
	for next := o; ; {
		var got reply
		if p.orders.Encode(next) != nil || p.replies.Decode(&got) != nil {
			return reply{}, errChildEnded
		}
		if !got.WantsBlock {
			return got, readErr
		}
		next = order{}
		if readErr == nil {
			next.Block, readErr = p.readBlock(file, got.Offset, o.Size)
		}
	}
}

// readBlock returns the block at offset in a file of size bytes. It is valid
// until the next call.
func (p *process) readBlock(file io.ReaderAt, offset, size int64) ([]byte, error) {
	if offset < 0 || offset >= size {
		return nil, errChildEnded // it is out of step, and must be replaced
	}
	block := p.block[:min(blockSize, size-offset)]
	if n, err := file.ReadAt(block, offset); n < len(block) {
		return nil, cmp.Or(err, io.ErrUnexpectedEOF)
	}
	return block, nil
}
