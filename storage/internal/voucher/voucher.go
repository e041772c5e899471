// Package voucher reads and writes the records in which a member says that logs of other keys belong to the wiki.
//
// A voucher is a record of the type "voucher". Its key is a hash of its value, so it never changes. The value is JSON:
//
//	{"tips":[{"log":"<node>.<nonce>","sequence":12,"hash":"<commit>"},{…,"revoked":true}]}
package voucher

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/erwik/erwik/storage/format"
)

const (
	recordType = "voucher"
	// maxTips is how many tips Encode puts into one record. They take at most 180 bytes each.
	maxTips = 1000
)

// Tip stands for a log from its first commit up to one commit.
type Tip struct {
	Log      format.LogID `json:"log"`      // as it was signed, never a branch
	Sequence uint64       `json:"sequence"` // likewise
	Hash     format.Hash  `json:"hash"`
	// Revoked means that a ban had revoked this commit. It and those before it are stored, but only those count
	// that lead to another tip.
	Revoked bool `json:"revoked,omitempty"`
}

type value struct {
	Tips []Tip `json:"tips"`
}

// Record is the path and the content of a commit of kind record.
type Record struct {
	Path    string
	Content []byte
}

// Folder begins the paths of all vouchers.
func Folder() string { return format.RecordFolder(recordType) }

// Encode returns the vouchers for some tips. Valid tips come before revoked ones, so that a node which has received
// only the first records takes no valid commit for a revoked one.
func Encode(tips []Tip) ([]Record, error) {
	var valid, revoked []Tip
	for _, tip := range tips {
		if tip.Revoked {
			revoked = append(revoked, tip)
		} else {
			valid = append(valid, tip)
		}
	}
	var records []Record
	for part := range slices.Chunk(slices.Concat(valid, revoked), maxTips) {
		record, err := encodeRecord(part)
		if err != nil {
			return nil, fmt.Errorf("encode voucher: %w", err)
		}
		records = append(records, record)
	}
	return records, nil
}

func encodeRecord(tips []Tip) (Record, error) {
	text, err := json.Marshal(value{tips})
	if err != nil {
		return Record{}, err
	}
	sum := sha256.Sum256(text)
	envelope := format.Envelope{Key: hex.EncodeToString(sum[:16]), Clock: 1, Value: text}
	content, err := envelope.Encode()
	return Record{format.RecordPath(recordType, envelope.Key), content}, err
}

// Parse returns the tips in the content of a voucher. It ignores unknown fields.
func Parse(content []byte) ([]Tip, error) {
	envelope, err := format.ParseEnvelope(content)
	if err != nil {
		return nil, err
	}
	var v value
	err = json.Unmarshal(envelope.Value, &v)
	if err != nil {
		return nil, fmt.Errorf("%w: voucher: %w", format.ErrInvalid, err)
	}
	for _, tip := range v.Tips {
		if tip.Log.IsZero() || tip.Sequence == 0 || tip.Hash.IsZero() {
			return nil, fmt.Errorf("%w: voucher: a tip lacks its log, sequence or hash", format.ErrInvalid)
		}
	}
	return v.Tips, nil
}
