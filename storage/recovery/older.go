package recovery

// olderValue notices an entry whose value is outside its block. Pebble stores a value there if the table also has a
// newer one for the key, as happens while a backup holds a snapshot. V is a type that Pebble does not export.
type olderValue[V any] struct{ met bool }

func newOlderValue[V any](V) *olderValue[V] { return &olderValue[V]{} }

// GetInternalValueForPrefixAndValueHandle is how a block's iterator asks for such a value.
func (o *olderValue[V]) GetInternalValueForPrefixAndValueHandle([]byte) (empty V) {
	o.met = true
	return empty
}

// take reports whether the iterator's last step has met one.
func (o *olderValue[V]) take() bool {
	met := o.met
	o.met = false
	return met
}

// zeroOf returns the zero value of what a function points to, without calling it.
func zeroOf[T any](func() *T) (zero T) { return zero }
