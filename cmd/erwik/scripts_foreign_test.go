//go:build foreign

package main

// scriptFiles also matches the scripts in testdata/foreign, which need pandoc or gzip.
const scriptFiles = "testdata/*/*.txtar"
