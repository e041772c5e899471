package geotag

import (
	"bytes"
	"errors"
	"fmt"
	"hash/maphash"
	"slices"
)

const (
	// toEnd is the size of a part that takes the rest of its file.
	toEnd = 1 << 60
	// maxBoxes bounds the boxes of a video that are looked at. One has a few dozen.
	maxBoxes = 1024
)

var errDamagedVideo = fmt.Errorf("%w: it is damaged, or its metadata are too large", ErrUnchecked)

// part is a stretch of a file. The file may end within it.
type part struct {
	size int64
	// clean overwrites the position in the part, which then has at most MaxBytes. Without it, the part passes unread.
	clean func(data []byte) error
}

// splitter divides a file into parts, from its start to its end, so that it can be cleaned as a stream.
type splitter struct {
	at        int64 // where the next part begins
	unchecked error // why a position may have been missed

	isVideo, hasMovie bool
	boxes             int
	ends              []int64 // of the boxes that the next one is in
	lateDirectory     int64   // where the first directory of a large TIFF is, if not in its first part
	tiff              tiff
}

// next returns the part that begins with head, which has longHeader bytes unless the file ends.
func (s *splitter) next(head []byte) part {
	p := s.choose(head)
	s.at += p.size
	return p
}

func (s *splitter) choose(head []byte) part {
	switch {
	case s.isVideo:
		return s.box(head)
	case s.at > 0:
		return s.restOfPhoto()
	case IsPhoto(head):
		if order := byteOrderOf(head); order != nil {
			s.tiff.order, s.lateDirectory = order, int64(order.Uint32(head[4:]))
		}
		return part{MaxBytes, Remove}
	case isBoxes(head):
		s.isVideo = true
		return s.box(head)
	case bytes.HasPrefix(head, []byte(matroskaSignature)):
		return part{matroskaHead, checkMatroska}
	}
	s.unchecked = errUnknownFormat
	return part{size: toEnd}
}

// restOfPhoto passes what follows the first part. Many programs write the directory of a TIFF behind its pixels.
func (s *splitter) restOfPhoto() part {
	switch {
	case s.at < s.lateDirectory:
		return part{size: s.lateDirectory - s.at}
	case s.at == s.lateDirectory:
		return part{countSize + entrySize*maxEntries, s.tiff.checkDirectory}
	}
	return part{size: toEnd}
}

// box returns the next box of a video, or only the header of one that leads to metadata.
func (s *splitter) box(head []byte) part {
	s.ends = slices.DeleteFunc(s.ends, func(end int64) bool { return end <= s.at })
	room := int64(toEnd)
	if len(s.ends) > 0 {
		room = s.ends[len(s.ends)-1] - s.at
	}
	if room < shortHeader { // QuickTime may end a box with four zeros
		return part{size: room}
	}
	kind, header, size := boxAt(head)
	size = min(size, room)
	s.boxes++
	if kind == "" || size < header || s.boxes > maxBoxes {
		s.unchecked = errDamagedVideo
		return part{size: room}
	}
	switch kind {
	case "moov", "trak", "mdia", "minf", "stbl":
		s.hasMovie = true
		s.ends = append(s.ends, s.at+size)
		return part{size: header}
	case "udta", "meta", "uuid", "free", "skip": // an editor may have left old tags in the last two
		return s.whole(size, cleanMetadataBox)
	case "stsd":
		return s.whole(size, checkTrack)
	case "gps ": // a dashcam's index of the positions among its frames
		return part{header, func([]byte) error { return ErrStays }}
	case "moof": // fragments follow all metadata, and may be thousands
		return part{size: room}
	}
	return part{size: size}
}

// whole returns a box that is read, unless it is too large for that.
func (s *splitter) whole(size int64, clean func([]byte) error) part {
	if size > MaxBytes {
		s.unchecked = errDamagedVideo
		return part{size: size}
	}
	return part{size, clean}
}

// clean cleans the data of a part, and reports whether that has changed them. Its only error is [ErrStays].
func (s *splitter) clean(p part, data []byte) (hasChanged bool, err error) {
	seed := maphash.MakeSeed()
	before := maphash.Bytes(seed, data)
	err = p.clean(data)
	if errors.Is(err, ErrUnchecked) {
		s.unchecked, err = err, nil
	}
	return maphash.Bytes(seed, data) != before, err
}

// doubt returns why a file that has ended may still have a position, or nil.
func (s *splitter) doubt() error {
	switch {
	case s.at == 0:
		return errUnknownFormat
	case s.isVideo && !s.hasMovie:
		return errDamagedVideo
	}
	return s.unchecked
}
