//go:build !foreign

package main

// scriptFiles matches the scripts that need only git and a shell.
const scriptFiles = "testdata/script/*.txtar"
