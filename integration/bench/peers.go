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

	peersMethod = "`wrk` reads the same 4 KB of text over 32 connections, after a round that warms caches. DokuWiki is " +
		"Debian's, behind nginx and four PHP-FPM workers with OPcache, without access control. " +
		"Federated Wiki sends JSON, which its browser client renders; the others send HTML."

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

// peerWiki is another wiki, ready to be started with one page.
type peerWiki struct {
	name, url string
	programs  []*exec.Cmd
}

func (b *bench) peers() error {
	node, err := b.node("peers")
	if err != nil {
		return err
	}
	defer node.stop()
	var paragraphs []string
	for w := newWriter(); len(paragraphs) < 10; {
		paragraphs = append(paragraphs, w.words(65)+" lastword")
	}
	doku, dokuErr := dokuWiki(filepath.Join(b.dir, "doku"), paragraphs)
	fed, fedErr := fedWiki(filepath.Join(b.dir, "fed"), paragraphs)
	if err := errors.Join(dokuErr, fedErr, node.save("Hot", strings.Join(paragraphs, "\n\n"))); err != nil {
		return err
	}
	return errors.Join(b.viewsBeside(node, doku), b.viewsBeside(node, fed))
}

func (b *bench) viewsBeside(node *process, peer peerWiki) error {
	for _, cmd := range peer.programs {
		cmd.Stderr = os.Stderr
		if err := cmd.Start(); err != nil {
			return err
		}
		defer (&process{cmd: cmd}).stop()
	}
	for poll, late := time.Tick(100*time.Millisecond), time.Now().Add(30*time.Second); ; <-poll {
		if _, err := fetch(peer.url, "lastword"); err == nil {
			break
		} else if time.Now().After(late) {
			return fmt.Errorf("%s does not show its page: %w", peer.name, err)
		}
	}
	round := func(url string) func() (result, error) {
		return func() (r result, err error) {
			r.rate, err = b.wrk(url)
			return r, err
		}
	}
	if _, err := round(peer.url)(); err != nil {
		return err
	}
	ours, theirs, err := b.alternate(round("http://"+node.address+"/Hot"), round(peer.url))
	if err == nil {
		b.add(row{"page views", ours.rate, "/s", peer.name, theirs.rate, target{}})
	}
	return err
}

func dokuWiki(dir string, paragraphs []string) (peerWiki, error) {
	me, userErr := user.Current()
	php, phpErr := unusedAddress()
	web, err := unusedAddress()
	if err = errors.Join(err, userErr, phpErr); err != nil {
		return peerWiki{}, err
	}
	for name, text := range map[string]string{
		"fpm.conf":           fmt.Sprintf(fpmConfig, dir, php, me.Username),
		"nginx.conf":         fmt.Sprintf(fastCGIConfig, dir, php, me.Username, web),
		"prepend.php":        fmt.Sprintf("<?php define('DOKU_CONF', '%s/');", dir),
		"local.php":          fmt.Sprintf("<?php $conf['savedir'] = '%s/data'; $conf['useacl'] = $conf['updatecheck'] = 0;", dir),
		"data/pages/hot.txt": strings.Join(paragraphs, "\n\n"),
	} {
		err = errors.Join(err, writeFile(filepath.Join(dir, name), text))
	}
	for name := range strings.FieldsSeq("attic cache index locks log media media_attic media_meta meta tmp") {
		err = errors.Join(err, os.MkdirAll(filepath.Join(dir, "data", name), 0o755))
	}
	return peerWiki{"DokuWiki", "http://" + web + "/doku.php?id=hot", []*exec.Cmd{
		exec.Command(phpFPM(), "--nodaemonize", "--allow-to-run-as-root", "--fpm-config", filepath.Join(dir, "fpm.conf"),
			"-d", "opcache.file_update_protection=0"),
		exec.Command("nginx", "-c", filepath.Join(dir, "nginx.conf"), "-e", filepath.Join(dir, "nginx.log")),
	}}, err
}

func fedWiki(dir string, paragraphs []string) (peerWiki, error) {
	var story []map[string]string
	for i, text := range paragraphs {
		story = append(story, map[string]string{"type": "paragraph", "id": fmt.Sprintf("%016x", i), "text": text})
	}
	page, jsonErr := json.Marshal(map[string]any{"title": "Hot", "story": story, "journal": []string{}})
	address, err := unusedAddress()
	host, port, _ := strings.Cut(address, ":")
	cmd := exec.Command("node", fedWikiProgram(), "--host", host, "--port", port, "--data", dir, "--security_legacy",
		"--packageDir", filepath.Dir(filepath.Dir(fedWikiProgram())))
	cmd.Env = append(os.Environ(), "NODE_ENV=production")
	return peerWiki{"Federated Wiki", "http://" + address + "/hot.json", []*exec.Cmd{cmd}},
		errors.Join(err, jsonErr, writeFile(filepath.Join(dir, "pages", "hot"), string(page)))
}

func unusedAddress() (string, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	return l.Addr().String(), l.Close()
}
