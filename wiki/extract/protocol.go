package extract

import (
	"errors"

	"github.com/erwik/erwik/internal/lib/doctext"
)

// Parent and child take turns, in gob over the child's standard input and output.
// The parent sends an order. The child asks for any number of blocks of the file,
// each of which comes in another order, and then replies with the result.

// blockSize is the unit in which the child reads a file.
const blockSize = 64 << 10

type task int

const (
	taskGreet task = iota
	taskCompile
	taskRead
)

// order is a message from the parent.
type order struct {
	Task   task
	Memory int64 // the most that the task may take

	CodeDir string // for taskCompile
	HasRoom bool   // code may be added to CodeDir

	Format doctext.Format // for taskRead
	Size   int64

	Block []byte // what the child has asked for; empty if it cannot be read
}

// reply is a message from the child.
type reply struct {
	WantsBlock bool
	Offset     int64 // of that block

	Text    doctext.Text
	Failure doctext.Failure
	Error   string // what went wrong, if the document is not the cause
}

// resultOf returns the reply that carries text and err to the parent.
func resultOf(text doctext.Text, err error) reply {
	result := reply{Text: text}
	if err != nil && !errors.As(err, &result.Failure) {
		result.Error = err.Error()
	}
	return result
}

func (r reply) err() error {
	switch {
	case r.Failure != "":
		return r.Failure
	case r.Error != "":
		return errors.New(r.Error)
	}
	return nil
}
