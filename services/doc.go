// Package services knows where services run, checks that they are healthy, and routes calls to them.
//
// # How it works
//
// A program registers an instance of a service at any node, which owns it from then on. All nodes get its
// description as a fact of that node, and results of health checks as facts of the node that
// made them. So there is no vote, and each side of a partition goes on with its own instances.
//
// Calls go to the node that owns the instance, and from there to its address. DNS names lead to the address
// itself.
//
// Instances can also be listed: on a page of the wiki, or by a program outside the mesh that exchanges lists with a
// node. Any node that may call such an instance owns it.
//
// The names of deployed services are reserved for the instances of runtimes; see [Hosting].
//
// # Guarantees
//
//  1. An instance gets no calls before a check has passed, and none while no path leads to its node.
//  2. Registrations survive a restart of the node.
//  3. Checks and calls go only to addresses of the client that registered them, or in a network that the
//     operator has allowed.
//  4. A service that is called below /-/call/ gets no cookies and tokens of the wiki, and can't set any.
//  5. A client whose requests fail at every instance, or that holds many calls open, quarantines none.
//  6. An app gets only calls that the gate has admitted, or that the node has made; see [api.App].
//
// # Goroutines
//
// [Open] starts one that follows the facts, one for each health check of this node, and one that
// sends lists to programs outside the mesh. DNS has its own. [Services.Close]
// ends all of them and waits.
package services
