package server

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/klauspost/compress/gzip"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/limit"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/web"
	"github.com/erwik/erwik/wiki/web/htmlform"
)

// The limits of bodies, in bytes. Escapes can make a text six times longer in JSON,
// and three times in a form.
const (
	MaxJSONBody = 6*page.MaxText + 64<<10
	maxFormBody = 8 << 20
)

// HoldBody returns a request's body that counts towards maxBodyMemory until Release.
func (s *Shared) HoldBody(w http.ResponseWriter, r *http.Request, in io.Reader) *limit.Body {
	return s.bodies.HoldBody(w, r, in)
}

// ReadBody reads a body up to a limit. If its declared length is larger, ReadBody reads
// nothing. If the body turns out to be larger, it returns the beginning and
// ErrBodyTooLarge. The memory counts until the answer begins; without enough memory,
// ReadBody returns the body and limit.ErrMemory.
func (s *Shared) ReadBody(w http.ResponseWriter, r *http.Request, most int64) ([]byte, error) {
	if r.ContentLength > most {
		return nil, ErrBodyTooLarge
	}
	var buffer bytes.Buffer
	if r.ContentLength > 0 {
		buffer.Grow(int(min(r.ContentLength, smallBody)) + bytes.MinRead)
	}
	in := s.HoldBody(w, r, io.LimitReader(r.Body, most+1))
	defer in.Release()
	for {
		_, err := io.CopyN(&buffer, in, smallBody)
		if errors.Is(err, io.EOF) {
			break
		}
		if err == nil {
			err = in.Grow(3 * int64(buffer.Len())) // a growing buffer takes up to three times its content
		}
		if errors.Is(err, limit.ErrMemory) {
			return nil, err
		}
		if err != nil {
			return nil, api.BadRequest("body", "it ended early: %v", err)
		}
	}
	in.Release()
	body := buffer.Bytes()[:min(int64(buffer.Len()), most)]
	if !keep(w, &s.bodyBytes, buffer.Cap(), maxBodyMemory) {
		return body, limit.ErrMemory
	}
	if int64(buffer.Len()) > most {
		return body, ErrBodyTooLarge
	}
	return body, nil
}

// readJSONBody reads a body that is declared as JSON.
func (s *Shared) readJSONBody(w http.ResponseWriter, r *http.Request) ([]byte, error) {
	if declared := r.Header.Get("Content-Type"); declared != "application/json" {
		if kind, _, err := mime.ParseMediaType(declared); err != nil || kind != "application/json" {
			return nil, ErrNotJSON
		}
	}
	return s.ReadBody(w, r, MaxJSONBody)
}

// ReadJSON reads one JSON value into v and refuses fields that v does not
// have.
func (s *Shared) ReadJSON(w http.ResponseWriter, r *http.Request, v any) error {
	body, err := s.readJSONBody(w, r)
	if err != nil {
		return err
	}
	return ParseJSON(body, v)
}

// ParseJSON reads one JSON value into v. It refuses invalid UTF-8, which encoding/json
// would replace by U+FFFD.
func ParseJSON(body []byte, v any) error {
	if !utf8.Valid(body) {
		return api.BadRequest("body", "it is not valid UTF-8")
	}
	if halfSurrogate(body) {
		return api.BadRequest("body", "it holds half of a surrogate pair")
	}
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(v); err != nil {
		return api.BadRequest("body", "%s", jsonMistake(err))
	}
	if decoder.More() {
		return api.BadRequest("body", "something follows the JSON value")
	}
	return nil
}

// halfSurrogate reports whether JSON text holds an escaped surrogate that is
// not half of a pair, which is no character.
func halfSurrogate(body []byte) bool {
	for {
		at := bytes.IndexByte(body, '\\')
		if at < 0 || at+2 > len(body) {
			return false
		}
		body = body[at:]
		first := escapedUnit(body)
		switch {
		case first < 0xd800 || first > 0xdfff:
			body = body[2:]
		case first > 0xdbff:
			return true
		default:
			if second := escapedUnit(body[6:]); second < 0xdc00 || second > 0xdfff {
				return true
			}
			body = body[12:]
		}
	}
}

// escapedUnit returns the number written by a backslash, u and four hex
// digits at the front of b, or -1.
func escapedUnit(b []byte) int {
	if len(b) < 6 || b[0] != '\\' || b[1] != 'u' {
		return -1
	}
	n, err := strconv.ParseUint(string(b[2:6]), 16, 16)
	if err != nil {
		return -1
	}
	return int(n)
}

// jsonMistake describes a JSON error for people.
func jsonMistake(err error) string {
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return fmt.Sprintf("field %q can't be a JSON %s", wrong.Field, wrong.Value)
	}
	if wrong, ok := errors.AsType[*json.SyntaxError](err); ok {
		return fmt.Sprintf("no valid JSON at byte %d", wrong.Offset)
	}
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return "the JSON ends early"
	}
	return err.Error()
}

// ReadForm reads a form, and passes it to [route.KeepForm]. If the form is too long, ReadForm returns its beginning and
// ErrBodyTooLarge. Without enough memory, it returns the form and limit.ErrMemory.
func (s *Shared) ReadForm(w http.ResponseWriter, r *http.Request) (url.Values, error) {
	kind, _, err := mime.ParseMediaType(r.Header.Get("Content-Type"))
	if err != nil || kind != "application/x-www-form-urlencoded" {
		return nil, api.BadRequest("form", "send it as application/x-www-form-urlencoded")
	}
	body, refused := s.ReadBody(w, r, maxFormBody)
	if refused != nil && len(body) == 0 {
		return nil, refused
	}
	form, err := url.ParseQuery(string(body))
	if refused != nil {
		return form, refused
	}
	if err != nil {
		return form, api.BadRequest("form", "%v", err)
	}
	route.KeepForm(r, form)
	return form, nil
}

// AnswerJSON sends v.
func AnswerJSON(w http.ResponseWriter, r *http.Request, status int, v any) error {
	var buffer bytes.Buffer
	encoder := json.NewEncoder(&buffer)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(v); err != nil {
		return fmt.Errorf("encode the answer: %w", err)
	}
	header := w.Header()
	header["Content-Type"] = valueJSON
	if header.Get("Cache-Control") == "" {
		header["Cache-Control"] = ValueNoCache
	}
	Answer(w, r, status, buffer.Bytes())
	return nil
}

// AnswerText sends plain text.
func AnswerText(w http.ResponseWriter, r *http.Request, status int, text string) error {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	Answer(w, r, status, []byte(text))
	return nil
}

// AnswerPage writes a page for people and sends it.
func AnswerPage(w http.ResponseWriter, r *http.Request, status int, writer *web.Writer, template string, p web.Content) error {
	var buffer bytes.Buffer
	if err := writer.Write(&buffer, template, p); err != nil {
		return err
	}
	header := w.Header()
	header["Content-Type"] = ValueHTML
	if header.Get("Cache-Control") == "" {
		header["Cache-Control"] = ValueNoCache
	}
	Answer(w, r, status, buffer.Bytes())
	return nil
}

// Answer sends a body with its length. A HEAD request gets only the length. A page that refuses a form gets the
// fields of that form.
func Answer(w http.ResponseWriter, r *http.Request, status int, body []byte) {
	if status >= http.StatusBadRequest && answersForm(w, r) {
		body = htmlform.Refill(body, r.PostForm)
	}
	header := w.Header()
	if len(body) >= minPacked && header.Get("Content-Encoding") == "" && packable(header.Get("Content-Type")) {
		header.Add("Vary", "Accept-Encoding")
		if packed := pack(r, body); packed != nil {
			header.Set("Content-Encoding", "gzip")
			body = packed
		}
	}
	header.Set("Content-Length", strconv.Itoa(len(body)))
	w.WriteHeader(status)
	if r.Method != http.MethodHead {
		// A failed write means that the client has left.
		_, _ = w.Write(body)
	}
}

// minPacked is the length of an answer from which on it is compressed. Shorter ones fit
// into a packet.
const minPacked = 1400

func packable(contentType string) bool {
	return strings.HasPrefix(contentType, "text/") || strings.HasPrefix(contentType, "application/atom+xml") || strings.HasPrefix(contentType, "application/json") || strings.HasPrefix(contentType, "application/problem+json")
}

// pack compresses an answer for a client that can read it, else it returns nil.
func pack(r *http.Request, body []byte) []byte {
	if !web.AcceptsGzip(r) {
		return nil
	}
	var packed bytes.Buffer
	out, err := gzip.NewWriterLevel(&packed, gzip.StatelessCompression) // needs no memory of its own
	if err == nil {
		_, err = out.Write(body)
	}
	if err == nil {
		err = out.Close()
	}
	if err != nil || packed.Len() >= len(body) {
		return nil
	}
	return packed.Bytes()
}
