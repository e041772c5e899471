package importer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/importer/inventory"
)

var errBroken = errors.New("the connection broke")

// farNode takes a second for each upload, and fails sooner at one name.
type farNode struct {
	Node
	breaksAt string
}

func (n farNode) Upload(_ context.Context, _ api.ImportOptions, item api.ImportItem, content io.Reader, size int64) (api.ImportResponse, error) {
	if item.Path == n.breaksAt {
		return api.ImportResponse{}, errBroken
	}
	time.Sleep(time.Second)
	_, err := io.CopyN(io.Discard, content, size)
	return api.ImportResponse{Items: []api.ImportResult{{Path: item.Path}}}, err
}

func openPhotos(t *testing.T, count, size int) (im *Import, files []*entry) {
	dir := t.TempDir()
	for i := range count {
		name := fmt.Sprintf("%d.jpg", i)
		if err := os.WriteFile(filepath.Join(dir, name), make([]byte, size), 0o600); err != nil {
			t.Fatal(err)
		}
		files = append(files, &entry{Item: inventory.Item{Name: name, File: name, Sum: "unchecked"}})
	}
	im, err := Open(t.Context(), dir, Folder, Options{Progress: func(string, int, int) {}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { im.Close() })
	return im, files
}

func TestUploadsOverlapWithinTheirLimits(t *testing.T) {
	for size, atOnce := range map[int]int{30_000: maxUploads, maxUploadBytes / 2: 2, maxUploadBytes + 1: 1} {
		im, files := openPhotos(t, 2*atOnce+1, size)
		synctest.Test(t, func(t *testing.T) {
			begin := time.Now()
			err := im.uploadAll(t.Context(), farNode{}, files)
			if took := time.Since(begin); err != nil || took != 3*time.Second {
				t.Errorf("%d files of %d bytes took %v, %v; want 3s", len(files), size, took, err)
			}
		})
		for _, e := range files {
			if e.result.Path != e.Name {
				t.Errorf("%s has the result %+v", e.Name, e.result)
			}
		}
	}
}

func TestUploadsEndAfterAFailure(t *testing.T) {
	im, files := openPhotos(t, 2*maxUploads, 30_000)
	synctest.Test(t, func(t *testing.T) {
		err := im.uploadAll(t.Context(), farNode{breaksAt: "2.jpg"}, files)
		if !errors.Is(err, errBroken) || !strings.Contains(err.Error(), "2.jpg") {
			t.Errorf("got %v, want the failure of 2.jpg", err)
		}
		if files[0].result.Path == "" || files[maxUploads].result.Path != "" {
			t.Error("running uploads must end, and no further one begin")
		}
	})
}
