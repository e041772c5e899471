// Package mediawiki reads an XML dump of MediaWiki as a stream, and converts its wikitext.
//
// Namespaces become folders, and categories become tags. Templates are expanded unless they call parser functions.
// The IP addresses of anonymous editors are left out.
package mediawiki

import (
	"bufio"
	"bytes"
	"compress/bzip2"
	"compress/gzip"
	"context"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/internal/lib/textfile"
	"github.com/erwik/erwik/wiki/importer/oldwiki"
)

// maxElement is the longest revision or other child of a page, in bytes of XML.
const maxElement = 64 << 20

// unpack returns the XML of a dump, which may be compressed, as UTF-8.
func unpack(dump io.Reader) (io.Reader, error) {
	buffered := bufio.NewReader(dump)
	magic, _ := buffered.Peek(3) // a shorter file is no archive
	var plain io.Reader = buffered
	switch {
	case bytes.HasPrefix(magic, []byte("\x1f\x8b")):
		unzipped, err := gzip.NewReader(buffered)
		if err != nil {
			return nil, err
		}
		plain = unzipped
	case string(magic) == "BZh":
		plain = bzip2.NewReader(buffered)
	}
	return plain, nil
}

var rootElement = lazyregexp.New(`^(?s:\s|<\?.*?\?>|<!.*?>)*<mediawiki[\s>]`)

// IsDump reports whether a file begins like a dump.
func IsDump(file io.Reader) bool {
	start, _ := Beginning(file) // Read reports the error
	return rootElement.Match(start)
}

// Beginning returns the first text of a file that may be compressed, as far as it can be read.
func Beginning(file io.Reader) ([]byte, error) {
	plain, err := unpack(file)
	if err != nil {
		return nil, err
	}
	return io.ReadAll(io.LimitReader(textfile.NewUncheckedReader(plain), 4<<10))
}

// reader reads a dump.
type reader struct {
	*Site
	ctx     context.Context
	decoder *xml.Decoder
	limit   *io.LimitedReader
}

// Read adds the pages of a dump to a wiki. It calls progress after each.
func Read(ctx context.Context, dump io.Reader, w *oldwiki.Wiki, progress func()) (*Site, error) {
	plain, err := unpack(dump)
	if err != nil {
		return nil, err
	}
	r := &reader{Site: newSite(w), ctx: ctx, limit: &io.LimitedReader{R: plain, N: maxElement}}
	r.decoder = textfile.NewXMLDecoder(r.limit)
	w.Engine, w.Markup = "MediaWiki", r.Site
	err = r.children(func(root xml.StartElement) error {
		if root.Name.Local != "mediawiki" {
			return fmt.Errorf("it has the element <%s>, so it is no dump of MediaWiki", root.Name.Local)
		}
		return r.children(func(e xml.StartElement) error {
			defer progress()
			return r.part(e)
		})
	})
	switch {
	case r.limit.N <= 0:
		line, _ := r.decoder.InputPos()
		return nil, fmt.Errorf("line %d: an element has more than %d bytes; dump without --include-files", line, maxElement)
	case err == io.EOF:
		w.StartPage = r.mainPage()
		return r.Site, nil
	case ctx.Err() != nil:
		return nil, ctx.Err()
	}
	_, malformed := errors.AsType[*xml.SyntaxError](err)
	if malformed || errors.Is(err, io.ErrUnexpectedEOF) {
		return nil, fmt.Errorf("the dump is damaged or incomplete: %w", err)
	}
	return nil, err
}

// children calls visit for each element within the current one. It must read the element to its end.
func (r *reader) children(visit func(xml.StartElement) error) error {
	for r.ctx.Err() == nil {
		r.limit.N = maxElement
		token, err := r.decoder.Token()
		if err != nil {
			return err
		}
		switch t := token.(type) {
		case xml.StartElement:
			if err := visit(t); err != nil {
				return err
			}
		case xml.EndElement:
			return nil
		}
	}
	return r.ctx.Err()
}

// part reads a child of the root.
func (r *reader) part(e xml.StartElement) error {
	switch e.Name.Local {
	case "siteinfo":
		var info siteInfo
		err := r.decoder.DecodeElement(&info, &e)
		r.configure(info)
		return err
	case "page":
		return r.page()
	}
	return r.decoder.Skip()
}

// dumpedPage is a page while it is read.
type dumpedPage struct {
	written   string // the title
	redirect  bool
	model     string // of the last revision
	opening   string // the redirect in the last revision, if it looks like one
	latest    time.Time
	revisions []oldwiki.Revision
	addresses map[string]bool // of its anonymous editors
	hidden    int             // revisions without text
	uploads   int
}

func (r *reader) page() error {
	p := &dumpedPage{addresses: map[string]bool{}}
	err := r.children(func(e xml.StartElement) error {
		switch e.Name.Local {
		case "title":
			return r.decoder.DecodeElement(&p.written, &e)
		case "revision":
			return r.revision(p, e)
		case "redirect":
			p.redirect = true
		case "upload":
			p.uploads++
		}
		return r.decoder.Skip()
	})
	if err != nil {
		return err
	}
	return r.add(p)
}

// dumpedRevision is the element <revision>.
type dumpedRevision struct {
	ID        int64  `xml:"id"`
	Timestamp string `xml:"timestamp"`
	User      string `xml:"contributor>username"`
	Address   string `xml:"contributor>ip"`
	Comment   string `xml:"comment"`
	Model     string `xml:"model"`
	Text      *struct {
		Deleted string `xml:"deleted,attr"`
		Bytes   int64  `xml:"bytes,attr"`
		Content string `xml:",chardata"`
	} `xml:"text"`
}

func (r *reader) revision(p *dumpedPage, e xml.StartElement) error {
	var in dumpedRevision
	if err := r.decoder.DecodeElement(&in, &e); err != nil {
		return fmt.Errorf("page %q: %w", p.written, err)
	}
	if in.Text == nil || in.Text.Deleted != "" || in.Text.Content == "" && in.Text.Bytes > 0 {
		p.hidden++
		return nil
	}
	var at time.Time
	if stamp := strings.TrimSpace(in.Timestamp); stamp != "" {
		var err error
		if at, err = time.Parse(time.RFC3339, stamp); err != nil {
			return fmt.Errorf("page %q: the time %q is not written like 2001-01-15T13:15:00Z", p.written, stamp)
		}
	}
	author := strings.TrimSpace(in.User)
	if author == "" || isAddress(author) {
		p.addresses[author+strings.TrimSpace(in.Address)] = true
		author = "anonymous"
	}
	if !at.Before(p.latest) {
		p.latest, p.model = at, strings.TrimSpace(in.Model)
		p.opening = strings.Clone(redirectLine.FindString(in.Text.Content))
	}
	revision := oldwiki.Revision{Time: at, Number: in.ID, Author: author, Summary: r.summary(in.Comment, p.addresses)}
	revision, err := r.wiki.Keep(revision, r.withoutSignatures(in.Text.Content))
	p.revisions = append(p.revisions, revision)
	return err
}
