package format

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"
)

const (
	admissionHeader = "erwik signer 1\n"
	sponsorLine     = "joined\n"
	banHeader       = "erwik ban 1\n"
	unbanHeader     = "erwik unban 1\n"
	// maxBanName is the longest name that a ban keeps of its node, in bytes.
	maxBanName = 100
)

// Admission is the content of a commit of kind admit: the owner of the commit's log
// makes Node a member.
type Admission struct {
	Node    NodeID
	Name    string
	Sponsor bool // the owner of the log joined through Node
}

// AdmissionPath returns the path of admissions of a node.
func AdmissionPath(node NodeID) string { return memberFolder + node.String() }

// Encode returns the text of the admission.
func (a Admission) Encode() []byte {
	b := fmt.Appendf(nil, "%sname %.200q\n", admissionHeader, a.Name)
	if a.Sponsor {
		b = append(b, sponsorLine...)
	}
	return b
}

// ParseAdmission reads the admission in c.
func ParseAdmission(c *Commit, content []byte) (a Admission, err error) {
	name, found := strings.CutPrefix(c.Path, memberFolder)
	if a.Node, err = ParseNodeID(name); err != nil || !found || len(c.Parents) != 0 || !strings.HasPrefix(string(content), admissionHeader) {
		return a, fmt.Errorf("%w: not an admission", ErrInvalid)
	}
	_, _ = fmt.Sscanf(string(content[len(admissionHeader):]), "name %q", &a.Name) // an admission is valid without one
	a.Sponsor = strings.HasSuffix(string(content), "\n"+sponsorLine)
	return a, nil
}

// Ban is the content of a commit of kind ban: of the logs of Node, only commits up
// to the given ends remain valid.
type Ban struct {
	Node NodeID
	Name string   // known name of the node
	Ends []LogEnd // in the order of their lines
}

// LogEnd is the last commit of a log, or of one branch of it, that a ban keeps.
type LogEnd struct {
	Nonce    uint64 // nonce of the log's id
	Sequence uint64 // in the log as it was signed
	Tip      Hash
}

// BanPath returns the path of bans of a node.
func BanPath(node NodeID) string { return banFolder + node.String() }

// BanFolder returns what the paths of all bans begin with.
func BanFolder() string { return banFolder }

// IsBanPath reports whether a path is that of a ban.
func IsBanPath(path string) bool { return strings.HasPrefix(path, banFolder) }

// Compare orders ends by the bytes of their lines.
func (e LogEnd) Compare(o LogEnd) int { return bytes.Compare(e.line(), o.line()) }

func (e LogEnd) line() []byte {
	return fmt.Appendf(nil, "log %016x %d %s\n", e.Nonce, e.Sequence, e.Tip)
}

// Encode returns the text of the ban.
func (b Ban) Encode() []byte {
	text := fmt.Appendf(nil, "%sname %q\n", banHeader, b.Name[:min(len(b.Name), maxBanName)])
	for _, e := range b.Ends {
		text = append(text, e.line()...)
	}
	return text
}

// ParseBan reads the ban in c. It accepts only the text that Encode writes.
func ParseBan(c *Commit, content []byte) (b Ban, err error) {
	refuse := func(what string) (Ban, error) { return b, fmt.Errorf("%w: ban: %s", ErrInvalid, what) }
	name, found := strings.CutPrefix(c.Path, banFolder)
	if !found || len(c.Parents) != 0 {
		return refuse("path or parents")
	}
	if b.Node, err = ParseNodeID(name); err != nil || b.Node == c.Log.Node {
		return refuse("path names no other node")
	}
	text, found := strings.CutPrefix(string(content), banHeader)
	line, text, _ := strings.Cut(text, "\n")
	if b.Name, err = strconv.Unquote(strings.TrimPrefix(line, "name ")); !found || err != nil {
		return refuse("version or name")
	}
	for text != "" {
		line, text, _ = strings.Cut(text, "\n")
		end, err := parseLogEnd(line)
		if err != nil {
			return b, err
		}
		if len(b.Ends) > 0 && b.Ends[len(b.Ends)-1].Compare(end) >= 0 {
			return refuse("lines are not in order")
		}
		b.Ends = append(b.Ends, end)
	}
	if !bytes.Equal(b.Encode(), content) {
		return refuse("not in its one canonical form")
	}
	return b, nil
}

func parseLogEnd(line string) (e LogEnd, err error) {
	fields := strings.Split(line, " ")
	if len(fields) != 4 || len(fields[3]) != 2*len(e.Tip) {
		return e, fmt.Errorf("%w: ban: line %.80q", ErrInvalid, line)
	}
	if e.Nonce, err = strconv.ParseUint(fields[1], 16, 64); err == nil {
		e.Sequence, err = strconv.ParseUint(fields[2], 10, 64)
	}
	if err == nil {
		_, err = hex.Decode(e.Tip[:], []byte(fields[3]))
	}
	if err != nil || e.Sequence == 0 {
		return e, fmt.Errorf("%w: ban: line %.80q", ErrInvalid, line)
	}
	return e, nil
}

// Unban is the content of a commit of kind unban: it takes bans of a node back.
type Unban struct {
	Node NodeID
	Bans []Hash // in ascending order
}

// Encode returns the text of the unban.
func (u Unban) Encode() []byte {
	text := []byte(unbanHeader)
	for _, h := range u.Bans {
		text = fmt.Appendf(text, "ban %s\n", h)
	}
	return text
}

// ParseUnban reads the unban in c. It accepts only the text that Encode writes.
func ParseUnban(c *Commit, content []byte) (u Unban, err error) {
	name, found := strings.CutPrefix(c.Path, banFolder)
	if u.Node, err = ParseNodeID(name); err != nil || !found || len(c.Parents) != 0 {
		return u, fmt.Errorf("%w: unban: path or parents", ErrInvalid)
	}
	for line := range strings.Lines(strings.TrimPrefix(string(content), unbanHeader)) {
		h, err := ParseHash(strings.TrimPrefix(strings.TrimSuffix(line, "\n"), "ban "))
		if err != nil || len(u.Bans) > 0 && u.Bans[len(u.Bans)-1].Compare(h) >= 0 {
			return u, fmt.Errorf("%w: unban: line %.80q", ErrInvalid, line)
		}
		u.Bans = append(u.Bans, h)
	}
	if len(u.Bans) == 0 || !bytes.Equal(u.Encode(), content) {
		return u, fmt.Errorf("%w: unban: not in its one canonical form", ErrInvalid)
	}
	return u, nil
}
