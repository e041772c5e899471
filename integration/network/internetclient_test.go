//go:build network

package network

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/integration/internal/wan"
)

func TestSatelliteClientUploadsAndDownloads(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, scheme string
		version      int
	}{{"plain", "http", 1}, {"TLS", "https", 1}, {"HTTP2", "https", 2}} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			w := harness.NewInternet(t, wan.Ordinary(satellite), "node", "reader")
			node := w.Node("node", "--open")
			roots := x509.NewCertPool()
			if c.scheme == "https" {
				cert, key := harness.SelfSigned(t)
				roots.AppendCertsFromPEM(harness.ContentOf(t, cert))
				node.Args = append(node.Args, "--tls-cert", cert, "--tls-key", key)
			}
			node.Start().AwaitReady()
			client := &http.Client{Timeout: transferTime, Transport: &http.Transport{
				TLSClientConfig:   &tls.Config{RootCAs: roots},
				ForceAttemptHTTP2: c.version == 2,
				DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
					return wan.Dial(ctx, w.Namespace("reader"), w.IP("node")+":8000")
				},
			}}
			defer client.CloseIdleConnections()
			url := c.scheme + "://localhost:8000/-/files/film.mp4"
			film := harness.RandomBytes(largeFile)
			requestFromAfar(t, client, "PUT", url, film)
			got, version := requestFromAfar(t, client, "GET", url, nil)
			if !bytes.Equal(got, film) || version != c.version {
				t.Errorf("got %d bytes by HTTP/%d, want the film by HTTP/%d", len(got), version, c.version)
			}
		})
	}
}

func requestFromAfar(t *testing.T, client *http.Client, method, url string, body []byte) (got []byte, version int) {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), method, url, bytes.NewReader(body))
	harness.NoError(t, err)
	begin := time.Now()
	response, err := client.Do(request)
	harness.NoError(t, err)
	defer response.Body.Close()
	got, err = io.ReadAll(response.Body)
	harness.NoError(t, err)
	if response.StatusCode/100 != 2 {
		t.Fatalf("%s: %s: %.300s", method, response.Status, got)
	}
	took := time.Since(begin)
	t.Log(method, "took", took)
	if took < satellite {
		t.Error("the path has no delay")
	}
	return got, response.ProtoMajor
}

func TestSatelliteClientPushesAndClones(t *testing.T) {
	t.Parallel()
	w := harness.NewInternet(t, wan.Ordinary(satellite), "node", "reader")
	node := w.Node("node", "--open").Start().AwaitReady()
	node.MustPut("Home", "text\n")
	harness.AwaitSameMain(t, transferTime, map[string]string{"Home": "text\n"}, node)
	url := "http://" + w.IP("node") + ":8000/wiki.git"
	git := func(dir string, args ...string) {
		begin := time.Now()
		harness.NoError(t, harness.GitError(w.Node("reader").GitWithin(transferTime, dir, args...)))
		t.Log(args[0], "took", time.Since(begin))
	}
	first, second := t.TempDir(), t.TempDir()
	git(first, "clone", url, ".")
	film := harness.RandomBytes(largeFile)
	harness.NoError(t, os.WriteFile(filepath.Join(first, "film.mp4"), film, 0o644))
	harness.Git(t, first, "add", ".")
	harness.Git(t, first, "commit", "-m", "add a film")
	git(first, "push")
	git(second, "clone", url, ".")
	if !bytes.Equal(harness.ContentOf(t, filepath.Join(second, "film.mp4")), film) {
		t.Error("the clone has another film")
	}
}
