package mediawiki

import (
	"net/netip"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

func isAddress(s string) bool {
	_, err := netip.ParseAddr(strings.TrimSpace(s))
	return err == nil
}

// isAnonymous reports whether a title is about the editor at an IP address.
func isAnonymous(t title) bool {
	first, rest, _ := strings.Cut(t.text, "/")
	switch t.namespace {
	case nsUser, nsUserTalk:
		return isAddress(first)
	case nsSpecial: // such as Contributions/192.0.2.1
		return isAddress(rest)
	}
	return false
}

var (
	// addressLink matches a link that may be part of an anonymous signature.
	addressLink = lazyregexp.New(`\[\[([^\[\]|\n]+[:/][0-9A-Fa-f]*[.:][0-9A-Fa-f.:]+)(?:\|[^\[\]\n]*)?\]\]`)
	// unsigned matches the template with which others sign for an editor.
	unsigned = lazyregexp.New(`(?i)\{\{\s*unsign[^{}]*\}\}`)
	// addressLike matches what may be an IP address.
	addressLike = lazyregexp.New(`\b(?:\d{1,3}(?:\.\d{1,3}){3}|[0-9A-Fa-f]{1,4}(?::[0-9A-Fa-f]{0,4}){2,7})\b`)
	// summaryLink matches a link, with the words that it shows as the group.
	summaryLink = lazyregexp.New(`\[\[(?:[^\[\]|]*\|)?([^\[\]]*)\]\]`)
)

// withoutSignatures replaces the addresses that name editors. Others are what the page is about.
func (s *Site) withoutSignatures(text string) string {
	text = addressLink.ReplaceAllStringFunc(text, func(written string) string {
		target := addressLink.FindStringSubmatch(written)[1]
		if isAnonymous(s.link(target).title) {
			return "anonymous"
		}
		return written
	})
	return unsigned.ReplaceAllStringFunc(text, func(call string) string { return withoutAddresses(call, isAddress) })
}

// summary returns the comment of a revision as plain text, without the addresses of editors.
func (s *Site) summary(comment string, editors map[string]bool) string {
	comment = summaryLink.ReplaceAllString(s.withoutSignatures(comment), "$1")
	return withoutAddresses(comment, func(address string) bool { return editors[address] })
}

func withoutAddresses(text string, hide func(address string) bool) string {
	return addressLike.ReplaceAllStringFunc(text, func(address string) string {
		if hide(address) {
			return "anonymous"
		}
		return address
	})
}
