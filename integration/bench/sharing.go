//go:build linux

package main

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

const creditsMethod = "32 clients with a user's token call one backend under two names, of which one has a price."

func (b *bench) credits() error {
	if err := os.WriteFile(filepath.Join(b.dir, "page.html"), []byte("hello"), 0o600); err != nil {
		return err
	}
	program, err := b.limit("view")
	if err != nil {
		return err
	}
	defer program.stop()
	node, err := b.node("credits")
	if err != nil {
		return err
	}
	defer node.stop()
	token, err := b.openShop(node, program)
	if err != nil {
		return err
	}
	rates := map[string][]float64{}
	for range 20 * b.rounds { // short turns, because the difference is smaller than the drift of a machine
		for _, service := range []string{"paid", "free"} {
			r, err := load(node.address, 32, b.length/4, func(_, _ int, buf []byte) []byte {
				return fmt.Appendf(buf, "GET /-/call/%s/ HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer %s\r\n\r\n", service, token)
			})
			if err != nil {
				return err
			}
			rates[service] = append(rates[service], r.rate)
		}
	}
	b.add(row{"paid calls", median(rates["paid"]), "/s", "free calls", median(rates["free"]), atLeast(0.9)})
	return nil
}

// openShop registers both services, and returns a token that can pay.
func (b *bench) openShop(node, program *process) (token string, err error) {
	var out []byte
	for _, line := range []string{
		"credit enable",
		"service register free --address " + program.address, "service register paid --price 2 --address " + program.address,
		"user invite ann --role reader", // the first account closes the registry to callers without one
		"credit grant ann 1000000000", "user token ann --spend 1000000000",
	} {
		cmd := exec.Command(b.erwik, strings.Fields(line)...)
		cmd.Env = []string{"ERWIK_NODE=http://" + node.address, "ERWIK_DATA=" + filepath.Join(b.dir, "credits")}
		if out, err = cmd.CombinedOutput(); err != nil {
			return "", fmt.Errorf("erwik %s: %w: %s", line, err, out)
		}
	}
	return strings.TrimSpace(string(out)), nil
}

const farmMethod = "A farm with default settings and 100 wikis, which have all saved a page. Five are then woken and read at full speed.\n" +
	"Memory is the proportional set size of all its processes, including wikis that have not stopped yet."

func (b *bench) farm() error {
	const wikis, active = 100, 5
	farm, err := start(false, b.erwik, "farm", "serve", "--listen", "127.0.0.1:0", "--data", b.dir)
	if err != nil {
		return err
	}
	defer farm.stop()
	for i := range wikis {
		host := fmt.Sprintf("w%d.test", i)
		if err := run(b.erwik, "farm", "add", host, "--data", b.dir); err != nil {
			return err
		}
		if err := visitWiki(farm, host, http.MethodPut, "/-/api/v1/pages/Mine", `{"text": "page of `+host+`"}`, ""); err != nil {
			return err
		}
	}
	var slowest time.Duration
	for i := range active {
		host, begun := fmt.Sprintf("w%d.test", i), time.Now()
		if err := visitWiki(farm, host, http.MethodGet, "/Mine", "", "page of "+host); err != nil {
			return err
		}
		slowest = max(slowest, time.Since(begun))
	}
	b.bar("waking a wiki, slowest of five", slowest.Seconds(), 1, "s", false)
	_, err = load(farm.address, active, 3*b.length, func(client, _ int, buf []byte) []byte {
		return fmt.Appendf(buf, "GET /Mine HTTP/1.1\r\nHost: w%d.test\r\n\r\n", client)
	})
	size, sizeErr := b.farmMemory(farm)
	if err = errors.Join(err, sizeErr); err == nil {
		b.bar("memory of the farm", size, 500, "MiB", false)
	}
	return err
}

func visitWiki(farm *process, host, method, path, body, want string) error {
	r, err := http.NewRequest(method, "http://"+farm.address+path, strings.NewReader(body))
	if err != nil {
		return err
	}
	r.Host, r.Header = host, http.Header{"Content-Type": {"application/json"}}
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if response.StatusCode/100 != 2 || !strings.Contains(string(text), want) {
		return fmt.Errorf("%s %s%s: %s: %.300s", method, host, path, response.Status, text)
	}
	return err
}

// farmMemory is in MiB.
func (b *bench) farmMemory(farm *process) (size float64, err error) {
	pids := []string{strconv.Itoa(farm.cmd.Process.Pid)}
	files, _ := filepath.Glob(filepath.Join(b.dir, "wikis", "*", "pid"))
	for _, file := range files {
		pid, err := os.ReadFile(file)
		if err != nil {
			return 0, err
		}
		pids = append(pids, string(pid))
	}
	for _, pid := range pids {
		text, err := os.ReadFile("/proc/" + pid + "/smaps_rollup")
		_, rest, _ := strings.Cut(string(text), "\nPss:")
		var kib float64
		if _, scanErr := fmt.Sscan(rest, &kib); scanErr != nil {
			return 0, errors.Join(err, scanErr)
		}
		size += kib / 1024
	}
	return size, nil
}
