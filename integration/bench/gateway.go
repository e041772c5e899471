//go:build linux

package main

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"time"
)

// nginxConfig passes all requests to one program, as an operator would set it up.
const nginxConfig = `daemon off; worker_processes auto; pid %[1]s/nginx.pid; error_log %[1]s/nginx.log;
events { worker_connections 1024; }
http {
	access_log off; client_body_temp_path %[1]s/b; proxy_temp_path %[1]s/p; fastcgi_temp_path %[1]s/f; uwsgi_temp_path %[1]s/u; scgi_temp_path %[1]s/s;
	upstream program { server %[2]s; keepalive 64; }
	server { listen %[3]s; location / { proxy_pass http://program; proxy_http_version 1.1; proxy_set_header Connection ""; } }
}`

// gateway compares calls over a node with calls over nginx, to the same program.
func (b *bench) gateway() error {
	if err := os.WriteFile(filepath.Join(b.dir, "page.html"), []byte("hello"), 0o600); err != nil {
		return err
	}
	program, err := b.limit("view")
	if err != nil {
		return err
	}
	defer program.stop()
	node, err := b.node("gateway")
	if err != nil {
		return err
	}
	defer node.stop()
	old, err := b.releasedNode("released")
	if err != nil {
		return err
	}
	defer old.stop()
	for name, p := range map[string]*process{"gateway": node, "released": old} {
		admin := b.operatorOf(p, name)
		admin.send(http.MethodPut, "services/page/one", `{"address":"`+program.address+`"}`)
		if admin.err != nil {
			return admin.err
		}
	}
	const address = "127.0.0.1:8399"
	config := filepath.Join(b.dir, "nginx.conf")
	if err := os.WriteFile(config, fmt.Appendf(nil, nginxConfig, b.dir, program.address, address), 0o600); err != nil {
		return err
	}
	nginx := exec.Command("nginx", "-c", config, "-e", filepath.Join(b.dir, "nginx.log"))
	if err := nginx.Start(); err != nil {
		return fmt.Errorf("start nginx (Debian: apt install nginx-light wrk): %w", err)
	}
	defer nginx.Wait()
	defer nginx.Process.Signal(os.Interrupt)
	time.Sleep(time.Second) // until all lead to the program
	calling := func(url string) func() (result, error) {
		return func() (result, error) {
			perSecond, err := b.wrk(url)
			return result{rate: perSecond}, err
		}
	}
	got, err := b.guardedRates(calling(node.callURL("page")), calling(old.callURL("page")), calling("http://"+address+"/"))
	if err != nil {
		return err
	}
	b.add(got.row("gateway throughput", "nginx").inPlaceOf("a ratio ≥ 0.5"))
	return nil
}

var rate = regexp.MustCompile(`Requests/sec:\s+([0-9.]+)`)

// wrk returns how many requests to an address were answered in a second.
func (b *bench) wrk(address string, options ...string) (float64, error) {
	args := append([]string{"-t1", "-c32", "-d" + b.length.String()}, options...)
	out, err := exec.Command("wrk", append(args, address)...).CombinedOutput()
	found := rate.FindSubmatch(out)
	if err != nil || found == nil || bytes.Contains(out, []byte("Non-2xx")) {
		return 0, fmt.Errorf("wrk %s: %v %s", address, err, out)
	}
	return strconv.ParseFloat(string(found[1]), 64)
}
