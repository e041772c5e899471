// Package githttp answers git clients over HTTP: clone, fetch and push of the branch main.
//
// It speaks the "smart" protocol of git in the versions 0 and 2. See gitprotocol-http(5),
// gitprotocol-pack(5) and gitprotocol-v2(5) in git's documentation. A request does not depend on earlier
// ones, so a client may continue at another node.
//
// # Limits
//
// A fetch request has at most 4 MiB, which are some 80,000 commits that the client has. Packages
// [github.com/erwik/erwik/wiki/gitrepo] chooses and writes the packs. Pushes go to a [Push], which
// limits them.
package githttp
