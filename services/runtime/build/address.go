package build

import (
	"errors"
	"fmt"
	"net/url"
	"path"
	"strings"
)

// This file decides from where a submodule is fetched, and whether with the node's credentials. Whoever can commit to a
// source chooses those addresses, and must not get to read all that the node can.

// remote is a repository to fetch from.
type remote struct {
	url string
	// protocols are those that git may use, separated by colons.
	protocols string
	// isTrusted gives git the settings and SSH keys of the node's user.
	isTrusted bool
}

func (r Repository) remote() remote {
	return remote{url: r.URL, protocols: "https:" + r.scheme, isTrusted: true}
}

// address is a URL of git.
type address struct {
	url.URL
	isShort bool // it is written USER@HOST:PATH
}

func parseAddress(text string) (address, error) {
	if u, err := url.Parse(text); err == nil && u.Scheme != "" && u.Opaque == "" {
		return address{URL: *u}, nil
	}
	login, name, hasPath := strings.Cut(text, ":")
	user, host, hasUser := strings.Cut(login, "@")
	if !hasPath || !hasUser || user == "" || strings.Contains(login, "/") {
		return address{}, errors.New("its address is no URL")
	}
	return address{URL: url.URL{Scheme: "ssh", User: url.User(user), Host: host, Path: name}, isShort: true}, nil
}

func (a address) String() string {
	if a.isShort {
		return a.User.Username() + "@" + a.Host + ":" + a.Path
	}
	return a.URL.String()
}

// resolveAddress returns that of a submodule, which may be relative to the one of its parent.
func resolveAddress(parent, text string) (address, error) {
	if !strings.HasPrefix(text, "./") && !strings.HasPrefix(text, "../") {
		return parseAddress(text)
	}
	a, err := parseAddress(parent)
	a.Path, a.RawPath = path.Join(a.Path, text), ""
	return a, err
}

// hasOwnerOf reports whether a lies on the host of source, in or below the folder that holds source.
func (a address) hasOwnerOf(source address) bool {
	if !strings.EqualFold(a.Hostname(), source.Hostname()) || a.Scheme == source.Scheme && a.Port() != source.Port() {
		return false
	}
	if a.Scheme != source.Scheme && a.Port() != "" && a.Scheme != "ssh" { // another server may have that port
		return false
	}
	owner := path.Dir(path.Join("/", source.Path))
	isOdd := strings.Contains(a.Path, "..") || strings.ContainsAny(a.Path, `\%`) || a.RawQuery != ""
	return !isOdd && strings.HasPrefix(path.Join("/", a.Path), strings.TrimSuffix(owner, "/")+"/")
}

// submoduleRemote returns the remote for the address text, which a submodule of parent has. parent is r or lies in it.
func (r Repository) submoduleRemote(parent remote, text string) (remote, error) {
	source, err := parseAddress(r.URL)
	if err != nil {
		return remote{}, err
	}
	a, err := resolveAddress(parent.url, text)
	if err != nil {
		return remote{}, err
	}
	isTrusted := parent.isTrusted && a.hasOwnerOf(source)
	switch {
	case !isTrusted && a.Scheme == "ssh": // ssh always finds the user's keys
		a = address{URL: url.URL{Scheme: "https", Host: a.Hostname(), Path: path.Join("/", a.Path)}}
	case !isTrusted && a.User.String() == source.User.String():
		a.User = nil
	case isTrusted && a.Scheme == source.Scheme && a.User == nil:
		a.User = source.User
	}
	if a.Scheme == "file" || a.Scheme != "https" && a.Scheme != "ssh" && a.Scheme != r.scheme {
		return remote{}, fmt.Errorf("it may not use the protocol %.20s", a.Scheme)
	}
	return remote{url: a.String(), protocols: "https:" + a.Scheme, isTrusted: isTrusted}, nil
}
