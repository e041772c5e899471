// Package lazyregexp compiles a regular expression at its first use. The program has hundreds of them in variables of
// its packages, and most commands need none.
package lazyregexp

import (
	"io"
	"regexp"
	"sync"
	"testing"
)

// Regexp is a regular expression. Its methods may be called concurrently.
type Regexp struct {
	text     string
	compiled func() *regexp.Regexp
}

// New is [regexp.MustCompile], put off until the first use. In a test it compiles at once, so that a wrong expression
// fails every test of its package.
func New(text string) *Regexp {
	r := &Regexp{text, sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(text) })}
	if testing.Testing() {
		r.compiled()
	}
	return r
}

// Compiled returns the expression for a library that needs it so.
func (r *Regexp) Compiled() *regexp.Regexp { return r.compiled() }

// String returns the source text, and compiles nothing.
func (r *Regexp) String() string { return r.text }

// The following methods pass the call on to [regexp.Regexp].

func (r *Regexp) Find(b []byte) []byte {
	return r.compiled().Find(b)
}

func (r *Regexp) FindAllIndex(b []byte, n int) [][]int {
	return r.compiled().FindAllIndex(b, n)
}

func (r *Regexp) FindAllString(s string, n int) []string {
	return r.compiled().FindAllString(s, n)
}

func (r *Regexp) FindAllStringIndex(s string, n int) [][]int {
	return r.compiled().FindAllStringIndex(s, n)
}

func (r *Regexp) FindAllStringSubmatch(s string, n int) [][]string {
	return r.compiled().FindAllStringSubmatch(s, n)
}

func (r *Regexp) FindAllStringSubmatchIndex(s string, n int) [][]int {
	return r.compiled().FindAllStringSubmatchIndex(s, n)
}

func (r *Regexp) FindAllSubmatchIndex(b []byte, n int) [][]int {
	return r.compiled().FindAllSubmatchIndex(b, n)
}

func (r *Regexp) FindIndex(b []byte) []int {
	return r.compiled().FindIndex(b)
}

func (r *Regexp) FindReaderIndex(text io.RuneReader) []int {
	return r.compiled().FindReaderIndex(text)
}

func (r *Regexp) FindString(s string) string {
	return r.compiled().FindString(s)
}

func (r *Regexp) FindStringIndex(s string) []int {
	return r.compiled().FindStringIndex(s)
}

func (r *Regexp) FindStringSubmatch(s string) []string {
	return r.compiled().FindStringSubmatch(s)
}

func (r *Regexp) FindStringSubmatchIndex(s string) []int {
	return r.compiled().FindStringSubmatchIndex(s)
}

func (r *Regexp) FindSubmatch(b []byte) [][]byte {
	return r.compiled().FindSubmatch(b)
}

func (r *Regexp) FindSubmatchIndex(b []byte) []int {
	return r.compiled().FindSubmatchIndex(b)
}

func (r *Regexp) Match(b []byte) bool {
	return r.compiled().Match(b)
}

func (r *Regexp) MatchString(s string) bool {
	return r.compiled().MatchString(s)
}

func (r *Regexp) NumSubexp() int {
	return r.compiled().NumSubexp()
}

func (r *Regexp) ReplaceAll(b, by []byte) []byte {
	return r.compiled().ReplaceAll(b, by)
}

func (r *Regexp) ReplaceAllFunc(b []byte, by func([]byte) []byte) []byte {
	return r.compiled().ReplaceAllFunc(b, by)
}

func (r *Regexp) ReplaceAllLiteralString(s, by string) string {
	return r.compiled().ReplaceAllLiteralString(s, by)
}

func (r *Regexp) ReplaceAllString(s, by string) string {
	return r.compiled().ReplaceAllString(s, by)
}

func (r *Regexp) ReplaceAllStringFunc(s string, by func(string) string) string {
	return r.compiled().ReplaceAllStringFunc(s, by)
}

func (r *Regexp) Split(s string, n int) []string {
	return r.compiled().Split(s, n)
}
