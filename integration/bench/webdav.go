//go:build linux

package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
)

const webdavMethod = "WebDAV is one node with a user's token, and Apache's mod_dav with sendfile, a password and a database of locks. " +
	"A listing asks for all properties. The figures are medians of alternating rounds."

const (
	listedFiles            = 1_000
	smallDrive, largeDrive = 10_000, 100_000
	downloadBytes          = 500_000_000
	listRounds             = 41
	transferRounds         = 5
)

// davServer is a server of WebDAV.
type davServer struct {
	*process
	url, password string
}

// measureWebDAV compares a node with Apache.
func (b driveBench) measureWebDAV() error {
	ours, err := b.erwikDAV("dav")
	if err != nil {
		return err
	}
	defer ours.stop()
	theirs, err := b.apacheDAV()
	if err != nil {
		return err
	}
	defer theirs.stop()
	if err := b.compareCopies(ours, theirs); err != nil {
		return err
	}
	if err := b.compareListings(ours, theirs); err != nil {
		return err
	}
	return b.compareDownloads(ours, theirs)
}

// alternate returns the median time of work for each server.
func alternate(rounds int, work func(s davServer, round int) error, servers ...davServer) ([]time.Duration, error) {
	times := make([][]time.Duration, len(servers))
	for round := range rounds {
		for i, s := range servers {
			began := time.Now()
			if err := work(s, round); err != nil {
				return nil, err
			}
			times[i] = append(times[i], time.Since(began))
		}
	}
	var medians []time.Duration
	for _, all := range times {
		medians = append(medians, median(all))
	}
	return medians, nil
}

func (b driveBench) compareCopies(ours, theirs davServer) error {
	source := filepath.Join(b.dir, "to-copy")
	fill := func(round int) (err error) {
		for i := range listedFiles {
			err = errors.Join(err, writeFile(filepath.Join(source, fmt.Sprint(round), driveFile(i)), string(driveContent(round*listedFiles+i))))
		}
		return err
	}
	for round := range transferRounds {
		if err := fill(round); err != nil {
			return err
		}
	}
	times, err := alternate(transferRounds, func(s davServer, round int) error {
		return s.rclone("copy", filepath.Join(source, fmt.Sprint(round)), fmt.Sprint(":webdav:Copy", round))
	}, ours, theirs)
	if err == nil {
		b.add(row{"WebDAV: `rclone copy` of 1,000 small files, without its pauses", times[0].Seconds(), "s", "Apache", times[1].Seconds(), atMost(2)})
	}
	return err
}

func (b driveBench) compareListings(ours, theirs davServer) error {
	large, err := b.erwikDAV("large-dav")
	if err != nil {
		return err
	}
	defer large.stop()
	filled := transferRounds * listedFiles
	err = errors.Join(
		ours.fill("Listed", 1), theirs.fill("Listed", 1), large.fill("Listed", 1),
		ours.fill("Other", (smallDrive-filled)/listedFiles-1), large.fill("Other", largeDrive/listedFiles-1),
	)
	if err != nil {
		return err
	}
	ours.rest()
	large.rest()
	times, err := alternate(listRounds, func(s davServer, _ int) error {
		var list bytes.Buffer
		err := s.send("PROPFIND", "Listed0/", nil, &list)
		if got := bytes.Count(list.Bytes(), []byte("</D:response>")); err == nil && got != listedFiles+1 {
			err = fmt.Errorf("%s lists %d entries, want %d", s.url, got, listedFiles+1)
		}
		return err
	}, ours, theirs, large)
	if err != nil {
		return err
	}
	b.add(row{"WebDAV: list a folder of 1,000 files", ms(times[0]), "ms", "Apache", ms(times[1]), atMost(0.5)})
	b.add(row{"the same in a wiki of 100,000 files", ms(times[2]), "ms", "of 10,000", ms(times[0]), atMost(1.3)})
	return nil
}

func (b driveBench) compareDownloads(ours, theirs davServer) error {
	ours.rest()
	before := ours.anonymous()
	peak := ours.watchMemory()
	var err error
	for _, s := range []davServer{ours, theirs} {
		err = errors.Join(err, s.send("PUT", "Video.mp4", io.LimitReader(rand.NewChaCha8([32]byte{}), downloadBytes), io.Discard))
	}
	var times []time.Duration
	if ours.rest(); err == nil {
		times, err = alternate(transferRounds, func(s davServer, _ int) error { return s.download("Video.mp4") }, ours, theirs)
	}
	growth := max(peak()-before, 0)
	if err != nil {
		return err
	}
	b.add(row{"WebDAV: download 500 MB", times[0].Seconds(), "s", "Apache", times[1].Seconds(), atMost(1.5)})
	b.bar("further memory to take and send that file", float64(growth>>20), 64, "MiB", false)
	return nil
}

// send fails unless the response is a success, whose body it writes to out.
func (s davServer) send(method, path string, body io.Reader, out io.Writer) error {
	r, err := http.NewRequest(method, s.url+path, body)
	if err != nil {
		return err
	}
	r.SetBasicAuth("ann", s.password)
	r.Header.Set("Accept-Encoding", "identity")
	if method == "PROPFIND" {
		r.Header.Set("Depth", "1")
	}
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode >= 300 {
		return fmt.Errorf("%s %s: %s", method, r.URL, response.Status)
	}
	_, err = io.Copy(out, response.Body)
	return err
}

// download saves a file on the disk, as a client does.
func (s davServer) download(path string) error {
	file, err := os.CreateTemp("", "erwik-bench-download-")
	if err != nil {
		return err
	}
	return errors.Join(s.send("GET", path, nil, file), file.Close(), os.Remove(file.Name()))
}

// fill makes so many folders of listedFiles each.
func (s davServer) fill(prefix string, folders int) error {
	var putting errgroup.Group
	putting.SetLimit(16)
	for folder := range folders {
		name := fmt.Sprint(prefix, folder, "/")
		if err := s.send("MKCOL", name, nil, io.Discard); err != nil {
			return errors.Join(err, putting.Wait())
		}
		for i := range listedFiles {
			putting.Go(func() error {
				return s.send("PUT", fmt.Sprint(name, "Invoice%20", i, ".pdf"), strings.NewReader(fmt.Sprint("\x00", i)), io.Discard)
			})
		}
	}
	return putting.Wait()
}

// rcloneProgram is where `make bench-deps` installs rclone.
func rcloneProgram() string {
	cache, _ := os.UserCacheDir() // without one, the program is reported as missing
	return filepath.Join(cache, "erwik-tests", "rclone", "bin", "rclone")
}

func (s davServer) rclone(args ...string) error {
	obscured, err := exec.Command(rcloneProgram(), "obscure", s.password).Output()
	if err != nil {
		return err
	}
	return run(rcloneProgram(), slices.Concat(args, []string{
		"--config", os.DevNull, "--webdav-url", s.url, "--webdav-user", "ann", "--webdav-pass", strings.TrimSpace(string(obscured)),
		"--webdav-pacer-min-sleep", "0",
	})...)
}

func (b driveBench) erwikDAV(name string) (davServer, error) {
	node, err := b.node(name)
	if err != nil {
		return davServer{}, err
	}
	operate := func(args ...string) (string, error) {
		out, err := exec.Command(b.erwik, append(args, "--node", "http://"+node.address, "--data", filepath.Join(b.dir, name))...).Output()
		return strings.TrimSpace(string(out)), err
	}
	_, userErr := operate("user", "add", "ann", "--role", "editor")
	token, tokenErr := operate("user", "token", "ann", "--scope", "write")
	if err := errors.Join(userErr, tokenErr); err != nil {
		node.stop()
		return davServer{}, err
	}
	return davServer{node, "http://" + node.address + "/-/dav/", token}, nil
}

const apacheConfig = `ServerName localhost
Listen %[2]s
User nobody
Group nogroup
PidFile %[1]s/pid
ErrorLog %[1]s/errors
DocumentRoot %[1]s/files
TypesConfig /dev/null
EnableSendfile On
MaxKeepAliveRequests 0
DavLockDB %[1]s/locks
<Location />
Dav On
AuthType Basic
AuthName drive
AuthUserFile %[1]s/users
Require valid-user
</Location>
`

// apacheUser has the password "password", in the cheapest hash that Apache knows.
const apacheUser = "ann:{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g=\n"

func (b driveBench) apacheDAV() (davServer, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return davServer{}, err
	}
	address, dir := listener.Addr().String(), filepath.Join(b.dir, "apache")
	config := ""
	for module := range strings.FieldsSeq("mpm_event authn_core authn_file authz_core authz_user auth_basic mime dav dav_fs") {
		config += fmt.Sprintf("LoadModule %s_module /usr/lib/apache2/modules/mod_%[1]s.so\n", module)
	}
	err = errors.Join(
		listener.Close(), writeFile(filepath.Join(dir, "config"), config+fmt.Sprintf(apacheConfig, dir, address)),
		writeFile(filepath.Join(dir, "users"), apacheUser), os.Mkdir(filepath.Join(dir, "files"), 0o755),
		os.Chmod(b.dir, 0o755), run("chown", "-R", "nobody", dir),
	)
	if err != nil {
		return davServer{}, err
	}
	cmd := exec.Command("apache2", "-f", filepath.Join(dir, "config"), "-DFOREGROUND")
	if err := cmd.Start(); err != nil {
		return davServer{}, err
	}
	s := davServer{&process{cmd: cmd, address: address}, "http://" + address + "/", "password"}
	for began := time.Now(); ; time.Sleep(50 * time.Millisecond) {
		if err := s.send("PROPFIND", "", nil, io.Discard); err == nil {
			return s, nil
		} else if time.Since(began) > 10*time.Second {
			s.stop()
			return davServer{}, fmt.Errorf("start Apache: %w", err)
		}
	}
}
