package authz

// Locality says where a caller is, as seen from the node. In a wiki without a rule for "/", it decides what a caller
// without credentials may do.
type Locality int

// The localities, from far to near.
const (
	// Outside is any other place. A proxy that hides its client is there too, even on the node's machine.
	Outside Locality = iota
	// Inside is the machine of another node, or one that the operator has named for services. It gets no pages.
	Inside
	// Local is the node's own machine.
	Local
)
