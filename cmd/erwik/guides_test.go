package main

import (
	"regexp"
	"strings"
	"testing"
)

func TestHelpPrintsGuides(t *testing.T) {
	help := func(topic string, want int) string {
		t.Helper()
		var out strings.Builder
		if status := run(t.Context(), []string{"help", topic}, func(string) string { return "" }, nil, &out, &out); status != want {
			t.Errorf("help %s: status %d, want %d: %s", topic, status, want, &out)
		}
		return out.String()
	}
	topics := regexp.MustCompile(`(?m)^  (\S+)`).FindAllStringSubmatch(help("manual", 0), -1)
	if len(topics) < 30 {
		t.Errorf("the manual lists %d guides", len(topics))
	}
	for _, topic := range topics {
		if got := help(topic[1], 0); !strings.HasPrefix(got, "# ") {
			t.Errorf("help %s prints no guide: %.80s", topic[1], got)
		}
	}
	tasks := regexp.MustCompile(`(?m)^To .*:\n +erwik help (\S+)$`).FindAllStringSubmatch(help("manual", 0), -1)
	if len(tasks) < 4 {
		t.Errorf("the manual lists %d tasks", len(tasks))
	}
	for _, task := range tasks {
		help(task[1], 0)
	}
	if got := help("backup", 0); !strings.Contains(got, "Usage:") || !strings.Contains(got, "erwik help backup.md") {
		t.Errorf("a command has lost its help, or hides its guide: %s", got)
	}
	if got := help("MESH.md#a-small-node", 0); !strings.HasPrefix(got, "## A small node\n") || strings.Contains(got, "\n## ") {
		t.Errorf("the section is: %s", got)
	}
	for command := range strings.FieldsSeq("doctor repair restore folder mail webhook user group token network service") {
		if !strings.Contains(help(command, 0), "Guide:") {
			t.Errorf("the help of %s names no guide", command)
		}
	}
	for word := range strings.FieldsSeq("https password upgrade restic") {
		_, first, _ := strings.Cut(help(word, 0), "    erwik help ")
		first, _, _ = strings.Cut(first, "\n")
		if got := help(first, 0); !strings.HasPrefix(got, "#") {
			t.Errorf("the first match of %s prints %.80q, want a section", word, got)
		}
	}
	help("mesh#nothing", 2)
	help("nosuch", 2)
}

// TestHelpAnswersQuestions: for what a writer, an admin or a programmer types, the first match is on the page with the answer.
// The package manual tests many more questions.
func TestHelpAnswersQuestions(t *testing.T) {
	for question, want := range map[string]string{
		"insert a picture":           "editor",
		"how do I add a second node": "mesh",
		"service secrets":            "runtime", // begins with the name of a command
	} {
		var out strings.Builder
		run(t.Context(), append([]string{"help"}, strings.Fields(question)...), func(string) string { return "" }, nil, &out, &out)
		_, first, _ := strings.Cut(out.String(), "    erwik help ")
		if page, _, _ := strings.Cut(first, ".md"); page != want {
			t.Errorf("help %s does not begin with %s.md:\n%.400s", question, want, &out)
		}
	}
}

// TestHelpOfCommandLeadsToGuides: words that name a command get its usage, and below that three sections of the guides.
func TestHelpOfCommandLeadsToGuides(t *testing.T) {
	help := func(words string) (usage, related string) {
		t.Helper()
		var out strings.Builder
		args := append([]string{"help"}, strings.Fields(words)...)
		if status := run(t.Context(), args, func(string) string { return "" }, nil, &out, &out); status != 0 {
			t.Errorf("help %s: status %d: %s", words, status, &out)
		}
		usage, related, _ = strings.Cut(out.String(), "\nIn the manual:\n")
		return usage, related
	}
	for words, want := range map[string]string{
		"service logs": "erwik help logs.md",
		"backup":       "erwik help backup.md",
		"user rm":      "erwik help access.md#remove-or-delete-a-user",
	} {
		usage, related := help(words)
		if !strings.Contains(usage, "Usage:\n  erwik "+words) {
			t.Errorf("help %s does not begin with the usage:\n%s", words, usage)
		}
		if strings.Count(related, "erwik help ") != 3 || !strings.Contains(related, want) || strings.Contains(related, "cli.md") {
			t.Errorf("help %s: want three sections, with %q and without cli.md:\n%s", words, want, related)
		}
	}
	if _, related := help(""); related != "" {
		t.Errorf("the overview names sections:\n%s", related)
	}
}
