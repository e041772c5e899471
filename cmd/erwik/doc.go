// Command erwik serves a wiki that runs as a mesh, and calls the nodes of such a wiki.
//
// This package only assembles the program. The commands are in the packages below
// internal/cli, by subject, and internal/node connects the parts of a node.
//
// # Guarantees
//
//  1. Flags override ERWIK_* variables, which override the configuration file.
//  2. The exit status is 0 for success, 1 for a failure and 2 for a wrong command line.
//  3. Data goes to standard output, and messages go to standard error. A progress bar
//     appears only on a terminal. With --json, data is JSON.
//  4. The first line of serve is "listening on http://HOST:PORT". When the node is ready,
//     "ready node=<id> name=<name> digest=<hex>" follows.
//  5. SIGTERM and SIGINT finish running requests, then stop the node. A second signal
//     stops it immediately.
package main
