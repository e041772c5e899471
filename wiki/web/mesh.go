package web

import (
	"math"

	"github.com/erwik/erwik/internal/api"
)

// Mesh is the state of the mesh, as one node knows it.
type Mesh struct {
	*Chrome
	State          // a sentence, and its class
	Detail  string // what it means for the reader
	Help    string // the section of the manual about a warning, or empty
	Self    string
	DataDir string // of this node, for a command
	Digest  string
	// OtherRules names the nodes that merge pages by other rules than this one.
	OtherRules string
	Nodes      []MeshNode
	Sites      api.Sites    // empty without a slow line or a stated site
	Backlog    *api.Backlog // nil unless this node lacks files
	Folders    []DiskFolder // kept equal to the wiki by this node
	GitURL     string       // of the wiki as a git repository
	GitProblem string       // why clones get no new edits, or empty
	Links      []MeshLink   // both directions of each
	Events     []MeshSave

	MoreLinks     int // number of links that are not listed
	Edges         []MeshEdge
	Dots          []MeshDot
	Width, Height int
	Radius        int
}

// DiskFolder is a folder on the disk of this node that is kept equal to the wiki.
type DiskFolder struct {
	State
	Name  string
	Below string // the pages that it holds, or empty for all
	Files string
	Time  *Time // of the last change, or nil
}

// MeshNode is one row of the list of nodes.
type MeshNode struct {
	State
	Name, Address string
	Services      []string // that run there
	RTT           string   // round-trip time, if it is known
}

// MeshLink is one direction of a link.
type MeshLink struct {
	From, To, State, Cost string
	Millis                float64
	RTT, Rate             string // "" if unknown
}

// isWorse reports whether the picture shows l, not the other direction of the link.
func (l *MeshLink) isWorse(other MeshLink) bool {
	return l.Millis > other.Millis
}

// MeshSave is a save, and how it reached the nodes.
type MeshSave struct {
	Revision
	Hops    []MeshHop
	Notices []string // a sentence for each that this node has sent or received
	Late    string
}

// MeshHop is one node's part in a save.
type MeshHop struct{ Node, HeardFrom, PulledFrom, After string }

// MeshEdge is a link in the picture.
type MeshEdge struct {
	Class, Title   string
	X1, Y1, X2, Y2 int
	Label          *MeshLabel
	link           MeshLink // for its title in other languages
}

// MeshLabel is the cost of a link, written beside it.
type MeshLabel struct {
	Text string
	x, y int
}

// MeshDot is a node in the picture.
type MeshDot struct {
	Class, Title, Name string
	X, Y, TextY        int
}

// X is where a label stands.
func (*Mesh) X(l *MeshLabel) int { return l.x }

// Y is where a label stands.
func (*Mesh) Y(l *MeshLabel) int { return l.y }

// Draw makes the picture of the mesh, and shortens its lists.
func (m *Mesh) Draw() {
	m.draw()
	if m.MoreLinks = len(m.Links) - maxMeshLinks; m.MoreLinks > 0 {
		m.Links = m.Links[:maxMeshLinks]
	} else {
		m.MoreLinks = 0
	}
}

const (
	maxMeshLinks  = 60
	maxMeshLabels = 15 // links; beyond, numbers would hide the picture
)

// crop moves the drawing to the upper left corner and sets its size.
func (m *Mesh) crop(at map[string][2]int) {
	left, top, right, bottom := m.Width, m.Height, 0, 0
	for _, d := range m.Dots {
		left, right = min(left, d.X), max(right, d.X)
		top, bottom = min(top, d.Y), max(bottom, d.Y)
	}
	margin := 3 * m.Radius / 2
	left, top = left-2*margin, top-margin // names are wider than high
	m.Width, m.Height = right+2*margin-left, bottom+margin-top
	for i := range m.Dots {
		d := &m.Dots[i]
		d.X, d.Y, d.TextY = d.X-left, d.Y-top, d.TextY-top
		at[d.Name] = [2]int{d.X, d.Y}
	}
}

// draw puts the nodes on a circle, clockwise from the top.
func (m *Mesh) draw() {
	m.Width, m.Height, m.Radius = 480, 320, 22
	radius := 118.0
	if len(m.Nodes) > 8 {
		m.Width, m.Height, m.Radius = 640, 600, 16
		radius = 255
	}
	cx, cy := float64(m.Width)/2, float64(m.Height)/2
	at := make(map[string][2]int, len(m.Nodes))
	for i, n := range m.Nodes {
		angle := 2*math.Pi*float64(i)/float64(len(m.Nodes)) - math.Pi/2
		x, y := int(cx+1.35*radius*math.Cos(angle)), int(cy+radius*math.Sin(angle))
		if len(m.Nodes) > 8 {
			x = int(cx + radius*math.Cos(angle))
		}
		at[n.Name] = [2]int{x, y}
		m.Dots = append(m.Dots, MeshDot{Class: n.Class, Title: n.Name + ": " + n.Text, Name: n.Name, X: x, Y: y, TextY: y + 5})
	}
	m.crop(at)
	back := make(map[[2]string]MeshLink, len(m.Links))
	for _, l := range m.Links {
		back[[2]string{l.From, l.To}] = l
	}
	for _, l := range m.Links {
		other, both := back[[2]string{l.To, l.From}]
		if both && l.From > l.To {
			continue // drawn with its other direction
		}
		a, foundA := at[l.From]
		b, foundB := at[l.To]
		if !foundA || !foundB {
			continue
		}
		if both && other.isWorse(l) {
			l = other
		}
		e := MeshEdge{Class: l.State, X1: a[0], Y1: a[1], X2: b[0], Y2: b[1], Title: l.From + " to " + l.To + ": " + l.State + ", " + l.Cost}
		e.link = l
		if len(m.Links) <= 2*maxMeshLabels {
			e.Label = &MeshLabel{l.Cost, (a[0] + b[0]) / 2, (a[1]+b[1])/2 - 6}
		}
		m.Edges = append(m.Edges, e)
	}
}
