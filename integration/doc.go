// Package integration tests the built program from outside. It runs meshes of real processes on loopback, kills and
// restores them, and checks their answers over HTTP. It needs only Go and git.
//
// Tests that need more are in the folders browser, network, foreign and compat, behind build tags of the same names.
// All share internal/harness. The longest tests also have the build tag nightly.
package integration
