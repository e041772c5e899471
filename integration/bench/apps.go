//go:build linux

package main

import (
	"errors"
	"net"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/erwik/erwik/integration/internal/applogin"
)

const appsMethod = "One `js` function that says hello, deployed twice under host names of its own: with `--external`, and behind the login " +
	"for a group. `wrk` with 32 connections calls them in turns. The time of a call is that of the whole machine, with `wrk` and the function."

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
	callers := []struct{ work, host, header string }{
		{"", "open.localhost", "Accept: */*"},
		{"call with a browser's login", "app.localhost", "Cookie: " + credentials.cookie},
		{"call with a user's token", "app.localhost", "Authorization: Bearer " + credentials.token},
	}
	times := make([][]float64, len(callers))
	for range 3 * b.rounds {
		for i, caller := range callers {
			perSecond, err := b.wrk("http://"+address+"/", "-H", "Host: "+caller.host, "-H", caller.header)
			if err != nil {
				return err
			}
			times[i] = append(times[i], 1e6/perSecond)
		}
	}
	for i := 1; i < len(callers); i++ {
		b.add(row{work: callers[i].work, figure: median(times[i]), unit: "µs", peer: "without a login", peerFigure: median(times[0]), target: atMost(1.15)})
	}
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
