package mesh

import (
	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/storage/format"
)

// Outputs are the tasks of the shell since the last Take.
type Outputs struct {
	Persist []Persist
	Send    []Send
	Store   []Carried
	Pull    []Pull
	Cancel  []uint64 // pulls by id: stop, and report nothing
	Dig     []Dig
	Abandon []format.NodeID // dials, before those in Dial: stop, and report nothing
	Dial    []Dial
	Close   []Close
	Events  []events.Event // for local readers; needs Watch
	Alarms  []Alarm
	Readmit []Readmit
}

// Take moves the outputs into o.
func (c *Core) Take(o *Outputs) { *o, c.out = c.out, Outputs{} }

// Empty reports whether there is nothing to do.
func (o *Outputs) Empty() bool {
	return len(o.Persist)+len(o.Send)+len(o.Store)+len(o.Pull)+len(o.Cancel)+len(o.Dig)+len(o.Abandon)+len(o.Dial)+
		len(o.Close)+len(o.Events)+len(o.Alarms)+len(o.Readmit) == 0
}

// Persist is a value to keep; nil means delete.
//
//	self         own incarnation, 8 bytes big endian
//	known/<id>   a node that this one knows, with its record, if it has one
//	known/<id>/distant  it lies behind a slow line
//	own/<key>    an own entry that a new incarnation states again
//	node/<id>    read only: a node record of format 1
//	gone/<id>/incarnation  the incarnation in which a node was removed, 8 bytes big endian
//	gone/<id>    read only: a forgotten node, in format 1
type Persist struct {
	Key   string
	Value []byte
	Sync  bool // must be durable before a Send leaves; the neighbors send the rest again
}

// Send is one frame for a neighbor.
type Send struct {
	Peer  format.NodeID
	Frame []byte
}

// Carried is a commit that came inside its notice. The shell verifies and stores it, and then
// calls Appended.
type Carried struct {
	From     format.NodeID
	Log      format.LogID
	Sequence uint64
	Hash     format.Hash
	Content  []byte
}

// Range asks for the commits of Log after After. The source holds them up to Upto, at least.
type Range struct {
	Log         format.LogID
	After, Upto uint64
}

// Pull asks the shell to fetch commits from a neighbor. The shell calls Appended as they become
// visible, and PullDone or PullFailed at the end.
type Pull struct {
	ID     uint64
	From   format.NodeID
	Ranges []Range // at most MaxRanges, one for each log
}

// Dig asks the shell to pull earlier parts of a log, until the store finds where the commits of
// the neighbor and those here part.
type Dig struct {
	From format.NodeID
	Log  format.LogID
}

// Dial asks the shell to connect to a node. The shell reports DialAnswered, DialVerified and LinkUp,
// or DialFailed. With Probe or Patient, the node may lie behind a slow line, and each address gets one socket.
type Dial struct {
	Node      format.NodeID
	Addresses []string
	Probe     bool // it is abandoned within a second unless an address answers
	Patient   bool
}

// Close asks the shell to drop the connection to a neighbor. The link is down already.
type Close struct {
	Peer   format.NodeID
	Reason string
}

// AlarmKind is something that an operator should know.
type AlarmKind string

// The alarms.
const (
	AlarmLostSaves AlarmKind = "lost_saves" // a neighbor has more of this node's own log
	AlarmFork      AlarmKind = "fork"       // a node signed two commits for one place of its log
	AlarmTwin      AlarmKind = "twin"       // another process uses this node's key
	AlarmFull      AlarmKind = "full"       // a limit was reached
	AlarmState     AlarmKind = "state"      // stored state is damaged
	AlarmVersion   AlarmKind = "version"    // a member is refused because of its release; the node raises it
	AlarmBanned    AlarmKind = "banned"
	AlarmHostile   AlarmKind = "hostile" // a neighbor breaks the rules again and again
	AlarmDead      AlarmKind = "dead"
	AlarmAlive     AlarmKind = "alive" // a dead node is back
)

// Alarm is one line for the log.
type Alarm struct {
	Kind AlarmKind
	Node format.NodeID
	Log  format.LogID // if it is about a log
	Text string
}

// Drop is a reason for which something from a neighbor was not used.
type Drop string

// The reasons.
const (
	DropNoLink    Drop = "no_link"
	DropFrame     Drop = "frame"     // it does not decode
	DropSignature Drop = "signature" // it is wrong
	DropUnknown   Drop = "unknown"   // it is about an unknown node
	DropFork      Drop = "fork"
	DropFlood     Drop = "flood" // more than a neighbor may send in a second
	DropFull      Drop = "full"
	DropLate      Drop = "late" // a notice of a commit that is here; its list is obeyed
	DropState     Drop = "state"
	DropGap       Drop = "gap"
	DropPull      Drop = "pull"   // a pull connection that breaks its rules; the shell reports it
	DropCommit    Drop = "commit" // a commit with a wrong signature; the shell reports it
)

// DropKey is a neighbor and a reason; the zero NodeID means this node.
type DropKey struct {
	Peer   format.NodeID
	Reason Drop
}

// Counters are totals since the start.
type Counters struct {
	NoticesSent, NoticesReceived uint64
	Pulls, PullsFailed           uint64
	Superseded                   uint64 // queued notices that a newer one of their log replaced
}
