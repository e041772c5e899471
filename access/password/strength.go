package password

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/ccojocar/zxcvbn-go/data"
	"golang.org/x/text/unicode/norm"
)

// This file recognises passwords that are among the first to be guessed: those on the lists of zxcvbn, also
// with digits or signs around them, rows of the keyboard, and names. It unpacks the lists for each check that needs
// them, so they take no memory in between.

const (
	minDifferent = 5  // characters
	minNumber    = 16 // characters of a password without letters
	// A listed word is fine with more than maxAround digits and signs. No listed word is longer than maxListed.
	maxAround, maxListed = 8, 24

	sequences = "012345678901234567890 09876543210 abcdefghijklmnopqrstuvwxyz qwertyuiopasdfghjklzxcvbnm " +
		"1q2w3e4r5t6y q1w2e3r4t5y6 1qaz2wsx3edc qazwsxedcrfvtgb"
	// A part of those is fine with more than maxBesideRow other characters.
	maxBesideRow = 4
)

// lists are those of the library: common passwords first, then words and names.
var lists = []string{"Passwords", "English", "FemaleNames", "MaleNames", "Surnames"}

// ownWords suggest themselves on any wiki.
var ownWords = []string{"erwik", "wiki", "admin", "administrator"}

// isEasy reports whether a user's password is easy to guess.
func isEasy(user, password string) (bool, error) {
	folded := fold(password)
	word := strings.TrimFunc(folded, func(r rune) bool { return !unicode.IsLetter(r) })
	switch {
	case isMonotonous(password), isRow(folded):
		return true, nil
	case word == "":
		return len(folded) < minNumber, nil
	}
	guesses := []string{folded, strings.TrimRight(folded, "0123456789!")}
	if len(folded)-len(word) <= maxAround {
		spelled := strings.NewReplacer("@", "a", "4", "a", "3", "e", "1", "i", "0", "o", "$", "s", "5", "s").Replace(word)
		guesses = append(guesses, word, spelled, once(spelled))
	}
	isGuessed := func(entry string) bool { return slices.Contains(guesses, entry) }
	if isGuessed(fold(user)) || slices.ContainsFunc(ownWords, isGuessed) {
		return true, nil
	}
	if len(word) > maxListed || strings.Contains(word, " ") {
		return false, nil
	}
	return anyListed(isGuessed)
}

// isTrivial reports whether a password is one of the few easy ones that every release has refused. The rules never
// grow, because scripts rely on setting all others.
func isTrivial(user, password string) bool {
	const rows = "012345678901234567890 09876543210 abcdefghijklmnopqrstuvwxyz qwertyuiopasdfghjklzxcvbnm 1q2w3e4r5t6y 1qaz2wsx3edc"
	words := []string{fold(user), "password", "qwerty", "iloveyou", "welcome", "admin", "erwik"}
	folded := fold(password)
	return isMonotonous(password) || strings.Contains(rows, folded) || slices.Contains(words, strings.TrimRight(folded, "0123456789!"))
}

func isMonotonous(password string) bool {
	return len(slices.Compact(slices.Sorted(slices.Values([]rune(password))))) < minDifferent
}

// isRow reports whether a text is a row of the keyboard, with a few characters before or after it.
func isRow(text string) bool {
	for before := range maxBesideRow + 1 {
		end := len(text) - (maxBesideRow - before)
		if before < end && strings.Contains(sequences, text[before:end]) {
			return true
		}
	}
	return false
}

func fold(text string) string { return strings.ToLower(norm.NFKC.String(strings.TrimSpace(text))) }

// once returns the half of a text that says the same twice, and any other text whole.
func once(text string) string {
	half := text[:len(text)/2]
	if half+half == text {
		return half
	}
	return text
}

func anyListed(matches func(entry string) bool) (bool, error) {
	for _, name := range lists {
		entries, err := readList(name)
		if err != nil {
			return false, fmt.Errorf("read the list %s of common passwords: %w", name, err)
		}
		if slices.ContainsFunc(entries, matches) {
			return true, nil
		}
	}
	return false, nil
}

func readList(name string) ([]string, error) {
	encoded, err := data.Asset("data/" + name + ".json")
	if err != nil {
		return nil, err
	}
	var file struct{ List []string }
	err = json.Unmarshal(encoded, &file)
	return file.List, err
}
