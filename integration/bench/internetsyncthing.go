//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/integration/internal/wan"
)

const (
	syncthingAPI = "http://127.0.0.1:8384/rest/"
	syncthingKey = "key-of-the-benchmark"

	// syncthingConfig takes the folder, the ids of this device and the other, and the other's address.
	syncthingConfig = `<configuration version="36">
<folder id="album" path="%[1]s" rescanIntervalS="3600" fsWatcherEnabled="false">
	<device id="%[2]s"/>
	<device id="%[3]s"/>
</folder>
<device id="%[2]s"/>
<device id="%[3]s"><address>%[4]s</address></device>
<gui enabled="true"><address>127.0.0.1:8384</address><apikey>` + syncthingKey + `</apikey></gui>
<options>
	<listenAddress>tcp4://0.0.0.0:22000</listenAddress>` + syncthingOptions

	// syncthingOptions ends a configuration. It keeps Syncthing from calling any other host.
	syncthingOptions = `
	<globalAnnounceEnabled>false</globalAnnounceEnabled>
	<localAnnounceEnabled>false</localAnnounceEnabled>
	<relaysEnabled>false</relaysEnabled>
	<natEnabled>false</natEnabled>
	<urAccepted>-1</urAccepted>
	<autoUpgradeIntervalH>0</autoUpgradeIntervalH>
	<crashReportingEnabled>false</crashReportingEnabled>
	<setLowPriority>false</setLowPriority>
</options>
</configuration>`
)

func (b *internetBench) sendBySyncthing(files album, path wan.Path, patience time.Duration) (lap, error) {
	hosts, remove, err := b.newHosts(path, path)
	if err != nil {
		return lap{}, err
	}
	defer remove()
	from, to := hosts[0], hosts[1]
	if err := connectSyncthing(from, to); err != nil {
		return lap{}, fmt.Errorf("connect Syncthing: %w", err)
	}
	if err := files.write(from.albumDir()); err != nil {
		return lap{}, err
	}
	result, err := clock(patience, func(ctx context.Context) error {
		if _, err := from.request(ctx, http.MethodPost, syncthingAPI+"db/scan?folder=album", nil); err != nil {
			return err
		}
		for i := range files {
			if err := poll(ctx, to.hasSynced(photoName(i))); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil || result.isCutOff {
		return result, err
	}
	return result, files.compare(func(name string) ([]byte, error) { return os.ReadFile(filepath.Join(to.albumDir(), name)) })
}

// hasSynced returns a check that a file is there. Syncthing gives it its name when it is whole.
func (h *host) hasSynced(name string) func(context.Context) error {
	return func(context.Context) error {
		_, err := os.Stat(filepath.Join(h.albumDir(), name))
		return err
	}
}

// connectSyncthing starts two devices, and returns when an empty file has crossed.
func connectSyncthing(from, to *host) error {
	fromID, fromErr := newSyncthingID(from.launcher(), from.dir)
	toID, toErr := newSyncthingID(to.launcher(), to.dir)
	if err := errors.Join(fromErr, toErr, writeFile(filepath.Join(from.albumDir(), "first"), "")); err != nil {
		return err
	}
	// Only one of them knows an address, because two that dial at once may drop both connections.
	if err := from.startSyncthing(fromID, toID, "dynamic"); err != nil {
		return err
	}
	if err := to.startSyncthing(toID, fromID, "tcp://"+from.ip+":22000"); err != nil {
		return err
	}
	return awaitSetup(to.hasSynced("first"))
}

// launcher returns the words that run a program on h.
func (h *host) launcher() []string { return append([]string{"ip"}, h.inside()...) }

// syncthingCommand runs Syncthing with the directory home, behind the words of launcher.
func syncthingCommand(launcher []string, home string, args ...string) *exec.Cmd {
	words := slices.Concat(launcher, []string{"syncthing"}, args, []string{"--home", home})
	cmd := exec.Command(words[0], words[1:]...)
	// With STMONITORED it starts no second process, which would outlive the first.
	cmd.Env = append(os.Environ(), "HOME="+home, "STNOUPGRADE=1", "STMONITORED=1")
	return cmd
}

func newSyncthingID(launcher []string, home string) (string, error) {
	if out, err := syncthingCommand(launcher, home, "generate", "--no-default-folder").CombinedOutput(); err != nil {
		return "", fmt.Errorf("%w: %s", err, out)
	}
	id, err := syncthingCommand(launcher, home, "serve", "--device-id").Output()
	return strings.TrimSpace(string(id)), err
}

func (h *host) startSyncthing(id, otherID, otherAddress string) error {
	config := fmt.Sprintf(syncthingConfig, h.albumDir(), id, otherID, otherAddress)
	if err := writeFile(filepath.Join(h.dir, "config.xml"), config); err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Join(h.albumDir(), ".stfolder"), 0o755); err != nil {
		return err
	}
	cmd := syncthingCommand(h.launcher(), h.dir, "serve", "--no-browser", "--no-restart")
	if err := cmd.Start(); err != nil {
		return err
	}
	h.server = &process{cmd: cmd}
	h.header.Set("X-API-Key", syncthingKey)
	return awaitSetup(func(ctx context.Context) error {
		_, err := h.request(ctx, http.MethodGet, syncthingAPI+"system/ping", nil)
		return err
	})
}
