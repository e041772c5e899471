package webimport

import (
	"archive/zip"
	"context"
	"errors"
	"io"
	"mime"
	"mime/multipart"
	"strings"
	"sync"

	"github.com/erwik/erwik/internal/api"
)

// A browser sends a folder as one part for each file. They are stored as a zip archive, so that the importer's limits
// and checks of names hold for them, too.

const folderField = "folder"

// storeFolder stores the first file of a folder and all that follow, and returns the name of their archive.
func (s *Service) storeFolder(ctx context.Context, first *multipart.Part, rest *multipart.Reader) (name string, err error) {
	folder, _, _ := strings.Cut(pathOf(first), "/")
	if name, err = fileName(folder + ".zip"); err != nil {
		return "", err
	}
	archive, packed := io.Pipe()
	var packing sync.WaitGroup
	packing.Go(func() { packed.CloseWithError(pack(packed, first, rest)) })
	err = s.store(ctx, name, archive)
	archive.Close()
	packing.Wait()
	return name, err
}

func pack(to io.Writer, part *multipart.Part, rest *multipart.Reader) error {
	archive := zip.NewWriter(to)
	for range maxFolderFiles {
		if part.FormName() == folderField {
			entry, err := archive.CreateHeader(&zip.FileHeader{Name: pathOf(part), Method: zip.Store})
			if err == nil {
				_, err = io.Copy(entry, part)
			}
			if err != nil {
				return api.BadRequest("form", "it ended early: %v", err)
			}
		}
		var err error
		if part, err = rest.NextPart(); err == io.EOF {
			return archive.Close()
		} else if err != nil { // without %w: an end of input must not pass for that of the archive
			return api.BadRequest("form", "it ended early: %v", err)
		}
	}
	return errTooManyFiles
}

// pathOf returns the path of a part's file, which begins with the chosen folder. The importer drops the only folder at
// the top of an archive. [multipart.Part.FileName] has no path.
func pathOf(part *multipart.Part) string {
	_, parameters, _ := mime.ParseMediaType(part.Header.Get("Content-Disposition")) // the part has parsed it before
	return parameters["filename"]
}

// checkNoFolderFollows refuses a form in which both a file and a folder were chosen.
func checkNoFolderFollows(rest *multipart.Reader) error {
	part, err := rest.NextPart()
	if errors.Is(err, io.EOF) || err == nil && part.FileName() == "" {
		return nil
	}
	if err != nil {
		return api.BadRequest("form", "it ended early: %v", err)
	}
	return errFileAndFolder
}
