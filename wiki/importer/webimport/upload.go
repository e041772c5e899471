package webimport

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/importer"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/web/htmlform"
)

const (
	maxFields      = 8
	maxFolderFiles = 100_000
	maxField       = 4 << 10 // bytes
	pieceBytes     = 1 << 20 // that are written between two looks at the disk

	// The folders in [Config.Dir].
	sourceFolder    = "source"
	temporaryFolder = "tmp"
)

// upload is a file in sourceFolder, with the choices of its form.
type upload struct {
	File      string
	Into      page.Name
	Overwrite bool
	Author    string
	// ZipEncoding is that of the names in an archive that are not UTF-8, or "".
	ZipEncoding string
}

// receive stores the file or the folder of a form, which are its last fields.
func (s *Service) receive(ctx context.Context, r *http.Request) (u upload, err error) {
	if r.ContentLength > maxUpload+maxField {
		return u, errTooLong
	}
	if r.ContentLength > s.cfg.Room() {
		return u, errNoRoom
	}
	parts, err := r.MultipartReader()
	if err != nil {
		return u, api.BadRequest("form", "send it as multipart/form-data: %v", err)
	}
	fields := url.Values{}
	route.KeepForm(r, fields)
	for range maxFields {
		part, err := parts.NextPart()
		if err == io.EOF { // not one that is wrapped, which means that the body is cut off
			break
		}
		if err != nil {
			return u, api.BadRequest("form", "it ended early: %v", err)
		}
		switch part.FormName() {
		case "overwrite":
			u.Overwrite = true
			fields.Set("overwrite", "on")
		case "into", "zip_encoding", htmlform.ScreenField:
			value, err := io.ReadAll(io.LimitReader(part, maxField))
			if err != nil {
				return u, err
			}
			fields.Set(part.FormName(), string(value))
		case "file", folderField:
			if part.FileName() == "" { // nothing was chosen in this field
				continue
			}
			if u.Into, err = parseFolder(fields.Get("into")); err != nil {
				return u, err
			}
			u.ZipEncoding = fields.Get("zip_encoding")
			if part.FormName() == folderField {
				u.File, err = s.storeFolder(ctx, part, parts)
				return u, err
			}
			if u.File, err = fileName(part.FileName()); err != nil {
				return u, err
			}
			if err := s.store(ctx, u.File, part); err != nil {
				return u, err
			}
			return u, checkNoFolderFollows(parts)
		}
	}
	return u, api.BadRequest("form", "no file was chosen")
}

func parseFolder(value string) (page.Name, error) {
	folder := strings.Trim(value, " /")
	if folder == "" {
		return "", nil
	}
	return page.ParseName(folder)
}

// fileName returns the name under which an upload is stored. A document's page is named after it.
func fileName(sent string) (string, error) {
	name := path.Base(strings.ReplaceAll(sent, `\`, "/"))
	if !filepath.IsLocal(name) || !importer.IsArchiveOrDocument(name) {
		return "", errKind
	}
	valid, err := page.ParseName(name)
	return string(valid), err
}

func (s *Service) store(ctx context.Context, name string, content io.Reader) error {
	if err := os.RemoveAll(s.cfg.Dir); err != nil { // the importer would find what lies beside a document
		return err
	}
	for _, folder := range []string{sourceFolder, temporaryFolder} {
		if err := os.MkdirAll(filepath.Join(s.cfg.Dir, folder), 0o700); err != nil {
			return err
		}
	}
	file, err := os.Create(filepath.Join(s.cfg.Dir, sourceFolder, name))
	if err != nil {
		return err
	}
	return errors.Join(s.copyWithinLimits(ctx, file, content), file.Close())
}

func (s *Service) copyWithinLimits(ctx context.Context, to io.Writer, from io.Reader) error {
	for size := int64(0); ctx.Err() == nil; {
		if s.cfg.Room() < pieceBytes {
			return errNoRoom
		}
		n, err := io.CopyN(to, from, pieceBytes)
		size += n
		switch {
		case size > maxUpload:
			return errTooLong
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		}
	}
	return context.Cause(ctx)
}
