package importer

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/secret"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/gitsource"
	"github.com/erwik/erwik/wiki/page"
)

// open returns the content of a file and its size. It resolves a Git LFS pointer, or refuses it.
func (f *sourceFolder) open(name string) (openFile, int64, error) {
	if content, ok := f.embedded[name]; ok {
		return inMemory(content)
	}
	if outside, ok := f.reserve.outside[name]; ok {
		return outside.tree.open(outside.name)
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

func (f *sourceFolder) convertMarkdown(ctx context.Context, p source) (string, error) {
	text, err := f.readMarkdown(p.file)
	if err != nil {
		return "", err
	}
	if isMDX(p.file) || usesComponents(text) {
		text = f.convertMDX(p, text)
	}
	text, err = f.mapLinks(ctx, p, text)
	if f.notion.byFile[p.file] != nil {
		text = f.convertNotion(p, text)
	}
	return text, err
}

// readMarkdown reads a text that fits a page. The error is a *refusal if the wiki cannot store it.
func (f *sourceFolder) readMarkdown(name string) (string, error) {
	file, size, err := f.open(name)
	if err != nil {
		return "", fmt.Errorf("read %s: %w", name, err)
	}
	defer file.Close()
	if size > page.MaxText {
		return "", &refusal{name, fmt.Errorf("%d bytes, at most %d in a page; split it", size, page.MaxText)}
	}
	text, err := readText(name, file)
	if err != nil {
		return "", err
	}
	return text, refuseSecret(name, secret.CheckText([]byte(text)))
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
		return "", refuseSize(name, size)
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
