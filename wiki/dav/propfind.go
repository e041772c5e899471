package dav

import (
	"bufio"
	"cmp"
	"encoding/xml"
	"io"
	"mime"
	"net/http"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/klauspost/compress/gzip"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/web"
)

// PROPFIND is most of what a file manager sends. The library would take twice as long for its XML as all the rest.

// minPacked is from how many entries on a list is compressed.
const minPacked = 20

const davSpace = "DAV:"

// liveProperties are those that an entry has by itself. The first folderProperties are also those of a folder.
var liveProperties = []string{"resourcetype", "displayname", "getlastmodified", "supportedlock", "lockdiscovery", "getcontentlength", "getcontenttype", "getetag"}

const folderProperties = 5

// propfindBody says which properties a client wants.
type propfindBody struct {
	XMLName   xml.Name  `xml:"DAV: propfind"`
	All       *struct{} `xml:"DAV: allprop"`
	OnlyNames *struct{} `xml:"DAV: propname"`
	Some      *struct {
		Properties []struct{ XMLName xml.Name } `xml:",any"`
	} `xml:"DAV: prop"`
}

func parsePropfind(body []byte) (wanted propfindBody, err error) {
	if len(body) == 0 {
		return propfindBody{All: &struct{}{}}, nil
	}
	if err := xml.Unmarshal(body, &wanted); err != nil {
		return wanted, refuse(http.StatusBadRequest, "bad_body", "correct the request", "the body is no propfind: %v", err)
	}
	if wanted.All == nil && wanted.OnlyNames == nil && wanted.Some == nil {
		return wanted, refuse(http.StatusBadRequest, "bad_body", "correct the request", "the body has neither allprop, propname nor prop")
	}
	return wanted, nil
}

// propfind serves PROPFIND for an entry, and for what lies directly in it.
func (q *request) propfind() error {
	e, err := q.find()
	if err != nil {
		return err
	}
	body, err := q.readXML()
	if err != nil {
		return err
	}
	wanted, err := parsePropfind(body)
	if err != nil {
		return err
	}
	q.w.Header().Set("Content-Type", "application/xml; charset=utf-8")
	var children []*entry
	switch depth := cmp.Or(q.r.Header.Get("Depth"), "infinity"); {
	case depth != "0" && depth != "1" && depth != "infinity":
		return errHeader("Depth", "must be 0 or 1")
	case depth == "0" || !e.isFolder:
	case depth == "infinity":
		q.w.WriteHeader(http.StatusForbidden)
		_, _ = io.WriteString(q.w, xml.Header+`<D:error xmlns:D="DAV:"><D:propfind-finite-depth/></D:error>`)
		return nil
	default:
		if err := q.checkCopied(); err != nil { // a program that syncs would take the rest for deleted
			return err
		}
		if children, err = q.list(e.path); err != nil {
			return err
		}
	}
	q.sendProperties(wanted, e, children)
	return nil
}

// sendProperties streams the response. A write fails only if the client has left.
func (q *request) sendProperties(wanted propfindBody, top *entry, children []*entry) {
	var out io.Writer = q.w
	if len(children) >= minPacked && web.AcceptsGzip(q.r) {
		q.w.Header().Set("Content-Encoding", "gzip")
		packer, _ := gzip.NewWriterLevel(out, gzip.StatelessCompression) // the level is valid
		defer packer.Close()
		out = packer
	}
	q.w.WriteHeader(http.StatusMultiStatus)
	m := multistatus{Writer: bufio.NewWriterSize(out, min(32<<10, (len(children)+2)<<10)), session: q.session, wanted: wanted, claims: q.claims()}
	defer m.Flush()
	address := strings.TrimSuffix(q.r.URL.Path, "/") // as the client spells it, or it would not find the entry
	m.raw(xml.Header, `<D:multistatus xmlns:D="DAV:">`)
	m.response(address, top)
	for _, child := range children {
		m.response(address+"/"+titleOf(child.path), child)
	}
	m.raw("</D:multistatus>\n")
}

// multistatus writes the properties of entries.
type multistatus struct {
	*bufio.Writer
	session *session
	wanted  propfindBody
	claims  map[string]api.Claim
}

func (m multistatus) raw(parts ...string) {
	for _, part := range parts {
		_, _ = m.WriteString(part)
	}
}

func (m multistatus) text(text string) { _ = xml.EscapeText(m, []byte(text)) }

func (m multistatus) response(address string, e *entry) {
	live := liveProperties
	if e.isFolder {
		address, live = address+"/", live[:folderProperties]
	}
	dead := m.session.drive.properties.of(m.session.sender().Token, e.path)
	m.raw("<D:response><D:href>")
	m.text(escapeAddress(address))
	m.raw("</D:href><D:propstat><D:prop>")
	var missing []xml.Name
	if m.wanted.Some == nil {
		for _, name := range live {
			m.liveProperty(name, e)
		}
		for name, p := range dead {
			m.deadProperty(name, p.InnerXML)
		}
	} else {
		for _, wanted := range m.wanted.Some.Properties {
			name := wanted.XMLName
			if p, isSet := dead[name]; isSet {
				m.deadProperty(name, p.InnerXML)
			} else if name.Space == davSpace && slices.Contains(live, name.Local) {
				m.liveProperty(name.Local, e)
			} else {
				missing = append(missing, name)
			}
		}
	}
	m.raw("</D:prop><D:status>HTTP/1.1 200 OK</D:status></D:propstat>")
	if len(missing) > 0 {
		m.raw("<D:propstat><D:prop>")
		for _, name := range missing {
			m.deadProperty(name, nil)
		}
		m.raw("</D:prop><D:status>HTTP/1.1 404 Not Found</D:status></D:propstat>")
	}
	m.raw("</D:response>\n")
}

func (m multistatus) deadProperty(name xml.Name, value []byte) {
	if m.wanted.OnlyNames != nil {
		value = nil
	}
	m.raw("<", name.Local, ` xmlns="`)
	m.text(name.Space)
	m.raw(`">`, string(value), "</", name.Local, ">")
}

func (m multistatus) liveProperty(name string, e *entry) {
	m.raw("<D:", name, ">")
	defer m.raw("</D:", name, ">")
	if m.wanted.OnlyNames != nil {
		return
	}
	switch name {
	case "resourcetype":
		if e.isFolder {
			m.raw("<D:collection/>")
		}
	case "displayname":
		m.text(titleOf(e.path))
	case "getlastmodified":
		m.raw(e.modified.UTC().Format(http.TimeFormat))
	case "supportedlock":
		m.raw("<D:lockentry><D:lockscope><D:exclusive/></D:lockscope><D:locktype><D:write/></D:locktype></D:lockentry>")
	case "lockdiscovery":
		m.raw(m.session.activeLock(e, m.claims))
	case "getcontentlength":
		m.raw(strconv.FormatInt(e.size, 10))
	case "getcontenttype":
		m.text(contentType(e.path))
	case "getetag":
		m.raw(e.etag)
	}
}

// contentType goes by the ending alone, so that a small node fetches no file for a list.
func contentType(file string) string {
	if isPage(file) {
		return "text/markdown"
	}
	return cmp.Or(mime.TypeByExtension(path.Ext(file)), "application/octet-stream")
}
