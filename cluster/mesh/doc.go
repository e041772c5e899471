// Package mesh decides how a node takes part in the mesh: whom to notify, what to pull and from
// whom, and who is alive.
//
// It has no clock, goroutine or I/O, and no random numbers but those of its seed. A shell gives
// it time, frames and commits, and does what it asks for (see [Outputs]). So a simulator runs
// many nodes in one thread, and replays any seed.
//
// # The rules
//
//  1. Each node signs one record: its name, addresses, and the cost of each of its links. The
//     records are entries of a replicated map (package replicated). A link counts if both ends
//     list it (table.go).
//  2. A save is announced by a notice. Its exclusion list names the nodes that the receiver need
//     not notify. The fastest paths decide who notifies whom (package routing, notice.go).
//  3. Missing commits are pulled from the neighbor that should be fastest. If nothing comes in
//     time, the next best one is asked, too (pull.go).
//  4. Neighbors compare hashes of what they hold when a link comes up, and in every heartbeat.
//     They exchange the differences, and tell others what that has brought. There is no other
//     repair (compare.go).
//  5. A link has one frame in flight. What waits is replaced by newer news of the same log or
//     entry, so a slow link carries only what counts (link.go, queue.go).
//  6. A node is dead if no path of working links has led to it for a while (alive.go).
//  7. Nodes that fast links join are a site. One link crosses a slow line between two sites, and dials
//     beyond a site are rationed (site.go, dial.go). These rules of inference are frozen.
//  8. Operators may state sites instead. One link joins two of those at any speed (stated*.go).
//  9. The round trip and the rate of each link are also measured apart. Bulk traffic goes by those
//     (gauge.go, rates.go).
//
// # Calls
//
// All methods must be called from one goroutine at a time.
//
//	c, _ := mesh.New(cfg)
//	c.Restore(now, found)              // once
//	c.SetSelf(now, self)               // once, and again when an address changes
//	for each input {
//		c.Receive / c.Appended / c.LinkUp / c.Tick / … (now, …)
//		c.Take(&out)
//		persist out.Persist, then do the rest
//	}
package mesh
