//go:build linux

package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
)

const carryMethod = "The history again. A delivery lasts from the start of `erwik carry --invite` until a new node serves with an equal " +
	"digest; the stick is a folder on the same disk. After a round trip, one page of 1.5 KB is saved and carried."

type carryBench struct{ *bench }

const carrySource = "carry-a"

func (b carryBench) measure() error {
	bundle, _, err := b.historySource()
	if err != nil {
		return err
	}
	counter, err := newProxy()
	if err != nil {
		return err
	}
	defer counter.close()
	source, err := b.node(carrySource, "--advertise", counter.address())
	if err != nil {
		return err
	}
	defer source.stop()
	counter.to(source.address)
	if err := b.importInto(source, carrySource, bundle); err != nil {
		return err
	}
	var carried, copied []time.Duration
	var carriedBytes, copiedBytes []float64
	for i := range b.rounds {
		source.rest()
		took, bytes, err := b.deliver(source, fmt.Sprint("far", i))
		if err != nil {
			return err
		}
		carried, carriedBytes = append(carried, took), append(carriedBytes, float64(bytes))
		counter.reset()
		if took, bytes, err = b.copyHistory(fmt.Sprint("near", i), source, 1, counter); err != nil {
			return err
		}
		copied, copiedBytes = append(copied, took), append(copiedBytes, float64(bytes))
	}
	const peer = "first copy over loopback"
	b.add(row{"first delivery of a history by stick", median(carried).Seconds(), "s", peer, median(copied).Seconds(), atMost(2)})
	b.add(row{"its bytes", median(carriedBytes) / 1e6, "MB", peer, median(copiedBytes) / 1e6, atMost(1.3)})
	return b.oneEdit(source, "far0")
}

func (b carryBench) stick(far string) string { return filepath.Join(b.dir, far+"-stick") }

// carry runs the command at a node, with the stick of a far one, and returns the size of all that is on it then.
func (b carryBench) carry(node, far string, flags ...string) (report api.CarryReport, bytes int64, err error) {
	args := append([]string{"carry", b.stick(far), "--json", "--data", filepath.Join(b.dir, node)}, flags...)
	cmd := exec.Command(b.erwik, args...)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return report, 0, fmt.Errorf("erwik carry at %s: %w", node, err)
	}
	files, err := filepath.Glob(filepath.Join(b.stick(far), "*", "*"))
	for _, file := range files {
		info, err := os.Stat(file)
		if err != nil {
			return report, 0, err
		}
		bytes += info.Size()
	}
	err = errors.Join(err, json.Unmarshal(out, &report))
	return report, bytes, err
}

func (b carryBench) deliver(source *process, far string) (time.Duration, int64, error) {
	if err := os.Mkdir(b.stick(far), 0o755); err != nil {
		return 0, 0, err
	}
	begin := time.Now()
	report, bytes, err := b.carry(carrySource, far, "--invite", "--node", "http://"+source.address)
	if err != nil {
		return 0, 0, err
	}
	code := filepath.Join(b.dir, "code")
	if err := writeFile(code, report.Invitation.Code); err != nil {
		return 0, 0, err
	}
	joined, err := b.node(far, "--join-carried", b.stick(far), "--token-file", code)
	if err != nil {
		return 0, 0, err
	}
	defer joined.stop()
	err = await(source, joined, 1, time.Minute)
	return time.Since(begin), bytes, err
}

func (b carryBench) oneEdit(source *process, far string) error {
	atSource := []string{"--node", "http://" + source.address}
	if _, _, err := b.carry(carrySource, far, atSource...); err != nil {
		return err
	}
	if _, _, err := b.carry(far, far); err != nil {
		return err
	}
	save := exec.Command(b.erwik, append([]string{"page", "put", "Carried"}, atSource...)...)
	save.Stdin = strings.NewReader(prose(rand.New(rand.NewPCG(1, 1)), 1500))
	if out, err := save.CombinedOutput(); err != nil {
		return fmt.Errorf("save: %w: %s", err, out)
	}
	_, bytes, err := b.carry(carrySource, far, atSource...)
	if err != nil {
		return err
	}
	if report, _, err := b.carry(far, far); err != nil || report.Came.Commits == 0 || report.Lacks.Commits > 0 {
		return errors.Join(err, errors.New("the edit has not arrived"))
	}
	b.bar("the stick with one edit", float64(bytes)/1e3, 64, "KB", false)
	return nil
}
