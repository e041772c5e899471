// Package subject checks and compares the names that rights refer to: NATS subjects, their patterns, and buckets.
// In a pattern, the token * stands for one token, and a final > for one or more.
package subject

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

const (
	// MaxLength bounds a subject, in bytes.
	MaxLength = 255
	// MaxTokens bounds the parts of a subject.
	MaxTokens = 32
	maxBucket = 64
	maxLimits = 32
)

// Patterns with a meaning of their own.
const (
	Wiki    = "wiki.>"   // only nodes publish here
	Inboxes = "_INBOX.>" // replies to requests
	System  = "$SYS.>"   // closed to clients
)

// CheckPattern returns an error unless s can be subscribed to.
func CheckPattern(s string) error {
	tokens := strings.Split(s, ".")
	switch {
	case len(s) > MaxLength || len(tokens) > MaxTokens:
		return fmt.Errorf("%.40q… has more than %d bytes or %d tokens", s, MaxLength, MaxTokens)
	case !utf8.ValidString(s) || strings.ContainsFunc(s, unicode.IsSpace) || strings.ContainsFunc(s, unicode.IsControl):
		return fmt.Errorf("%q has a space or a control character, or is not UTF-8", s)
	case slices.Contains(tokens, ""):
		return fmt.Errorf("%q has an empty token; want a subject such as orders.new", s)
	}
	for i, token := range tokens {
		if len(token) > 1 && strings.ContainsAny(token, "*>") || token == ">" && i < len(tokens)-1 {
			return fmt.Errorf("%q: * must be a whole token, and > the whole last one", s)
		}
	}
	return nil
}

// Check returns an error unless s can be published to.
func Check(s string) error {
	if strings.ContainsAny(s, "*>") {
		return fmt.Errorf("%.80q has a wildcard, so nothing can be published to it", s)
	}
	return CheckPattern(s)
}

// CheckRooted is CheckPattern for a pattern that must not catch replies or the subjects of NATS itself.
func CheckRooted(s string) error {
	if strings.IndexAny(s, "*>$") == 0 || Overlap(s, Inboxes) {
		return fmt.Errorf("%.80q must begin with a word such as orders, not with a wildcard, $ or _INBOX", s)
	}
	return CheckPattern(s)
}

// Covers reports whether pattern matches all that s matches.
func Covers(pattern, s string) bool {
	for {
		p, restP, moreP := strings.Cut(pattern, ".")
		t, restS, moreS := strings.Cut(s, ".")
		switch {
		case p == ">":
			return true
		case t == ">", p != "*" && p != t:
			return false
		case !moreP || !moreS:
			return moreP == moreS
		}
		pattern, s = restP, restS
	}
}

// AnyCovers reports whether one of the patterns covers s.
func AnyCovers(patterns []string, s string) bool {
	return slices.ContainsFunc(patterns, func(p string) bool { return Covers(p, s) })
}

// Overlap reports whether some subject matches both patterns.
func Overlap(a, b string) bool {
	for {
		x, restA, moreA := strings.Cut(a, ".")
		y, restB, moreB := strings.Cut(b, ".")
		switch {
		case x == ">" || y == ">":
			return true
		case x != y && x != "*" && y != "*":
			return false
		case !moreA || !moreB:
			return moreA == moreB
		}
		a, b = restA, restB
	}
}

// CheckBucket returns an error for an invalid name of a bucket.
func CheckBucket(name string) error {
	const allowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-"
	if name == "" || len(name) > maxBucket || strings.Trim(name, allowed) != "" {
		return fmt.Errorf("%.80q is no name of a bucket; want up to %d of A-Z, a-z, 0-9, _ and -", name, maxBucket)
	}
	return nil
}

// CheckLimits checks the patterns and buckets to which a token or a guest is limited.
func CheckLimits(patterns, buckets []string) error {
	if max(len(patterns), len(buckets)) > maxLimits {
		return fmt.Errorf("want at most %d of each", maxLimits)
	}
	for _, p := range patterns {
		if err := CheckPattern(p); err != nil {
			return err
		}
	}
	for _, name := range buckets {
		if err := CheckBucket(name); err != nil {
			return err
		}
	}
	return nil
}
