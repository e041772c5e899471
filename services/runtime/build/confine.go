package build

import (
	"cmp"
	"io/fs"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/erwik/erwik/services/runtime/child"
)

// networkEnv returns the node's variables that tools need to find one another, and to download.
func networkEnv() []string {
	return child.Inherit("PATH", "SSL_CERT_FILE", "SSL_CERT_DIR", "GIT_SSL_CAINFO",
		"HTTPS_PROXY", "https_proxy", "NO_PROXY", "no_proxy")
}

// readable lists what a toolchain may read. Most of /etc is left out, because the node's secrets may be there.
func readable(toolchain []string, hidden string) (paths []string) {
	if real, err := filepath.EvalSymlinks(hidden); err == nil {
		hidden = real
	}
	for _, path := range slices.Concat(toolchain, installed("/"), installed("/usr"), installed("/usr/local"), []string{
		"/usr/share", "/nix/store",
		"/proc/cpuinfo", "/proc/stat", "/proc/meminfo", "/sys/devices/system/cpu", // or Node.js counts no processor, and starts no worker
		"/dev/urandom", "/dev/zero", "/etc/ld.so.cache", "/etc/hosts", "/etc/resolv.conf", "/etc/nsswitch.conf",
		"/etc/ssl/certs", "/etc/ssl/openssl.cnf", "/etc/pki/ca-trust", os.Getenv("SSL_CERT_FILE"), os.Getenv("SSL_CERT_DIR"),
	}) {
		if real, err := filepath.EvalSymlinks(path); err == nil && filepath.IsAbs(real) {
			paths = append(paths, without(real, hidden)...)
		}
	}
	return paths
}

// without returns paths that cover path, except for hidden. Landlock can only allow.
func without(path, hidden string) (paths []string) {
	if path == hidden {
		return nil
	}
	if below, err := filepath.Rel(path, hidden); err != nil || !filepath.IsLocal(below) {
		return []string{path}
	}
	entries, _ := os.ReadDir(path) // what the node cannot list stays unreadable
	for _, entry := range entries {
		if entry.Type()&fs.ModeSymlink == 0 {
			paths = append(paths, without(filepath.Join(path, entry.Name()), hidden)...)
		}
	}
	return paths
}

// ports returns the TCP ports for downloads: DNS, HTTPS, and those of the proxies in env.
func ports(env []string) []uint16 {
	allowed := []uint16{53, 443}
	for _, word := range strings.FieldsFunc(strings.Join(env, ","), func(r rune) bool { return strings.ContainsRune("=,|", r) }) {
		if proxy, err := url.Parse(word); err == nil && proxy.Host != "" {
			if port, err := net.LookupPort("tcp", cmp.Or(proxy.Port(), proxy.Scheme)); err == nil {
				allowed = append(allowed, uint16(port))
			}
		}
	}
	return allowed
}
