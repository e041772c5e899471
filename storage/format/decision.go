package format

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"
)

// QuorumID names a quorum: the voters that order the decisions about main. The first quorum of a mesh
// has term 1. Each recovery after a lost majority begins a new one, which continues from an earlier
// decision.
type QuorumID struct {
	Term    uint64
	First   uint64 // number of its first decision
	Founder NodeID // its first voter
}

// IsZero reports whether q is unset.
func (q QuorumID) IsZero() bool { return q == QuorumID{} }

// String returns the folder of the quorum's decisions.
func (q QuorumID) String() string { return fmt.Sprintf("%d-%d-%s", q.Term, q.First, q.Founder) }

// ParseQuorumID reads exactly what String returns.
func ParseQuorumID(text string) (q QuorumID, err error) {
	fields := strings.SplitN(text, "-", 3)
	if len(fields) != 3 {
		return q, fmt.Errorf("%w: quorum %.80q", ErrInvalid, text)
	}
	q.Term, err = strconv.ParseUint(fields[0], 10, 64)
	if err == nil {
		q.First, err = strconv.ParseUint(fields[1], 10, 64)
	}
	if err == nil {
		q.Founder, err = ParseNodeID(fields[2])
	}
	if err != nil || q.Term == 0 || q.First == 0 || q.String() != text {
		return QuorumID{}, fmt.Errorf("%w: quorum %.80q", ErrInvalid, text)
	}
	return q, nil
}

// LogHead is the place of a commit in a log.
type LogHead struct {
	Log      LogID
	Sequence uint64
	Tip      Hash
}

// Decision is the content of a commit of kind decision. It makes the next commit of the git branch
// main from all commits up to certain places in the logs. Or it adds the commits of a git push. Its
// text has these lines, the last one for each changed log, in ascending order:
//
//	erwik decision 1
//	after <main's newest commit before this decision, or zeros>
//	push <newest commit> <commit of kind push>
//	time <seconds since 1970>             instead of push
//	rules <version of the merge rules>
//	log <log> <sequence> <hash>
//
// A log can have a lower sequence than before, because a ban has revoked later commits.
type Decision struct {
	Quorum QuorumID
	Number uint64 // from 1; a later quorum continues it
	After  Hash
	Push   *Push
	Time   int64
	Rules  uint64
	Logs   []LogHead
	// Result is the newest commit of main after the decision, or zero if the leader has not named it. It is no part
	// of the text, and main does not depend on it; see [Decision.Message].
	Result Hash
}

// Push names a git commit, and the commit of this wiki that holds its objects.
type Push struct{ Tip, Pack Hash }

const decisionHeader = "erwik decision 1\n"

// DecisionPath returns the path of a decision.
func DecisionPath(q QuorumID, number uint64) string {
	return fmt.Sprintf("%s%s/%016d", mainFolder, q, number)
}

// ParseDecisionPath reads exactly what DecisionPath returns.
func ParseDecisionPath(path string) (q QuorumID, number uint64, err error) {
	folder, last, _ := strings.Cut(strings.TrimPrefix(path, mainFolder), "/")
	if q, err = ParseQuorumID(folder); err == nil {
		number, err = strconv.ParseUint(last, 10, 64)
	}
	if err != nil || number == 0 || number < q.First || DecisionPath(q, number) != path {
		return QuorumID{}, 0, fmt.Errorf("%w: path of a decision %.100q", ErrInvalid, path)
	}
	return q, number, nil
}

// QuorumFolder holds the folders of all quorums.
const QuorumFolder = mainFolder

// PushPath returns the path of the objects of a git push.
func PushPath(tip Hash) string { return pushFolder + tip.String() }

// Encode returns the text of the decision.
func (d *Decision) Encode() []byte {
	b := fmt.Appendf(nil, "%safter %s\n", decisionHeader, d.After)
	if d.Push != nil {
		return fmt.Appendf(b, "push %s %s\n", d.Push.Tip, d.Push.Pack)
	}
	b = fmt.Appendf(b, "time %d\nrules %d\n", d.Time, d.Rules)
	for _, l := range d.Logs {
		b = fmt.Appendf(b, "log %s %d %s\n", l.Log, l.Sequence, l.Tip)
	}
	return b
}

// resultPrefix begins the message of a decision that names its result.
const resultPrefix = "decision\n\nResult: "

// Message returns the message of the decision's commit. It holds the result, because the syntax of the text
// is frozen.
func (d *Decision) Message() string {
	if d.Result.IsZero() || d.Push != nil {
		return "decision\n"
	}
	return resultPrefix + d.Result.String() + "\n"
}

// resultIn returns the result of the decision in a commit with some message. Any message is valid.
func (d *Decision) resultIn(message string) Hash {
	if d.Push != nil {
		return d.Push.Tip
	}
	text, named := strings.CutPrefix(message, resultPrefix)
	result, err := ParseHash(strings.TrimSuffix(text, "\n"))
	if !named || err != nil {
		return Hash{}
	}
	return result
}

// ParseDecision reads the decision in c. It accepts only the text that Encode writes.
func ParseDecision(c *Commit, content []byte) (*Decision, error) {
	refuse := func(what string) (*Decision, error) { return nil, fmt.Errorf("%w: decision: %s", ErrInvalid, what) }
	d := &Decision{}
	var err error
	if d.Quorum, d.Number, err = ParseDecisionPath(c.Path); err != nil || len(c.Parents) != 0 {
		return refuse("path or parents")
	}
	text, _ := strings.CutPrefix(string(content), decisionHeader)
	for line := range strings.Lines(text) {
		if err := d.parseLine(strings.Split(strings.TrimSuffix(line, "\n"), " ")); err != nil {
			return refuse(fmt.Sprintf("line %.100q", line))
		}
	}
	if !bytes.Equal(d.Encode(), content) {
		return refuse("not in its one canonical form")
	}
	d.Result = d.resultIn(c.Message)
	return d, nil
}

func (d *Decision) parseLine(fields []string) (err error) {
	if len(fields) < 2 || len(fields) > 4 {
		return ErrInvalid
	}
	fields = append(fields, "", "")
	switch fields[0] {
	case "after":
		d.After, err = ParseHash(fields[1])
	case "push":
		d.Push = &Push{}
		if d.Push.Tip, err = ParseHash(fields[1]); err == nil {
			d.Push.Pack, err = ParseHash(fields[2])
		}
	case "time":
		d.Time, err = strconv.ParseInt(fields[1], 10, 64)
	case "rules":
		d.Rules, err = strconv.ParseUint(fields[1], 10, 64)
	case "log":
		var l LogHead
		if l.Log, err = ParseLogID(fields[1]); err == nil {
			l.Sequence, err = strconv.ParseUint(fields[2], 10, 64)
		}
		if err == nil {
			l.Tip, err = ParseHash(fields[3])
		}
		if err == nil && len(d.Logs) > 0 && d.Logs[len(d.Logs)-1].Log.Compare(l.Log) >= 0 {
			err = ErrInvalid
		}
		d.Logs = append(d.Logs, l)
	default:
		err = ErrInvalid
	}
	return err
}
