// Package tuning adapts the process of a node to a small machine: its garbage collector, its processors and its log.
package tuning
