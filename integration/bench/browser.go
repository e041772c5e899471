//go:build linux

package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

const (
	browserMethod = "A new Chromium opens a page of 4 KB through a proxy whose connections share 64 kbit/s. Each request and each " +
		"new connection waits 300 ms; there is no TLS and no loss. Bytes and requests are all responses with their headers until " +
		"the line is quiet, also those for erwik's offline copy. Scripts and styles are those that the page itself loads. " +
		"The editor starts with empty caches; erwik's is the visual one, and DokuWiki's a text field. The formula and the flowchart " +
		"follow a first view. DokuWiki is Debian's, behind nginx with gzip."

	// wholeDokuWiki replaces the one location of fastCGIConfig, so that nginx also serves scripts, styles and pictures.
	wholeDokuWiki = `root ` + dokuWikiRoot + `; include /etc/nginx/mime.types;
	gzip on; gzip_comp_level 9; gzip_types text/css text/javascript application/javascript image/svg+xml;
	location ~ \.php$`
)

// visit is what opening a page has cost. Times are in seconds.
type visit struct {
	Bytes, Requests, ScriptsAndStyles float64
	Painted, Ready                    float64
}

// visitSlowly opens a page until it has an element. It takes the path of an earlier page, or "".
func visitSlowly(url, selector, earlier string) (v visit, err error) {
	script := exec.Command("node", "integration/bench/browser.mjs", url, selector, earlier)
	script.Stderr = os.Stderr
	out, err := script.Output()
	if err == nil {
		err = json.Unmarshal(out, &v)
	}
	if err != nil {
		return v, fmt.Errorf("visit %s: %w", url, err)
	}
	return v, nil
}

// browserBench measures what a browser loads.
type browserBench struct{ *bench }

func (b browserBench) measure() error {
	node, err := b.node("browser")
	if err != nil {
		return err
	}
	defer node.stop()
	text := newWriter().words(650) + " lastword"
	err = errors.Join(
		node.save("page0", text),
		node.save("formula", `$\frac{\rho v^2}{2}$`),
		node.save("flowchart", "```mermaid\nflowchart LR\n  A[Close valve] --> B{Dry?} -->|yes| C[Restart]\n```\n"),
	)
	if err != nil {
		return err
	}
	site := "http://" + node.address
	return errors.Join(b.visitsBesideDokuWiki(site+"/page0", text), b.visitsWithFigures(site))
}

func (b browserBench) visitsBesideDokuWiki(url, text string) error {
	view, viewErr := visitSlowly(url, ".text p", "")
	edit, editErr := visitSlowly(url+"?edit", ".cm-content", "")
	dokuView, dokuEdit, err := visitDokuWiki(filepath.Join(b.dir, "browser-doku"), text)
	if err = errors.Join(err, viewErr, editErr); err != nil {
		return err
	}
	b.add(row{work: "first view: until text is painted", figure: view.Painted, unit: "s", target: atMost(4)})
	b.add(row{"first view: bytes", view.Bytes / 1000, "KB", "DokuWiki", dokuView.Bytes / 1000, target{}})
	b.add(row{"first view: requests", view.Requests, "", "DokuWiki", dokuView.Requests, target{}})
	b.add(row{"editor: bytes", edit.Bytes / 1000, "KB", "DokuWiki", dokuEdit.Bytes / 1000, target{}})
	b.add(row{"editor: requests", edit.Requests, "", "DokuWiki", dokuEdit.Requests, target{}})
	b.add(row{work: "editor: requests for scripts and styles", figure: edit.ScriptsAndStyles, target: atMost(4)})
	return nil
}

func (b browserBench) visitsWithFigures(site string) error {
	for _, figure := range []struct {
		name, selector string
		size           target
	}{{"formula", ".text math", target{}}, {"flowchart", ".diagram img", atMost(220)}} {
		v, err := visitSlowly(site+"/"+figure.name, figure.selector, "/page0")
		if err != nil {
			return err
		}
		b.add(row{work: "first " + figure.name + ": bytes", figure: v.Bytes / 1000, unit: "KB", target: figure.size})
		b.add(row{work: "first " + figure.name + ": requests", figure: v.Requests})
		b.add(row{work: "first " + figure.name + ": until it is shown", figure: v.Ready, unit: "s"})
	}
	return nil
}

func visitDokuWiki(dir, text string) (view, edit visit, err error) {
	doku, err := dokuWiki(dir, [][]string{{text}})
	if err == nil {
		err = serveWholeDokuWiki(filepath.Join(dir, "nginx.conf"))
	}
	if err != nil {
		return view, edit, err
	}
	for _, cmd := range doku.programs {
		cmd.Stderr = os.Stderr
		if err := cmd.Start(); err != nil {
			return view, edit, err
		}
		defer (&process{cmd: cmd}).stop()
	}
	for poll, late := time.Tick(100*time.Millisecond), time.Now().Add(30*time.Second); ; <-poll {
		if _, err := fetch(doku.url(0), "lastword"); err == nil {
			break
		} else if time.Now().After(late) {
			return view, edit, fmt.Errorf("%s does not show its page: %w", doku.name, err)
		}
	}
	view, viewErr := visitSlowly(doku.url(0), ".page p", "")
	edit, editErr := visitSlowly(doku.url(0)+"&do=edit", "#tool__bar button", "")
	return view, edit, errors.Join(viewErr, editErr)
}

func serveWholeDokuWiki(configFile string) error {
	config, err := os.ReadFile(configFile)
	if err != nil {
		return err
	}
	widen := strings.NewReplacer("location = /doku.php", wholeDokuWiki, dokuWikiRoot+"/doku.php", "$request_filename")
	return writeFile(configFile, widen.Replace(string(config)))
}
