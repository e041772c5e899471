package githttp

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/storage/format"
)

// Reasons that git knows and explains.
var (
	// ErrFetchFirst means that main has newer commits, which the client must fetch first.
	ErrFetchFirst = errors.New("fetch first")
	// ErrNotFastForward: the commit does not follow main.
	ErrNotFastForward = errors.New("non-fast-forward")
)

// update is a reference that a push wants to move.
type update struct {
	name     string
	old, new format.Hash
	reason   string // why it is refused
}

func (u *update) refuse(why error) { u.reason = strings.ReplaceAll(why.Error(), "\n", " ") }

// judge refuses what a push can never do.
func (u *update) judge(tip format.Hash) {
	switch {
	case u.new.IsZero():
		u.reason = "deletion prohibited"
	case u.name != branch:
		u.reason = "the wiki has only the branch main"
	case u.old != tip:
		u.reason = ErrFetchFirst.Error()
	}
}

// receive answers a push.
func (h *Handler) receive(ctx context.Context, push Push, in pktReader, out pktWriter, flush *http.ResponseController) error {
	var updates []*update
	var abilities []string
	for {
		kind, line, err := in.next()
		if err != nil {
			return err
		}
		if kind != pktData {
			break
		}
		if strings.HasPrefix(line, "shallow ") {
			continue // the repository has the parents, or refuses the push
		}
		if command, list, first := strings.Cut(line, "\x00"); first {
			line, abilities = command, strings.Fields(list)
		}
		fields := strings.SplitN(line, " ", 3)
		if len(fields) != 3 || len(updates) >= maxUpdates {
			return fmt.Errorf("bad command %.200q", line)
		}
		u := &update{name: fields[2]}
		u.old, err = format.ParseHash(fields[0])
		if u.new, _ = format.ParseHash(fields[1]); err != nil {
			return fmt.Errorf("bad command %.200q", line)
		}
		updates = append(updates, u)
	}
	if len(updates) == 0 {
		return nil // before a large push, git asks like this whether it may push
	}
	bands := slices.Contains(abilities, "side-band-64k")
	report := func(text string) {
		if bands {
			fmt.Fprintln(band{out, bandProgress}, text)
			out.Flush()
			flush.Flush()
		}
	}
	if err := h.apply(ctx, push, updates, slices.Contains(abilities, "atomic"), in, report); err != nil {
		for _, u := range updates { // git would not show a line with ERR here
			u.refuse(err)
		}
	}
	io.Copy(io.Discard, io.LimitReader(in, maxRest)) // an error means that the client has gone
	if slices.ContainsFunc(updates, func(u *update) bool { return u.reason == ErrFetchFirst.Error() }) {
		report("Somebody else was quicker. Run 'git pull', then push again.")
	}
	if slices.Contains(abilities, "report-status") {
		answer(updates, bands, out)
	}
	if bands {
		out.flush()
	}
	return nil
}

const (
	// maxUpdates bounds the references of one push.
	maxUpdates = 1000
	// maxRest bounds how much of a refused pack is read, in bytes. Git shows the reason only after it has sent everything.
	maxRest = 1 << 30
)

// apply moves main, if the push asks for it. It returns an error only if there is no repository now.
func (h *Handler) apply(ctx context.Context, push Push, updates []*update, atomic bool, in pktReader, report func(string)) error {
	if err := h.build(ctx); err != nil {
		return err
	}
	repo, err := h.Repo()
	if err != nil {
		return err
	}
	tip, _ := repo.Tip()
	refused := false
	for _, u := range updates {
		u.judge(tip)
		refused = refused || u.reason != ""
	}
	for _, u := range updates {
		switch {
		case u.reason != "":
		case atomic && refused:
			u.reason = "atomic push failure"
		default:
			err := push(ctx, u.new, in, report)
			if now, _ := repo.Tip(); errors.Is(err, ErrNotFastForward) && now != u.old {
				err = ErrFetchFirst // the branch has moved since the push began
			}
			if err != nil {
				u.refuse(err)
			}
		}
	}
	return nil
}

// answer reports what became of each reference.
func answer(updates []*update, bands bool, out pktWriter) {
	var s strings.Builder
	line := func(format string, args ...any) {
		text := fmt.Sprintf(format, args...)
		fmt.Fprintf(&s, "%04x%s", len(text)+4, text)
	}
	line("unpack ok\n")
	for _, u := range updates {
		if u.reason == "" {
			line("ok %s\n", u.name)
		} else {
			line("ng %s %s\n", u.name, u.reason)
		}
	}
	s.WriteString("0000") // this end of the report is inside the band
	if bands {
		fmt.Fprint(band{out, bandData}, s.String())
	} else {
		out.WriteString(s.String())
	}
}
