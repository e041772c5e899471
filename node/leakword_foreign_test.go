//go:build foreign

package node

import (
	"os/exec"
	"strings"
	"testing"
)

// wordSources are the sources of TestNoWordLeaks that need pandoc.
func wordSources(t *testing.T) []leakSource {
	pandoc := exec.Command("pandoc", "--to=docx", "--output=-")
	pandoc.Stdin = strings.NewReader("word1x\n\n![](" + leakPictureURL + ")\n")
	document, err := pandoc.Output()
	if err != nil {
		t.Fatal(err)
	}
	return []leakSource{{
		name: "Word", files: map[string]string{"Pay.docx": string(document)},
		want: []string{"Pay/" + leakPictureName, "Pay/Pay.docx"},
	}, {
		name: "Word in Notion",
		files: map[string]string{
			"Pay " + notionID + ".md":         "# Pay\n\nword1x [Offer](Pay%20" + notionID + "/Offer.docx)\n",
			"Pay " + notionID + "/Offer.docx": string(document),
		},
		want: []string{"Pay/Offer.docx", "Pay/Offer/" + leakPictureName},
	}}
}
