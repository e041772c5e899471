package markdown

import (
	"crypto/sha256"
	"fmt"
	"strings"

	"github.com/yuin/goldmark/ast"
	extast "github.com/yuin/goldmark/extension/ast"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// Task is a list item with a box. Its words are those of its first paragraph that are not struck through.
type Task struct {
	// ID finds the task in a later revision, as long as its words stay. Tasks with equal words also depend on their
	// number, order and headings, so that none is taken for another.
	ID    string
	At    int // for [Tick]
	Done  bool
	Text  string // without markup, on one line
	Prose string // see [Outline.Prose]
	Due   string // the earliest date behind a 📅 in its words, as 2027-01-15, or empty
}

// Tasks returns the tasks in the order of the text.
func (o *Outline) Tasks() (all []Task) {
	if o.root == nil {
		return nil
	}
	var heading [sha256.Size]byte
	var headings [][sha256.Size]byte // of each task
	equal := map[string]int{}
	_ = ast.Walk(o.root, func(n ast.Node, entering bool) (ast.WalkStatus, error) { // it returns no error
		if !entering {
			return ast.WalkContinue, nil
		}
		switch n := n.(type) {
		case *ast.Heading:
			heading = sha256.Sum256(n.Lines().Value(o.source))
		case *extast.TaskCheckBox:
			task := o.taskOf(n)
			all = append(all, task)
			headings = append(headings, heading)
			equal[task.Text]++
		}
		return ast.WalkContinue, nil
	})
	seen := map[string]int{}
	for i, task := range all {
		identity := []byte(task.Text)
		if equal[task.Text] > 1 {
			seen[task.Text]++
			identity = fmt.Appendf(identity, "\n%d/%d %x", seen[task.Text], equal[task.Text], headings[i])
		}
		all[i].ID = fmt.Sprintf("%.8x", sha256.Sum256(identity))
	}
	return all
}

func (o *Outline) taskOf(box *extast.TaskCheckBox) Task {
	var prose strings.Builder
	struck := map[ast.Node]bool{}
	findStruck(box.Parent(), o.source, struck)
	o.writeProse(&prose, box.Parent(), struck)
	words := strings.Fields(wordsOf(box.Parent(), o.source, nil, struck))
	at, _ := box.AttributeString("task")
	due := earliestDue(box.Parent())
	return Task{At: at.(int), Done: box.IsChecked, Text: strings.Join(words, " "), Prose: prose.String(), Due: due.String()}
}

// strikeTag matches the tags of HTML around struck words, and captures the slash of one that closes.
var strikeTag = lazyregexp.New(`(?i)^<(/?)(?:s|del|strike)[\s>]`)

// findStruck notes which nodes below parent are struck through.
func findStruck(parent ast.Node, source []byte, struck map[ast.Node]bool) {
	inTag := false
	for n := parent.FirstChild(); n != nil; n = n.NextSibling() {
		if raw, isHTML := n.(*ast.RawHTML); isHTML {
			if tag := strikeTag.FindSubmatch(raw.Segments.Value(source)); tag != nil {
				inTag = len(tag[1]) == 0
			}
		}
		if inTag || n.Kind() == extast.KindStrikethrough {
			struck[n] = true
		} else {
			findStruck(n, source, struck)
		}
	}
}
