// Package integration tests the built program from outside. It runs nodes as processes,
// on loopback and in network namespaces of its own, kills them, slows their links, and
// checks their answers over HTTP.
//
// Tests that keep the processor busy, such as those with a browser, run one at a time.
// Tests that mostly wait call t.Parallel, by which `make test` finds them and runs them first.
// The longest ones have the build tag nightly.
//
// The tests need root, network namespaces and the tools that `make test` installs.
// Without them they fail with a message. All traffic stays on loopback or inside the
// namespaces. The container engine runs in such a namespace, too, with files of its
// own.
package integration
