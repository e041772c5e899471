//go:build linux

// Command erwik-shape slows down the link between two containers, to show how a mesh
// reacts. It runs beside a node, in the network namespace of the node. It limits the
// traffic to one other host. Two of them, one at each end, make a slow link.
//
// A node does not need this program, nor its right CAP_NET_ADMIN.
//
// # Guarantees
//
//  1. It checks the limit and the addresses of the host four times a second.
//  2. A restarted node has a new network namespace without a limit. This program then
//     waits until the node runs, and exits with status 1. So the container engine starts
//     it again in the new namespace. It finds out by the lock in the data directory.
//  3. After SIGTERM or SIGINT, it removes the limit and exits after two seconds. If the
//     node stops in this time, it waits up to 9 s for the node, for the same reason.
//
// # Limits
//
// It supports only IPv4. It limits the rate and adds no delay, so an idle link seems fast
// at first. It drops no packets, because TCP would take a local drop for a broken route.
package main
