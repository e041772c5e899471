package inventory

// A source records here what it knows about its pages' files, and package placement draws the conclusions. A page is
// identified by its file or, if it is one of History.Tips, by the name with which it was entered.

// Ownership is what the source says about an attachment. The zero value leaves the decision to the links of the pages.
type Ownership struct {
	Page     string // the page that has the file, whether or not it links to it
	RealName string // what people call the file, if that is not the last part of its path
	Original bool   // Page was converted from this file
}

// MarkConverted records that the import writes the Markdown of page itself, so that the page's files may move below
// it. The files of any other page keep the paths on which its author relies.
func (inv *Inventory) MarkConverted(page string) { inv.converted[page] = true }

// IsConverted reports whether MarkConverted was called for page.
func (inv *Inventory) IsConverted(page string) bool { return inv.converted[page] }

// Attach records to which page file belongs.
func (inv *Inventory) Attach(file string, o Ownership) { inv.owners[file] = o }

// OwnershipOf returns what Attach has recorded for file, or the zero value.
func (inv *Inventory) OwnershipOf(file string) Ownership { return inv.owners[file] }

// Pin records that the source has given file its final name, whichever pages use it.
func (inv *Inventory) Pin(file string) { inv.pinned[file] = true }

// IsPinned reports whether Pin was called for file.
func (inv *Inventory) IsPinned(file string) bool { return inv.pinned[file] }

// IsEmbedded reports whether file is a picture that was taken out of a document, and so has no path in the source.
func (inv *Inventory) IsEmbedded(file string) bool { return inv.embedded[file] != nil }
