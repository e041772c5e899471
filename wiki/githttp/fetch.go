package githttp

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/wiki/gitrepo"
)

// fetcher answers one request of a client that fetches.
type fetcher struct {
	repo    *gitrepo.Repo
	in      pktReader
	out     pktWriter
	want    gitrepo.Fetch
	offsets bool
	banded  bool   // the whole response has side bands
	warning string // git prints it before the pack
	done    bool   // the client has listed all that it has
	inPack  bool   // a pack with side bands has begun
}

// line writes a line of the response, outside of the pack.
func (f *fetcher) line(format string, args ...any) {
	if f.banded {
		fmt.Fprintf(band{f.out, bandData}, format, args...)
	} else {
		f.out.line(format, args...)
	}
}

// v2 answers the command fetch of protocol 2.
func (f *fetcher) v2(args []string) error {
	for _, arg := range args {
		if err := f.arg(arg); err != nil {
			return err
		}
	}
	if !f.done {
		f.line("acknowledgments\n")
		if len(f.want.Haves) == 0 {
			f.line("NAK\n")
		}
		for _, h := range f.want.Haves {
			f.line("ACK %s\n", h)
		}
		if !f.repo.Ready(&f.want) {
			f.out.flush()
			return nil
		}
		f.line("ready\n")
		f.out.delimiter()
	}
	cut, err := f.repo.Cut(&f.want)
	if err != nil {
		return err
	}
	if f.want.Deepens() {
		f.line("shallow-info\n")
		f.writeCut(cut)
		f.out.delimiter()
	}
	return f.pack(cut, true, "packfile\n")
}

// pack sends the objects, after a title if there is one.
func (f *fetcher) pack(cut gitrepo.Cut, bands bool, title string) error {
	pack, err := f.repo.Select(&f.want, cut)
	if err != nil {
		return err
	}
	if title != "" {
		f.line("%s", title)
	}
	if !bands {
		return pack.Write(f.out, f.offsets)
	}
	f.inPack = true
	if f.warning != "" {
		f.out.line("%c%s\n", bandProgress, f.warning)
	}
	if err := pack.Write(band{f.out, bandData}, f.offsets); err != nil {
		return err
	}
	f.out.flush()
	return nil
}

func (f *fetcher) writeCut(cut gitrepo.Cut) {
	for _, h := range cut.Added {
		f.line("shallow %s", h)
	}
	for _, h := range cut.Removed {
		f.line("unshallow %s", h)
	}
}

// arg reads a line that both protocols share.
func (f *fetcher) arg(line string) (err error) {
	key, value, _ := strings.Cut(line, " ")
	switch key {
	case "want":
		// The branch may have moved since the client has listed it, so a want need not be the tip.
		h, err := format.ParseHash(value)
		if err != nil || !f.repo.Has(h) {
			// The warning says why a build has not reached the tip that the client was told.
			return errors.New(strings.TrimSpace(fmt.Sprintf("upload-pack: not our ref %.60s\n%s", value, f.warning)))
		}
		f.want.Wants = append(f.want.Wants, h)
	case "have":
		f.have(value)
	case "shallow":
		if h, err := format.ParseHash(value); err == nil {
			f.want.Shallow = append(f.want.Shallow, h)
		}
	case "deepen":
		f.want.Depth, err = strconv.Atoi(value)
	case "deepen-since":
		f.want.Since, err = strconv.ParseInt(value, 10, 64)
	case "deepen-not":
		tip, _ := f.repo.Tip()
		if value != "main" && value != branch {
			return fmt.Errorf("git upload-pack: deepen-not is not a ref: %.200s", value)
		}
		f.want.Not = append(f.want.Not, tip)
	case "deepen-relative":
		f.want.Relative = true
	case "thin-pack":
		f.want.Thin = true
	case "ofs-delta":
		f.offsets = true
	case sidebandAll:
		f.banded = true
	case "done":
		f.done = true
	}
	return err
}

// have notes a commit of the client, and reports whether the repository has it.
func (f *fetcher) have(value string) bool {
	h, err := format.ParseHash(value)
	known := err == nil && f.repo.Has(h)
	if known {
		f.want.Haves = append(f.want.Haves, h)
	}
	return known
}

// v0 answers one round of protocol 0. In every round, the client repeats its wants and all that
// both are known to have.
func (f *fetcher) v0() error {
	abilities := make(map[string]bool)
	for {
		kind, line, err := f.in.next()
		if err != nil {
			return err
		}
		if kind != pktData {
			break
		}
		if len(f.want.Wants) == 0 && strings.HasPrefix(line, "want ") && len(line) > 45 {
			for _, name := range strings.Fields(line[45:]) {
				abilities[name] = true
			}
			f.want.Thin, f.offsets, f.want.Relative = abilities["thin-pack"], abilities["ofs-delta"], abilities["deepen-relative"]
			line = line[:45]
		}
		if err := f.arg(line); err != nil {
			return err
		}
	}
	if len(f.want.Wants) == 0 {
		return nil
	}
	cut, err := f.repo.Cut(&f.want)
	if err != nil {
		return err
	}
	if f.want.Deepens() {
		f.writeCut(cut)
		f.out.flush()
	}
	if complete, err := f.negotiate(abilities); !complete {
		return err
	}
	return f.pack(cut, abilities["side-band-64k"], "")
}

// negotiate answers what the client has, as git's upload-pack does. It returns true if the pack
// follows.
func (f *fetcher) negotiate(abilities map[string]bool) (complete bool, err error) {
	detailed, multi := abilities["multi_ack_detailed"], abilities["multi_ack_detailed"] || abilities["multi_ack"]
	last := ""
	common, other, ready, first := false, false, false, true
	for ; ; first = false {
		kind, line, err := f.in.next()
		if err != nil {
			return false, err
		}
		have, isHave := strings.CutPrefix(line, "have ")
		switch {
		case kind == pktEnd && first: // the client only wanted to know the shallow commits
			return false, nil
		case kind != pktData:
			if detailed && common && !other && f.repo.Ready(&f.want) {
				ready = true
				f.out.line("ACK %s ready\n", last)
			}
			if len(f.want.Haves) == 0 || multi {
				f.out.line("NAK\n")
			}
			if abilities["no-done"] && ready {
				f.out.line("ACK %s\n", last)
				return true, nil
			}
			if _, err := f.in.Peek(1); err != nil { // the end of this round
				return false, nil
			}
			common, other = false, false
		case isHave && f.have(have):
			common, last = true, have
			switch {
			case detailed:
				f.out.line("ACK %s common\n", have)
			case multi:
				f.out.line("ACK %s continue\n", have)
			case len(f.want.Haves) == 1:
				f.out.line("ACK %s\n", have)
			}
		case isHave:
			if other = true; !multi || !ready && !f.repo.Ready(&f.want) {
				continue
			}
			if detailed {
				ready = true
				f.out.line("ACK %.40s ready\n", have)
			} else {
				f.out.line("ACK %.40s continue\n", have)
			}
		case line == "done":
			if len(f.want.Haves) == 0 {
				f.out.line("NAK\n")
			} else if multi {
				f.out.line("ACK %s\n", last)
			}
			return true, nil
		default:
			return false, fmt.Errorf("unexpected line %.80q", line)
		}
	}
}
