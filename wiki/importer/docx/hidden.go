package docx

import (
	"archive/zip"
	"errors"

	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/importer/report"
)

// WithholdOriginals takes out of the inventory's attachments the Word documents that have hidden text. Their pages,
// which lack that text, stay.
func WithholdOriginals(inv *inventory.Inventory) error {
	var hiding []string
	for _, s := range inv.Files {
		if !IsFile(s.File) || inv.IsKeptAsItIs(s.File) {
			continue
		}
		hides, err := mayHideText(inv, s.File)
		if err != nil && !report.IsRefusal(err) { // the check of all files reports those
			return err
		}
		if hides {
			hiding = append(hiding, s.File)
		}
	}
	inv.Withhold(inventory.HeldBack("original with hidden text", nil), hiding)
	return nil
}

// mayHideText reports whether a document has hidden text, or is too long to tell. One that is damaged or has a password
// shows its readers no text at all.
func mayHideText(inv *inventory.Inventory, name string) (bool, error) {
	file, size, err := inv.Open(name)
	if err != nil {
		return false, err
	}
	defer file.Close()
	archive, err := zip.NewReader(file, size)
	if err != nil {
		return false, nil
	}
	r := newReducer(archive)
	err = r.reduceAll()
	return r.Dropped[hiddenText] > 0 || errors.Is(err, errTooMuchXML), nil
}
