package build

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/erwik/erwik/services/runtime/child"
	"github.com/erwik/erwik/services/runtime/engine"
)

// image builds a Dockerfile, and saves the result at imagePath. Its steps run in containers, which see only the source.
func (b *Build) image(ctx context.Context) (name string, err error) {
	if _, err := exec.LookPath("docker"); err != nil {
		return "", fmt.Errorf("%w: docker is not installed", ErrToolchain)
	}
	if _, err := engine.Do(ctx, "version"); err != nil {
		return "", fmt.Errorf("%w: the Docker engine is not available: %w", ErrToolchain, err)
	}
	file := dockerfile
	if len(b.Files) > 0 && !slices.Contains(b.Files, dockerfile) { // it has other capitals
		file = b.Files[0]
	}
	if _, err := b.root.Stat(path.Join(b.Dir, file)); err != nil { // the client would follow a link to anywhere
		return "", err
	}
	name = engine.BuiltPrefix + strings.ToLower(rand.Text())
	err = child.Run(ctx, child.Job{Commands: &child.Commands{
		Dir: b.path(b.Dir), Env: child.DockerEnv(), FileSize: maxFile,
		Steps: [][]string{{"docker", "build", "--force-rm", "--label=" + engine.Label, "--file=./" + file, "--tag", name, "."}},
	}}, b.Log)
	if err != nil {
		return "", err
	}
	if err := b.saveImage(ctx, name); err != nil {
		engine.RemoveImage(context.WithoutCancel(ctx), name) // no version will have it
		return "", err
	}
	return name, nil
}

func (b *Build) saveImage(ctx context.Context, name string) error {
	saved, err := os.Create(b.imagePath())
	if err != nil {
		return err
	}
	err = engine.Read(ctx, []string{"save", name}, func(archive io.Reader) error { return compressImage(saved, archive, maxFile) })
	return cmp.Or(err, saved.Close())
}

func (b *Build) imagePath() string { return filepath.Join(b.Work, "image") }

// compressImage writes archive with gzip, which docker load reads, and fails once the result exceeds limit bytes.
func compressImage(to io.Writer, archive io.Reader, limit int) error {
	out := bufio.NewWriterSize(&imageWriter{to: to, limit: limit}, 256<<10)
	zip, _ := gzip.NewWriterLevel(out, gzip.BestSpeed) // the level is valid
	_, err := io.Copy(zip, archive)
	return cmp.Or(err, zip.Close(), out.Flush())
}

// imageWriter bounds the size of an image.
type imageWriter struct {
	to             io.Writer
	written, limit int
}

func (w *imageWriter) Write(p []byte) (int, error) {
	if w.written += len(p); w.written > w.limit {
		return 0, fmt.Errorf("the image has more than %d MiB even when compressed; "+
			"build it on each host or push it to a registry, and deploy it with: erwik run image:NAME", w.limit>>20)
	}
	return w.to.Write(p)
}
