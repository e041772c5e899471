package githttp

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"strconv"
)

// pktKind is the kind of a pkt-line.
type pktKind int

const (
	pktData pktKind = iota
	pktFlush
	pktDelimiter
	pktEnd // of the request
)

const maxPkt = 65516 // bytes of a line, without its length

type pktReader struct{ *bufio.Reader }

// next returns a line without its line feed.
func (r pktReader) next() (kind pktKind, line string, err error) {
	var length [4]byte
	if _, err = io.ReadFull(r, length[:]); err == io.EOF {
		return pktEnd, "", nil
	} else if err != nil {
		return 0, "", err
	}
	n, err := strconv.ParseUint(string(length[:]), 16, 16)
	switch {
	case err != nil || n == 2 || n == 3 || n > maxPkt+4:
		return 0, "", fmt.Errorf("bad length %q of a pkt-line", length)
	case n == 0:
		return pktFlush, "", nil
	case n == 1:
		return pktDelimiter, "", nil
	}
	b := make([]byte, n-4)
	if _, err = io.ReadFull(r, b); err != nil {
		return 0, "", io.ErrUnexpectedEOF
	}
	return pktData, string(bytes.TrimSuffix(b, []byte("\n"))), nil
}

// pktWriter writes pkt-lines. Errors are found by Flush.
type pktWriter struct{ *bufio.Writer }

func (w pktWriter) line(format string, args ...any) {
	s := fmt.Sprintf(format, args...)
	fmt.Fprintf(w, "%04x%s", len(s)+4, s)
}

func (w pktWriter) flush()     { w.WriteString("0000") }
func (w pktWriter) delimiter() { w.WriteString("0001") }

// The channels of side-band-64k.
const (
	bandData     = 1
	bandProgress = 2
	bandError    = 3
)

// band writes one channel of a response.
type band struct {
	w       pktWriter
	channel byte
}

func (b band) Write(p []byte) (int, error) {
	n := len(p)
	for len(p) > 0 {
		part := p[:min(len(p), maxPkt-1)]
		fmt.Fprintf(b.w, "%04x%c", len(part)+5, b.channel)
		if _, err := b.w.Write(part); err != nil {
			return 0, err
		}
		p = p[len(part):]
	}
	return n, nil
}
