package voucher

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/storage/format"
)

func tipOf(nonce uint64) Tip {
	return Tip{Log: format.LogID{Node: format.NodeID{1}, Nonce: nonce}, Sequence: math.MaxUint64, Hash: format.Hash{2}}
}

func envelopeOf(t testing.TB, value string) []byte {
	t.Helper()
	content, err := (&format.Envelope{Key: "k", Clock: 1, Value: []byte(value)}).Encode()
	if err != nil {
		t.Fatal(err)
	}
	return content
}

const storedValue = `{"tips":[{"log":"aeaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa.0000000000000007",` +
	`"sequence":18446744073709551615,"hash":"0200000000000000000000000000000000000000","revoked":true}]}`

func TestFormatStays(t *testing.T) {
	tip := tipOf(7)
	tip.Revoked = true
	records, err := Encode([]Tip{tip})
	if err != nil || len(records) != 1 {
		t.Fatalf("%d records, %v", len(records), err)
	}
	if !strings.HasSuffix(string(records[0].Content), storedValue) || !strings.HasPrefix(records[0].Path, ".erwik/records/voucher/") {
		t.Errorf("%s holds %q", records[0].Path, records[0].Content)
	}
}

func TestManyTipsFillSeveralRecords(t *testing.T) {
	var tips []Tip
	for nonce := range uint64(2*maxTips + 1) {
		tip := tipOf(nonce)
		tip.Revoked = nonce <= maxTips
		tips = append(tips, tip)
	}
	records, err := Encode(tips)
	if err != nil || len(records) != 3 {
		t.Fatalf("%d records, %v", len(records), err)
	}
	var got []Tip
	for _, record := range records {
		part, err := Parse(record.Content)
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, part...)
	}
	if !slices.Equal(got, slices.Concat(tips[maxTips+1:], tips[:maxTips+1])) {
		t.Error("the records do not hold the valid tips, and then the revoked ones")
	}
}

func TestParseRefusesIncompleteTips(t *testing.T) {
	for _, value := range []string{``, `[]`, `{"tips":[{}]}`, strings.Replace(storedValue, "18446744073709551615", "0", 1)} {
		tips, err := Parse(envelopeOf(t, value))
		if err == nil {
			t.Errorf("%s gives %v", value, tips)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add(envelopeOf(f, storedValue))
	f.Add(envelopeOf(f, `{"tips":[],"later":1}`))
	f.Fuzz(func(t *testing.T, content []byte) {
		tips, err := Parse(content)
		if err != nil {
			return
		}
		_, err = Encode(tips)
		if err != nil {
			t.Errorf("tips that were read cannot be written: %v", err)
		}
	})
}
