// Package words formats counts, durations, sizes and shell arguments for messages.
// The results are for people, and may change; programs read the JSON fields instead.
package words

import (
	"fmt"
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

// Size formats a number of bytes.
func Size(n uint64) string {
	if n >= 1<<30 {
		return fmt.Sprintf("%.1f GiB", float64(n)/(1<<30))
	}
	return fmt.Sprintf("%.1f MiB", float64(n)/(1<<20))
}

// Count formats a count, such as "1 page" or "2 pages".
func Count[T int | int64 | uint64](n T, thing string) string {
	if n != 1 {
		thing += "s"
	}
	return fmt.Sprintf("%d %s", n, thing)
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
