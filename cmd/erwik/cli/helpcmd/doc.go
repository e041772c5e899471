// Package helpcmd writes the help of erwik: the overview, the layout of each command's help with its groups of flags
// and its examples, and the command help, which also prints the guides of the manual.
package helpcmd
