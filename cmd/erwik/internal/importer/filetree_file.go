package importer

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/report"
	"github.com/erwik/erwik/storage"
)

// openFile is a file of the source.
type openFile interface {
	io.ReadCloser
	io.ReaderAt
}

type memoryFile struct{ *bytes.Reader }

func (memoryFile) Close() error { return nil }

// inMemory returns a file with a content, and its size.
func inMemory(content []byte) (openFile, int64, error) {
	return memoryFile{bytes.NewReader(content)}, int64(len(content)), nil
}

// withSize adds the size to the results of os.Open.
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

// refuseSize returns the *report.Refusal of a file that is too large for the wiki.
func refuseSize(name string, size int64) error {
	return report.NewRefusal(name, fmt.Errorf("%d bytes, at most %d in a file; make it smaller", size, storage.MaxFile))
}

// maxInMemory is the largest entry of an archive that is unpacked into memory instead of a temporary file.
const maxInMemory = 16 << 20

// unpack makes a stream of a known size readable at any offset.
func unpack(stream io.Reader, size int64) (openFile, int64, error) {
	if size <= maxInMemory {
		content := bytes.NewBuffer(make([]byte, 0, size+bytes.MinRead))
		if _, err := content.ReadFrom(stream); err != nil {
			return nil, 0, err
		}
		return inMemory(content.Bytes())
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
