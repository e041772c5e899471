//go:build linux

package main

import (
	"bytes"
	"context"
	"encoding/json"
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

	"github.com/erwik/erwik/internal/route"
)

const (
	// maxStep ends a request or command that hangs.
	maxStep = 3 * time.Minute
	// syncLook is how often a step asks whether a synced file has become a page.
	syncLook = 100 * time.Millisecond
)

// step is a request or a command.
type step struct {
	text string // may hold placeholders such as $PAGE: see [sweepWiki.expand]
	// run returns a [refusal] if the node declines the step.
	run func(w *sweepWiki, token string) (outcome, error)
}

// outcome describes the answer to a step.
type outcome struct {
	bytes int64
	cpu   time.Duration // of a command's own process
}

// refusal is a status of 400 or above, or the exit status of a command with its message.
type refusal string

func (r refusal) Error() string { return string(r) }

// expand replaces placeholders. $N is new for each call, and so are $PAGE and $FILE, which [sweepCall.preparation] creates.
func (w *sweepWiki) expand(text, token string) string {
	serial := strconv.Itoa(w.serial)
	return os.Expand(text, func(name string) string {
		switch name {
		case "N":
			return serial
		case "PAGE":
			return "Team/Scratch/p" + serial
		case "FILE":
			return "Team/Scratch/f" + serial + ".txt"
		case "GIT":
			return "http://user:" + token + "@" + w.address + "/wiki.git"
		}
		return w.values[name]
	})
}

// prepare runs steps as the operator.
func (w *sweepWiki) prepare(steps []step) error {
	for _, s := range steps {
		if _, err := s.run(w, w.key); err != nil {
			return fmt.Errorf("preparation: %v", err) // no longer a refusal of the call itself
		}
	}
	return nil
}

// request sends "METHOD PATH [BODY]", in which ~ begins a path of the API. Headers are "Name: value".
// A body is JSON if it begins with a brace, and else a form if the method is POST.
func request(line string, headers ...string) step {
	return step{line, func(w *sweepWiki, token string) (outcome, error) {
		method, rest, _ := strings.Cut(w.expand(line, token), " ")
		path, body, _ := strings.Cut(rest, " ")
		ctx, cancel := context.WithTimeout(context.Background(), maxStep)
		defer cancel()
		url := "http://" + w.address + strings.Replace(path, "~", route.V1, 1)
		r, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
		if err != nil {
			return outcome{}, err
		}
		r.Header.Set("Authorization", "Bearer "+token)
		if strings.HasPrefix(body, "{") {
			r.Header.Set("Content-Type", "application/json")
		} else if method == http.MethodPost {
			r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		}
		for _, header := range headers {
			name, value, _ := strings.Cut(w.expand(header, token), ": ")
			r.Header.Set(name, value)
		}
		response, err := http.DefaultTransport.RoundTrip(r) // a redirect is the answer
		if err != nil {
			return outcome{}, err
		}
		defer response.Body.Close()
		return readAnswer(response)
	}}
}

// readAnswer reads a response to its end, or a stream of events to its beginning.
func readAnswer(response *http.Response) (outcome, error) {
	if response.StatusCode >= http.StatusBadRequest {
		body, err := io.ReadAll(response.Body)
		var problem struct{ Detail string }
		if json.Unmarshal(body, &problem) != nil {
			problem.Detail = response.Status // a page, whose reason is hard to find
		}
		return outcome{}, errors.Join(refusal(problem.Detail), err)
	}
	if strings.HasPrefix(response.Header.Get("Content-Type"), "text/event-stream") {
		return outcome{}, nil
	}
	size, err := io.Copy(io.Discard, response.Body)
	return outcome{bytes: size}, err
}

// tool calls a tool of agents with arguments in JSON.
func tool(name, arguments string) step {
	return step{arguments, func(w *sweepWiki, token string) (outcome, error) {
		var result struct {
			IsError bool
			Content []struct{ Text string }
		}
		params := fmt.Sprintf(`{"name": %q, "arguments": %s}`, name, w.expand(arguments, token))
		if err := w.callMCP(token, "tools/call", params, &result); err != nil {
			return outcome{}, err
		}
		if len(result.Content) == 0 {
			return outcome{}, errors.New("the tool's result has no content")
		}
		text := result.Content[0].Text
		if result.IsError {
			return outcome{}, refusal(text)
		}
		return outcome{bytes: int64(len(text))}, nil
	}}
}

// callMCP decodes the result of a method of the Model Context Protocol.
func (w *sweepWiki) callMCP(token, method, params string, result any) error {
	body := fmt.Sprintf(`{"jsonrpc": "2.0", "id": 1, "method": %q, "params": %s}`, method, params)
	r, err := http.NewRequest(http.MethodPost, "http://"+w.address+"/-/mcp", strings.NewReader(body))
	if err != nil {
		return err
	}
	r.Header.Set("Authorization", "Bearer "+token)
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Accept", "application/json, text/event-stream")
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return refusal(response.Status)
	}
	return json.NewDecoder(response.Body).Decode(&struct{ Result any }{result})
}

// command runs erwik with arguments that spaces separate.
func command(line string) step {
	return step{line, func(w *sweepWiki, token string) (outcome, error) {
		credential := "ERWIK_EDIT_TOKEN=" + token
		if token == w.key {
			credential = "ERWIK_DATA=" + filepath.Join(w.build.dir, w.name)
		}
		return w.execute(w.build.erwik, w.expand(line, token), "ERWIK_NODE=http://"+w.address, credential)
	}}
}

// git runs git, whose own CPU time does not count.
func git(line string) step {
	return step{line, func(w *sweepWiki, token string) (outcome, error) {
		got, err := w.execute("git", "-c user.name=ann -c user.email=ann@example.org "+w.expand(line, token), "GIT_TERMINAL_PROMPT=0")
		return outcome{bytes: got.bytes}, err
	}}
}

// execute runs a program in a home of its own, so that it finds no credential of this machine's user.
func (w *sweepWiki) execute(program, arguments string, env ...string) (outcome, error) {
	ctx, cancel := context.WithTimeout(context.Background(), maxStep)
	defer cancel()
	cmd := exec.CommandContext(ctx, program, strings.Fields(arguments)...)
	cmd.Env = append(env, "PATH="+os.Getenv("PATH"), "HOME="+filepath.Join(w.values["DIR"], "home"))
	cmd.Dir = w.values["DIR"]
	var messages bytes.Buffer
	cmd.Stderr = &messages
	out, err := cmd.Output()
	if _, hasRun := errors.AsType[*exec.ExitError](err); hasRun && ctx.Err() == nil {
		reason, _, _ := strings.Cut(strings.TrimSpace(messages.String()+string(out)), "\n")
		return outcome{}, refusal(strings.ReplaceAll(strings.TrimPrefix(reason, "erwik: "), w.build.dir, ""))
	}
	if err != nil {
		return outcome{}, fmt.Errorf("%s %s: %w", program, arguments, err)
	}
	return outcome{int64(len(out)), cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()}, nil
}

// write gives a file a text that is new.
func write(path string) step {
	return step{path, func(w *sweepWiki, token string) (outcome, error) {
		return outcome{}, writeFile(w.expand(path, token), w.expand("Text $N.\n", token))
	}}
}

// remove deletes a file or folder that a call has written.
func remove(path string) step {
	return step{path, func(w *sweepWiki, token string) (outcome, error) {
		return outcome{}, os.RemoveAll(w.expand(path, token))
	}}
}

// syncFile writes a new file into the synced folder, and waits for its page.
func syncFile(w *sweepWiki, token string) (outcome, error) {
	if _, err := write("$SYNCED/n$N.md").run(w, token); err != nil {
		return outcome{}, err
	}
	for end := time.Now().Add(maxStep); ; time.Sleep(syncLook) {
		got, err := request("GET /Team/Synced/n$N.md").run(w, token)
		if err == nil || time.Now().After(end) {
			return got, err
		}
	}
}
