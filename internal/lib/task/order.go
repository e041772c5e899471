package task

// Order lets goroutines do something one after the other, in an order that is fixed before they start. The zero value
// is ready to use. Calls of Next must not overlap.
type Order struct{ last chan struct{} }

// Turn is a place in an [Order]. Its holder must call Wait, and then End.
type Turn struct{ before, own chan struct{} }

// Next returns the turn after all earlier ones.
func (o *Order) Next() Turn {
	t := Turn{before: o.last, own: make(chan struct{})}
	o.last = t.own
	return t
}

// Wait returns when the turn before this one has ended.
func (t Turn) Wait() {
	if t.before != nil {
		<-t.before
	}
}

// End lets the next turn begin.
func (t Turn) End() { close(t.own) }
