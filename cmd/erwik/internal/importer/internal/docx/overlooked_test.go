package docx

import (
	"strings"
	"testing"
)

func TestOverlooked(t *testing.T) {
	const box = `<w:txbxContent><w:p><w:t>Mind</w:t><w:tab/><w:t>the &lt;gap</w:t></w:p><w:p><w:t>Known</w:t></w:p></w:txbxContent>`
	var o overlooked
	o.read(strings.NewReader(`<w:p><w:t>Body</w:t>` + box + box + `<a:blip r:link="a"/><a:blip r:embed="b"/></w:p>`))
	got := o.quotation("<p>Kn<b>own</b></p>")
	if got != "<blockquote><p>Mind the &lt;gap</p></blockquote>" || o.linked != 1 {
		t.Errorf("got %q and %d linked pictures", got, o.linked)
	}
}
