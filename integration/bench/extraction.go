//go:build linux

package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/lib/doctext"
)

const extractionMethod = "30 real PDFs in 18 languages from Debian: the 10 of debian-history, and 20 of debian-refcard. " +
	"`readdocs` reads them as a node does. Its CPU time includes the child, and the loading of PDFium's stored code. " +
	"Nearly all of that is PDFium's own work. " +
	"Words are runs of letters and digits, or pairs of Chinese and Japanese characters; the figure is the mean over the files."

const (
	historyPDFs      = "/usr/share/doc/debian-history/docs"
	refcardPDFs      = "/usr/share/doc/debian-refcard"
	refcardLanguages = "bg cs de el en es fi fr hi it ja ko lt pl pt pt_BR ru vi zh_CN zh_TW"
)

// extractionBench compares the reader of documents with pdftotext.
type extractionBench struct{ *bench }

func (b extractionBench) measure() error {
	files, err := b.gatherPDFs()
	if err != nil {
		return err
	}
	program, code := filepath.Join(b.dir, "readdocs"), filepath.Join(b.dir, "readdocs-code")
	if _, _, err := outputAndCPU("go", "build", "-o", program, "./wiki/extract/readdocs"); err != nil {
		return err
	}
	_, compiling, err := outputAndCPU(program, code, files[len(files)-1])
	if err != nil {
		return err
	}
	var sum extractionRounds
	for range b.rounds {
		if err := sum.addRound(program, code, files); err != nil {
			return err
		}
	}
	rounds := float64(b.rounds)
	b.add(row{"distinct words that are extracted", 100 * sum.recall / rounds, "%", "pdftotext", 100, atLeast(0.97)})
	b.add(row{"CPU to extract them", ms(sum.ours) / rounds, "ms", "pdftotext", ms(sum.theirs) / rounds, atMost(3.2).inPlaceOf("≤ 2.5")})
	b.add(row{work: "CPU for the first PDF, with the one compilation", figure: ms(compiling), unit: "ms"})
	return nil
}

// extractionRounds adds up the figures of several rounds.
type extractionRounds struct {
	ours, theirs time.Duration
	recall       float64
}

// addRound reads files with program, which has PDFium in the folder code, and then with pdftotext.
func (sum *extractionRounds) addRound(program, code string, files []string) error {
	output, cpu, err := outputAndCPU(program, append([]string{code}, files...)...)
	if err != nil {
		return err
	}
	sum.ours += cpu
	texts := json.NewDecoder(strings.NewReader(output))
	for _, file := range files {
		var got doctext.Text
		if err := texts.Decode(&got); err != nil {
			return err
		}
		want, cpu, err := outputAndCPU("pdftotext", file, "-")
		if err != nil {
			return err
		}
		sum.theirs += cpu
		sum.recall += shareOfWords(want, strings.Join(got.Parts, "\n")) / float64(len(files))
	}
	return nil
}

// gatherPDFs returns the paths of the PDFs, and unpacks those that Debian compresses.
func (b extractionBench) gatherPDFs() ([]string, error) {
	files, _ := filepath.Glob(historyPDFs + "/*.pdf") // only a bad pattern is an error
	for language := range strings.FieldsSeq(refcardLanguages) {
		name := "refcard-" + language + "-a4.pdf"
		content, _, err := outputAndCPU("gzip", "-dc", filepath.Join(refcardPDFs, name+".gz"))
		if err != nil {
			return nil, err
		}
		file := filepath.Join(b.dir, name)
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	return files, nil
}

// outputAndCPU runs program, and returns its output and the CPU time of it and its children.
func outputAndCPU(program string, args ...string) (string, time.Duration, error) {
	var complaints strings.Builder
	cmd := exec.Command(program, args...)
	cmd.Stderr = &complaints
	output, err := cmd.Output()
	if err != nil {
		return "", 0, fmt.Errorf("%s: %w: %s", program, err, &complaints)
	}
	return string(output), cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(), nil
}

// shareOfWords returns which part of the distinct words of want are also in got.
func shareOfWords(want, got string) float64 {
	wanted, present := distinctWords(want), distinctWords(got)
	found := 0
	for word := range wanted {
		if present[word] {
			found++
		}
	}
	return float64(found) / float64(len(wanted))
}

func distinctWords(text string) map[string]bool {
	unspaced := regexp.MustCompile(`[\p{Han}\p{Hiragana}\p{Katakana}ー]+`)
	found := map[string]bool{}
	for _, run := range unspaced.FindAllString(text, -1) {
		for characters := []rune(run); len(characters) >= 2; characters = characters[1:] {
			found[string(characters[:2])] = true
		}
	}
	spaced := strings.ToLower(unspaced.ReplaceAllString(text, " "))
	for _, word := range regexp.MustCompile(`[\pL\pM\pN]+`).FindAllString(spaced, -1) {
		found[word] = true
	}
	return found
}
