//go:build foreign

package main

// scriptFiles also matches the scripts in testdata/foreign, which need pandoc or gzip, but not those in testdata/examples.
const scriptFiles = "testdata/[fs]*/*.txtar"
