package geotag

import "io"

// maxRuns bounds a Patch. A position takes a few.
const maxRuns = 256

// Patch is what to overwrite in a file to remove its position. It is empty if none was found.
type Patch []run

// run is a stretch of equal bytes.
type run struct {
	from, to int64
	fill     byte
}

// Find returns the patch that turns a file into what a [Reader] makes of it. It reads the first [MaxBytes] of a photo,
// the metadata of a video, and a few bytes of any other file. Its errors are [ErrStays] and those of the file.
func Find(file io.ReaderAt, size int64) (Patch, error) {
	read := func(at, most int64) ([]byte, error) {
		data := make([]byte, min(most, size-at))
		_, err := io.ReadFull(io.NewSectionReader(file, at, int64(len(data))), data)
		return data, err
	}
	var patch Patch
	for parts := new(splitter); parts.at < size; {
		at := parts.at
		head, err := read(at, longHeader)
		if err != nil {
			return nil, err
		}
		p := parts.next(head)
		if p.clean == nil {
			continue
		}
		cleaned, err := read(at, p.size)
		if err != nil {
			return nil, err
		}
		hasChanged, err := parts.clean(p, cleaned)
		if err != nil {
			return nil, err
		}
		if !hasChanged {
			continue
		}
		original, err := read(at, p.size)
		if err != nil {
			return nil, err
		}
		if patch = patch.add(at, original, cleaned); len(patch) > maxRuns {
			return nil, ErrStays
		}
	}
	return patch, nil
}

// add appends the differences in a part that begins at an offset. It stops beyond maxRuns.
func (p Patch) add(offset int64, original, cleaned []byte) Patch {
	for at := 0; at < len(cleaned) && len(p) <= maxRuns; {
		from, fill := at, cleaned[at]
		at++
		if original[from] == fill {
			continue
		}
		for at < len(cleaned) && cleaned[at] == fill {
			at++
		}
		p = append(p, run{offset + int64(from), offset + int64(at), fill})
	}
	return p
}

// Over returns the file for which p was found, without its position.
func (p Patch) Over(file io.ReaderAt) io.ReaderAt { return patched{file, p} }

type patched struct {
	file  io.ReaderAt
	patch Patch
}

// ReadAt implements io.ReaderAt.
func (p patched) ReadAt(b []byte, offset int64) (int, error) {
	n, err := p.file.ReadAt(b, offset)
	for _, r := range p.patch {
		for at := max(r.from, offset); at < min(r.to, offset+int64(n)); at++ {
			b[at-offset] = r.fill
		}
	}
	return n, err
}
