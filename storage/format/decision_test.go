package format

import (
	"bytes"
	"strings"
	"testing"
)

// TestDecision holds the text of decisions, and refuses every other form of it.
func TestDecision(t *testing.T) {
	node := NodeID{1, 2, 3}
	quorum := QuorumID{Term: 2, First: 7, Founder: node}
	logs := &Decision{
		Quorum: quorum, Number: 12, After: Hash{0xab}, Time: 1790000000, Rules: 3,
		Logs: []LogHead{{LogID{node, 1}, 42, Hash{1}}, {LogID{node, 2}, 0, Hash{}}},
	}
	push := &Decision{Quorum: quorum, Number: 7, After: Hash{0xab}, Push: &Push{Hash{5}, Hash{6}}}
	const id = "aebagaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"
	zeros := strings.Repeat("0", 38)
	for d, want := range map[*Decision]string{
		logs: "erwik decision 1\nafter ab" + zeros + "\ntime 1790000000\nrules 3\n" +
			"log " + id + ".0000000000000001 42 01" + zeros + "\nlog " + id + ".0000000000000002 0 00" + zeros + "\n",
		push: "erwik decision 1\nafter ab" + zeros + "\npush 05" + zeros + " 06" + zeros + "\n",
	} {
		text := d.Encode()
		if string(text) != want {
			t.Errorf("encoded:\n%s\nwant:\n%s", text, want)
		}
		c := &Commit{Kind: KindDecision, Path: DecisionPath(quorum, d.Number)}
		got, err := ParseDecision(c, text)
		if err != nil || !bytes.Equal(got.Encode(), text) || got.Number != d.Number || got.Quorum != quorum {
			t.Errorf("parsed %+v, %v", got, err)
		}
		for i := range text {
			changed := bytes.Clone(text)
			changed[i] ^= 0x10
			if other, err := ParseDecision(c, changed); err == nil && !bytes.Equal(other.Encode(), changed) {
				t.Errorf("byte %d: another form is accepted", i)
			}
		}
		for _, path := range []string{DecisionPath(quorum, 6), ".erwik/main/x/1", DecisionPath(quorum, d.Number) + "0"} {
			if _, err := ParseDecision(&Commit{Kind: KindDecision, Path: path}, text); err == nil {
				t.Errorf("path %s is accepted", path)
			}
		}
	}
}

func TestResultOfDecision(t *testing.T) {
	d := &Decision{Quorum: QuorumID{Term: 1, First: 1}, Number: 1, Result: Hash{0xab}}
	named := "decision\n\nResult: ab" + strings.Repeat("0", 38) + "\n"
	if got := d.Message(); got != named {
		t.Errorf("the message is %q", got)
	}
	for message, want := range map[string]Hash{named: d.Result, "decision\n": {}, named[:30]: {}, d.Result.String(): {}} {
		c := &Commit{Kind: KindDecision, Path: DecisionPath(d.Quorum, 1), Message: message}
		if got, err := ParseDecision(c, d.Encode()); err != nil || got.Result != want {
			t.Errorf("%q: %+v, %v", message, got, err)
		}
	}
}
