package filetree

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/erwik/erwik/internal/lib/filesize"
	"github.com/erwik/erwik/wiki/importer/report"
)

// File is a file of the source.
type File interface {
	io.ReadCloser
	io.ReaderAt
}

type memoryFile struct{ *bytes.Reader }

func (memoryFile) Close() error { return nil }

// InMemory returns a file with a content, and its size.
func InMemory(content []byte) (File, int64, error) {
	return memoryFile{bytes.NewReader(content)}, int64(len(content)), nil
}

// WithSize adds the size to the results of os.Open.
func WithSize(file *os.File, err error) (File, int64, error) {
	if err != nil {
		return nil, 0, err
	}
	info, err := file.Stat()
	if err != nil {
		return nil, 0, errors.Join(err, file.Close())
	}
	return file, info.Size(), nil
}

// RefuseSize returns the *report.Refusal of a file that is too large for the wiki.
func RefuseSize(name string, size int64) error {
	return report.NewRefusal(name, fmt.Errorf("%d bytes, at most %d in a file; make it smaller", size, filesize.Max))
}

// maxInMemory is the largest entry of an archive that is unpacked into memory instead of a temporary file.
const maxInMemory = 16 << 20

// unpack makes a stream of a known size readable at any offset.
func unpack(stream io.Reader, size int64) (File, int64, error) {
	if size <= maxInMemory {
		content := bytes.NewBuffer(make([]byte, 0, size+bytes.MinRead))
		if _, err := content.ReadFrom(stream); err != nil {
			return nil, 0, err
		}
		return InMemory(content.Bytes())
	}
	file, err := os.CreateTemp("", "erwik-import-*")
	if err != nil {
		return nil, 0, err
	}
	temporary := temporaryFile{file}
	_ = os.Remove(file.Name()) // so that not even a kill leaves it behind; Windows refuses this
	_, err = io.Copy(file, stream)
	if err == nil {
		_, err = file.Seek(0, io.SeekStart)
	}
	if err != nil {
		return nil, 0, errors.Join(err, temporary.Close())
	}
	return temporary, size, nil
}

// temporaryFile is removed when it is closed.
type temporaryFile struct{ *os.File }

// Close removes the file.
func (f temporaryFile) Close() error {
	err := f.File.Close()
	_ = os.Remove(f.Name()) // most systems have removed it already
	return err
}
