//go:build linux

package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strings"
	"time"
)

const (
	dokuWikiRoot = "/usr/share/dokuwiki"

	peerPages = 200

	peersMethod = "`wrk` reads 200 pages of 4 KB at random over 32 connections, after each was read once to warm caches. " +
		"The rows of one hot page read only one of them. DokuWiki is " +
		"Debian's, behind nginx and four PHP-FPM workers with OPcache, without access control. " +
		"Federated Wiki sends JSON, which its browser client renders; the others send HTML."

	// anyPageScript makes wrk ask for random pages. It takes their number, and the path with a verb for one of them.
	anyPageScript = `local all = {}
function init() for i = 1, %d do all[i] = wrk.format(nil, string.format(%q, i - 1)) end end
function request() return all[math.random(#all)] end
`

	// Both take a folder, the address of PHP-FPM, and a user. nginx also takes its own address.
	fpmConfig = `[global]
error_log = %[1]s/fpm.log
[wiki]
listen = %[2]s
user = %[3]s
pm = static
pm.max_children = 4
php_admin_value[auto_prepend_file] = %[1]s/prepend.php
php_admin_value[session.save_path] = %[1]s/data/tmp
`
	fastCGIConfig = `daemon off; user %[3]s; pid %[1]s/nginx.pid;
events {}
http {
	access_log off; client_body_temp_path %[1]s/b; proxy_temp_path %[1]s/p;
	fastcgi_temp_path %[1]s/f; uwsgi_temp_path %[1]s/u; scgi_temp_path %[1]s/s;
	server { listen %[4]s; location = /doku.php {
		include /etc/nginx/fastcgi_params; fastcgi_param SCRIPT_FILENAME ` + dokuWikiRoot + `/doku.php; fastcgi_pass %[2]s;
	} }
}`
)

// phpFPM returns the program, whose name has a version on Debian.
func phpFPM() string {
	found, _ := filepath.Glob("/usr/sbin/php-fpm*") // the pattern is valid
	return append(found, "php-fpm")[0]
}

// fedWikiProgram is where `make test-deps` installs Federated Wiki.
func fedWikiProgram() string {
	cache, _ := os.UserCacheDir() // without one, the program is reported as missing
	return filepath.Join(cache, "erwik-tests", "node_modules", "wiki", "index.js")
}

// peerWiki is a wiki, ready to be started with its pages.
type peerWiki struct {
	name, address string
	path          string // of a page, with a verb for its number
	programs      []*exec.Cmd
}

func (w peerWiki) url(page int) string { return "http://" + w.address + fmt.Sprintf(w.path, page) }

func (b *bench) peers() error {
	node, err := b.node("peers")
	if err != nil {
		return err
	}
	defer node.stop()
	w, pages := newWriter(), make([][]string, peerPages)
	for i := range pages {
		for range 10 {
			pages[i] = append(pages[i], w.words(65)+" lastword")
		}
		if err := node.save(fmt.Sprint("page", i), strings.Join(pages[i], "\n\n")); err != nil {
			return err
		}
	}
	node.rest()
	ours := peerWiki{name: "erwik", address: node.address, path: "/page%d"}
	doku, dokuErr := dokuWiki(filepath.Join(b.dir, "doku"), pages)
	fed, fedErr := fedWiki(filepath.Join(b.dir, "fed"), pages)
	if err := errors.Join(dokuErr, fedErr, ours.warm()); err != nil {
		return err
	}
	return errors.Join(b.viewsBeside(ours, doku), b.viewsBeside(ours, fed))
}

// warm reads each page once.
func (w peerWiki) warm() error {
	for i := range peerPages {
		if _, err := fetch(w.url(i), "lastword"); err != nil {
			return err
		}
	}
	return nil
}

// reading returns one round of wrk on the first so many pages.
func (b *bench) reading(w peerWiki, pages int) func() (result, error) {
	return func() (r result, err error) {
		script := filepath.Join(b.dir, "pages.lua")
		if err := writeFile(script, fmt.Sprintf(anyPageScript, pages, w.path)); err != nil {
			return r, err
		}
		r.rate, err = b.wrk(w.url(0), "--script", script)
		return r, err
	}
}

func (b *bench) viewsBeside(ours, peer peerWiki) error {
	for _, cmd := range peer.programs {
		cmd.Stderr = os.Stderr
		if err := cmd.Start(); err != nil {
			return err
		}
		defer (&process{cmd: cmd}).stop()
	}
	for poll, late := time.Tick(100*time.Millisecond), time.Now().Add(30*time.Second); ; <-poll {
		if _, err := fetch(peer.url(0), "lastword"); err == nil {
			break
		} else if time.Now().After(late) {
			return fmt.Errorf("%s does not show its page: %w", peer.name, err)
		}
	}
	if err := peer.warm(); err != nil {
		return err
	}
	for _, work := range []struct {
		name  string
		pages int
	}{{"views across 200 pages", peerPages}, {"views of one hot page", 1}} {
		here, there, err := b.alternate(b.reading(ours, work.pages), b.reading(peer, work.pages))
		if err != nil {
			return err
		}
		b.add(row{work.name, here.rate, "/s", peer.name, there.rate, target{}})
	}
	return nil
}

func dokuWiki(dir string, pages [][]string) (peerWiki, error) {
	me, userErr := user.Current()
	php, phpErr := unusedAddress()
	web, err := unusedAddress()
	if err = errors.Join(err, userErr, phpErr); err != nil {
		return peerWiki{}, err
	}
	for name, text := range map[string]string{
		"fpm.conf":    fmt.Sprintf(fpmConfig, dir, php, me.Username),
		"nginx.conf":  fmt.Sprintf(fastCGIConfig, dir, php, me.Username, web),
		"prepend.php": fmt.Sprintf("<?php define('DOKU_CONF', '%s/');", dir),
		"local.php":   fmt.Sprintf("<?php $conf['savedir'] = '%s/data'; $conf['useacl'] = $conf['updatecheck'] = 0;", dir),
	} {
		err = errors.Join(err, writeFile(filepath.Join(dir, name), text))
	}
	for i, paragraphs := range pages {
		path := filepath.Join(dir, "data", "pages", fmt.Sprintf("page%d.txt", i))
		err = errors.Join(err, writeFile(path, strings.Join(paragraphs, "\n\n")))
	}
	for name := range strings.FieldsSeq("attic cache index locks log media media_attic media_meta meta tmp") {
		err = errors.Join(err, os.MkdirAll(filepath.Join(dir, "data", name), 0o755))
	}
	return peerWiki{"DokuWiki", web, "/doku.php?id=page%d", []*exec.Cmd{
		exec.Command(phpFPM(), "--nodaemonize", "--allow-to-run-as-root", "--fpm-config", filepath.Join(dir, "fpm.conf"),
			"-d", "opcache.file_update_protection=0"),
		exec.Command("nginx", "-c", filepath.Join(dir, "nginx.conf"), "-e", filepath.Join(dir, "nginx.log")),
	}}, err
}

// writeFedPage writes a page of Federated Wiki.
func writeFedPage(dir, slug string, paragraphs []string) error {
	var story []map[string]string
	for i, text := range paragraphs {
		story = append(story, map[string]string{"type": "paragraph", "id": fmt.Sprintf("%016x", i), "text": text})
	}
	page, err := json.Marshal(map[string]any{"title": slug, "story": story, "journal": []string{}})
	if err != nil {
		return err
	}
	return writeFile(filepath.Join(dir, "pages", slug), string(page))
}

func fedWiki(dir string, pages [][]string) (peerWiki, error) {
	for i, paragraphs := range pages {
		if err := writeFedPage(dir, fmt.Sprint("page", i), paragraphs); err != nil {
			return peerWiki{}, err
		}
	}
	address, err := unusedAddress()
	host, port, _ := strings.Cut(address, ":")
	cmd := exec.Command("node", fedWikiProgram(), "--host", host, "--port", port, "--data", dir, "--security_legacy",
		"--packageDir", filepath.Dir(filepath.Dir(fedWikiProgram())))
	cmd.Env = append(os.Environ(), "NODE_ENV=production")
	return peerWiki{"Federated Wiki", address, "/page%d.json", []*exec.Cmd{cmd}}, err
}

func unusedAddress() (string, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	return l.Addr().String(), l.Close()
}
