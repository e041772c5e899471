//go:build linux

package main

import (
	"errors"
	"net"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/erwik/erwik/integration/internal/applogin"
)

const appsMethod = "One `js` function that says hello, deployed twice under host names of its own: with `--external`, and behind the login " +
	"for a group. `wrk` with 32 connections calls them in turns: as a browser, with the headers of Chromium's `fetch` on both sides, and as a " +
	"program, with none. The time of a call is that of the whole machine, with `wrk` and the function."

// browserHeaders are those of a script's request to its own site.
func browserHeaders() []string {
	return []string{
		"Accept: */*", "Accept-Encoding: gzip, deflate, br, zstd", "Accept-Language: en-US,en;q=0.9", "Referer: http://app.localhost/",
		`Sec-Ch-Ua: "Chromium";v="140", "Not=A?Brand";v="24"`, "Sec-Ch-Ua-Mobile: ?0", `Sec-Ch-Ua-Platform: "Linux"`,
		"Sec-Fetch-Dest: empty", "Sec-Fetch-Mode: cors", "Sec-Fetch-Site: same-origin",
		"User-Agent: Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36",
	}
}

// measureApps compares the calls of an app with those of the same program without a login.
func (b runtimeBench) measureApps() error {
	address, err := unusedAddress()
	if err != nil {
		return err
	}
	node, err := b.host("e1", "--listen", address, "--url", "http://"+address)
	if err != nil {
		return err
	}
	defer node.stop()
	credentials, err := b.deployApp(address)
	if err != nil {
		return err
	}
	return errors.Join(
		b.compareLogin("call with a browser's login", address, browserHeaders(), "Cookie: "+credentials.cookie),
		b.compareLogin("call with a user's token", address, nil, "Authorization: Bearer "+credentials.token),
	)
}

// compareLogin adds the row for calls that have some headers, and at the app also a credential.
func (b runtimeBench) compareLogin(work, address string, headers []string, credential string) error {
	var without, with []float64
	timeCalls := func(times *[]float64, own ...string) error {
		var options []string
		for _, header := range slices.Concat(headers, own) {
			options = append(options, "-H", header)
		}
		perSecond, err := b.wrk("http://"+address+"/", options...)
		*times = append(*times, 1e6/perSecond)
		return err
	}
	for range 5 * b.rounds {
		if err := errors.Join(timeCalls(&without, "Host: open.localhost"), timeCalls(&with, "Host: app.localhost", credential)); err != nil {
			return err
		}
	}
	b.add(row{work: work, figure: median(with), unit: "µs", peer: "without a login", peerFigure: median(without), target: atMost(1.15)})
	return nil
}

// appCredentials let one user in.
type appCredentials struct{ cookie, token string }

// deployApp deploys the services open and app at the node e1, which has an address.
func (b runtimeBench) deployApp(address string) (credentials appCredentials, err error) {
	const password = "gull tar rope oar"
	script, passwordFile := filepath.Join(b.dir, "hello.js"), filepath.Join(b.dir, "password")
	err = errors.Join(
		writeFile(script, helloJS),
		writeFile(passwordFile, password),
		b.operate("user", "add", "ann", "--role", "editor", "--email", "ann@example.org", "--password-file", passwordFile),
		b.operate("group", "add", "crew", "ann"),
		b.operate("run", script, "--name", "open", "--max", "1", "--host", "open.localhost", "--external"),
		b.operate("run", script, "--name", "app", "--max", "1", "--host", "app.localhost", "--allow", "@crew"),
	)
	if err != nil {
		return credentials, err
	}
	token, err := exec.Command(b.erwik, "user", "token", "ann", "--data", filepath.Join(b.dir, "e1")).Output()
	if err != nil {
		return credentials, err
	}
	credentials.token = strings.TrimSpace(string(token))
	_, port, _ := net.SplitHostPort(address) // the node listens there
	credentials.cookie, err = applogin.Cookie("http://app.localhost:"+port+"/", address, "ann", password)
	return credentials, err
}
