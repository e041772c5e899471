// Package source checks the source of erwik: its imports, package comments and sizes,
// and the links and limits in the manual. It has only tests.
package source
