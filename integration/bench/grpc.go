//go:build linux

package main

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"
)

const (
	grpcMethod = "Unary calls of grpc-go, from 32 callers on 4 connections, without TLS. " +
		"The gateway and nginx's `grpc_pass` are proxies of the same server, and both keep their connections to it."

	grpcPort, grpcNginx = "8397", "127.0.0.1:8398"

	grpcConfig = `daemon off; worker_processes auto; pid %[1]s/nginx.pid; error_log %[1]s/nginx.log;
events { worker_connections 1024; }
http {
	access_log off; client_body_temp_path %[1]s/b; proxy_temp_path %[1]s/p; fastcgi_temp_path %[1]s/f; uwsgi_temp_path %[1]s/u; scgi_temp_path %[1]s/s;
	upstream program { server 127.0.0.1:%[2]s; keepalive 64; keepalive_requests 100000000; }
	server { listen %[3]s http2; keepalive_requests 100000000; location / { grpc_pass grpc://program; } }
}`
)

// grpcProgram is the server and client that .ci/needs builds.
func grpcProgram() string {
	cache, _ := os.UserCacheDir() // without one, the program is reported as missing
	return filepath.Join(cache, "erwik-tests", "grpc", "interop")
}

type grpcBench struct{ *bench }

func (b grpcBench) measure() error {
	config := filepath.Join(b.dir, "nginx.conf")
	if err := os.WriteFile(config, fmt.Appendf(nil, grpcConfig, b.dir, grpcPort, grpcNginx), 0o600); err != nil {
		return err
	}
	server := exec.Command(grpcProgram(), "serve")
	server.Env = []string{"PORT=" + grpcPort}
	for _, cmd := range []*exec.Cmd{server, exec.Command("nginx", "-c", config, "-e", filepath.Join(b.dir, "nginx.log"))} {
		if err := cmd.Start(); err != nil {
			return err
		}
		defer cmd.Wait()
		defer cmd.Process.Signal(syscall.SIGTERM)
	}
	node, err := b.node("grpc")
	if err != nil {
		return err
	}
	defer node.stop()
	admin := b.operatorOf(node, "grpc")
	admin.send(http.MethodPut, "services/interop/one", `{"address":":`+grpcPort+`","protocol":"h2c"}`)
	if admin.err != nil {
		return admin.err
	}
	time.Sleep(2 * time.Second) // until both lead to the server
	return b.compareRates("gRPC calls", "nginx", 0.5, b.calling(node.address), b.calling(grpcNginx))
}

func (b grpcBench) calling(address string) func() (result, error) {
	return func() (result, error) {
		out, err := exec.Command(grpcProgram(), "-authority", "interop.service.erwik", "-for", b.length.String(), "load", address).CombinedOutput()
		if err != nil {
			return result{}, fmt.Errorf("call %s: %w: %s", address, err, out)
		}
		perSecond, err := strconv.ParseFloat(strings.TrimSpace(string(out)), 64)
		return result{rate: perSecond}, err
	}
}
