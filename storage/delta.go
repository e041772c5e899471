package storage

// Delta is a commit as it travels between nodes. Its content is Middle, between the first Start and the last End
// bytes of the content of the commit Base.
type Delta struct {
	*Commit
	Base       Hash // zero: Middle is the whole content
	Start, End int
	Middle     []byte
}

// Size returns the length of the content.
func (d Delta) Size() int { return d.Start + len(d.Middle) + d.End }

// AppendContent appends the content to dst. It reports false if the content of the base is too short.
func (d Delta) AppendContent(dst, base []byte) ([]byte, bool) {
	if d.Start < 0 || d.End < 0 || d.Start+d.End > len(base) {
		return dst, false
	}
	dst = append(dst, base[:d.Start]...)
	dst = append(dst, d.Middle...)
	return append(dst, base[len(base)-d.End:]...), true
}
