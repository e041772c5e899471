// Package words formats counts, durations, sizes and shell arguments for messages.
// The results are for people, and may change; programs read the JSON fields instead.
package words

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Duration formats a duration.
func Duration(d time.Duration) string {
	switch {
	case d < 10*time.Second:
		return fmt.Sprintf("%.1fs", d.Seconds())
	case d < time.Hour:
		return d.Round(time.Second).String()
	}
	return d.Round(time.Minute).String()
}

// Size formats a number of bytes, such as "12 bytes" or "1.5 MiB".
func Size[T int | int64 | uint64](n T) string {
	switch {
	case n < 1<<10:
		return Count(n, "byte")
	case n < 1<<20:
		return fmt.Sprintf("%.1f KiB", float64(n)/(1<<10))
	case n < 1<<30:
		return fmt.Sprintf("%.1f MiB", float64(n)/(1<<20))
	}
	return fmt.Sprintf("%.1f GiB", float64(n)/(1<<30))
}

// Count formats a count, such as "1 page" or "2 pages".
func Count[T int | int64 | uint64](n T, thing string) string {
	if n != 1 {
		thing += "s"
	}
	return fmt.Sprintf("%d %s", n, thing)
}

// maxListed is how many names List spells out.
const maxListed = 10

// List formats names, such as "a, b, c and 7 more".
func List(names []string) string { return ListOf(names, len(names)) }

// ListOf is List for the first names of a total.
func ListOf(names []string, total int) string {
	names = names[:min(len(names), maxListed)]
	if total <= len(names) {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names, ", "), total-len(names))
}

// Quote quotes a name for the shell.
func Quote(name string) string {
	if strings.ContainsAny(name, " \t'\"\\$`&|;<>()*?[]{}#~!%") {
		return "'" + strings.ReplaceAll(name, "'", `'\''`) + "'"
	}
	return name
}

// Unquote returns the name that Quote has quoted.
func Unquote(text string) string {
	if inner, ok := strings.CutPrefix(text, "'"); ok {
		return strings.ReplaceAll(strings.TrimSuffix(inner, "'"), `'\''`, "'")
	}
	return text
}

// OrDash returns a dash for an empty table cell.
func OrDash(text string) string {
	if text == "" {
		return "-"
	}
	return text
}

// ParseSize reads a size such as 64MiB, and returns 0 for an invalid one. As in Docker, MB means MiB.
func ParseSize(text string) int64 {
	text = strings.ToLower(text)
	number := strings.TrimRight(text, "kmgib")
	units := map[string]float64{
		"": 1, "k": 1 << 10, "ki": 1 << 10, "m": 1 << 20, "mi": 1 << 20, "g": 1 << 30, "gi": 1 << 30,
	}
	n, err := strconv.ParseFloat(strings.TrimSpace(number), 64)
	if size := n * units[strings.TrimSuffix(text[len(number):], "b")]; err == nil && size > 0 && size < 1<<50 {
		return int64(size)
	}
	return 0
}
