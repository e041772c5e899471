package importer

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"strings"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/secret"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/gitsource"
	"github.com/erwik/erwik/wiki/page"
)

// openFile is a file of the source.
type openFile interface {
	io.ReadCloser
	io.ReaderAt
}

type memoryFile struct{ *bytes.Reader }

func (memoryFile) Close() error { return nil }

func inMemory(content []byte) (openFile, int64, error) {
	return memoryFile{bytes.NewReader(content)}, int64(len(content)), nil
}

func withSize(file *os.File, err error) (openFile, int64, error) {
	if err != nil {
		return nil, 0, err
	}
	info, err := file.Stat()
	if err != nil {
		return nil, 0, errors.Join(err, file.Close())
	}
	return file, info.Size(), nil
}

// open returns the content of a file and its size. It resolves a Git LFS pointer, or refuses it.
func (f *sourceFolder) open(name string) (openFile, int64, error) {
	if content, ok := f.embedded[name]; ok {
		return inMemory(content)
	}
	file, size, err := f.openRaw(name)
	if err != nil || size > gitsource.MaxPointer {
		return file, size, err
	}
	defer file.Close()
	content, err := io.ReadAll(file)
	if err != nil {
		return nil, 0, err
	}
	object, err := gitsource.OpenLFS(f.path, content)
	if err != nil {
		return nil, 0, &refusal{name, err}
	}
	if object != nil {
		return withSize(object, nil)
	}
	return inMemory(content)
}

// readPage reads a page. The error is a *refusal if the wiki cannot store it.
func (f *sourceFolder) readPage(p source) (item api.ImportItem, err error) {
	if isHTML(p.file) {
		return f.convertHTML(p)
	}
	file, size, err := f.open(p.file)
	if err != nil {
		return item, fmt.Errorf("read %s: %w", p.file, err)
	}
	defer file.Close()
	if size > page.MaxText {
		return item, &refusal{p.file, fmt.Errorf("%d bytes, at most %d in a page; split it", size, page.MaxText)}
	}
	text, err := readText(p.file, file)
	if err == nil {
		err = refuseSecret(p.file, secret.CheckText([]byte(text)))
	}
	return api.ImportItem{Path: p.name, Text: text}, err
}

func readText(name string, file io.Reader) (string, error) {
	raw, err := io.ReadAll(io.LimitReader(file, page.MaxText+1))
	text := page.PlainText(raw)
	switch {
	case err != nil:
		return "", fmt.Errorf("read %s: %w", name, err)
	case max(len(raw), len(text)) > page.MaxText:
		return "", &refusal{name, fmt.Errorf("a page has at most %d bytes; split it", page.MaxText)}
	case !utf8.Valid(text):
		return "", &refusal{name, errors.New("the text is not valid UTF-8; save it as UTF-8")}
	case bytes.IndexByte(text, 0) >= 0:
		return "", &refusal{name, errors.New("the text contains a NUL byte; remove it, or give the file another ending")}
	}
	return string(text), nil
}

// hashFile returns the SHA-256 of an attachment. The error is a *refusal if the wiki cannot store it.
func (f *sourceFolder) hashFile(name string) (string, error) {
	file, size, err := f.open(name)
	if err != nil {
		return "", fmt.Errorf("read %s: %w", name, err)
	}
	defer file.Close()
	if size > storage.MaxFile {
		return "", &refusal{name, fmt.Errorf("%d bytes, at most %d in a file; make it smaller", size, storage.MaxFile)}
	}
	if err := refuseSecret(name, secret.Check(file, size)); err != nil {
		return "", err
	}
	sum := sha256.New()
	if err := refuseMediaWiki(name, io.TeeReader(file, sum)); err != nil {
		return "", err
	}
	if _, err := io.Copy(sum, file); err != nil {
		return "", fmt.Errorf("read %s: %w", name, err)
	}
	return hex.EncodeToString(sum.Sum(nil)), nil
}

// refuseMediaWiki returns a *refusal if a file is a dump of MediaWiki.
func refuseMediaWiki(name string, file io.Reader) error {
	if !strings.EqualFold(path.Ext(name), ".xml") {
		return nil
	}
	start, err := io.ReadAll(io.LimitReader(file, 1000))
	if err != nil {
		return fmt.Errorf("read %s: %w", name, err)
	}
	if bytes.Contains(start, []byte("<mediawiki")) {
		return &refusal{name, errors.New("this is a dump of MediaWiki; convert the text of its pages to Markdown first, for example with pandoc --from mediawiki --to gfm")}
	}
	return nil
}
