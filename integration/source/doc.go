// Package source checks the source of erwik: its imports, package comments, sizes,
// and the table of limits in docs/OPERATING.md. It has only tests.
package source
