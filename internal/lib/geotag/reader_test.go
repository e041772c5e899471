package geotag

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

const place = "+52.5200+013.4000/"

func zeros(size int) string { return strings.Repeat("\x00", size) }

func videoWith(boxes string) string {
	return box("ftyp", "mp42") + box("mdat", "frames "+place) + box("moov", box("mvhd", "times")+boxes)
}

func trackOf(format string) string {
	return box("trak", box("mdia", box("minf", box("stbl", box("stsd", zeros(7)+"\x01"+box(format, "details"))))))
}

func itemWith(value string) string {
	return box("meta", box("ilst", box("\x00\x00\x00\x01", box("data", "\x00\x00\x00\x01"+zeros(4)+value))))
}

// cleanBothWays returns what a Reader makes of a file, after checking that Find agrees.
func cleanBothWays(t *testing.T, file string) (cleaned string, unchecked, err error) {
	t.Helper()
	in := NewReader(iotest.DataErrReader(strings.NewReader(file)))
	streamed, err := io.ReadAll(in)
	patch, findErr := Find(strings.NewReader(file), int64(len(file)))
	if err != nil || findErr != nil {
		if !errors.Is(findErr, ErrStays) {
			t.Errorf("Reader fails with %v, and Find with %v; want ErrStays", err, findErr)
		}
		return "", nil, err
	}
	patched, _ := io.ReadAll(io.NewSectionReader(patch.Over(strings.NewReader(file)), 0, int64(len(file))))
	if !bytes.Equal(streamed, patched) || len(streamed) != len(file) {
		t.Errorf("Reader gives %.200q, and Find %.200q; want the same %d bytes", streamed, patched, len(file))
	}
	if want := string(streamed) != file; in.HasRemoved() != want || len(patch) > 0 != want {
		t.Errorf("HasRemoved is %t, and the patch has %d runs; want a change: %t", in.HasRemoved(), len(patch), want)
	}
	return string(streamed), in.Unchecked(), nil
}

func TestVideosLoseOnlyThePosition(t *testing.T) {
	android, gone := box("\xa9xyz", "\x00\x12\x15\xc7"+place), box("free", zeros(4+len(place)))
	blankExif := exifStart + zeros(len(exif)-len(exifStart))
	xmp := func(text string) string { return box("uuid", "<rdf:RDF><a"+text+"/></rdf:RDF>") }
	for name, c := range map[string]struct{ before, after string }{
		"Android":      {videoWith(box("udta", android)), videoWith(box("udta", gone))},
		"in a track":   {videoWith(box("trak", zeros(4)) + box("trak", box("udta", android))), videoWith(box("trak", zeros(4)) + box("trak", box("udta", gone)))},
		"3GPP":         {videoWith(box("udta", box("loci", zeros(4)+"somewhere"))), videoWith(box("udta", box("free", zeros(13))))},
		"Apple":        {videoWith(itemWith(place)), videoWith(itemWith(zeros(len(place))))},
		"preview":      {videoWith(box("udta", jpegWith(exif, ""))), videoWith(box("udta", jpegWith(blankExif, "")))},
		"XMP":          {videoWith("") + xmp(attribute), videoWith("") + xmp(strings.Repeat(" ", len(attribute)))},
		"motion photo": {jpegWith(exif, "") + videoWith(box("udta", android)), jpegWith(blankExif, "") + videoWith(box("udta", gone))},
		"none":         {videoWith(trackOf("avc1") + itemWith("+1-2 players")), videoWith(trackOf("avc1") + itemWith("+1-2 players"))},
	} {
		got, unchecked, err := cleanBothWays(t, c.before)
		if got != c.after || unchecked != nil || err != nil {
			t.Errorf("%s: got %q, %v, %v\nwant %q", name, got, unchecked, err, c.after)
		}
	}
}

func TestFilesThatAreRefused(t *testing.T) {
	lateTIFF := bigTIFF + string(binary.BigEndian.AppendUint32(nil, MaxBytes+108)) + zeros(MaxBytes+100) + exifStart[8:]
	for name, file := range map[string]string{
		"GoPro":      videoWith(trackOf("gpmd")),
		"dashcam":    videoWith(box("gps ", "index")),
		"Sony":       videoWith("") + box("meta", `<Item name="Latitude" value="52;31;12"/>`),
		"Matroska":   matroskaSignature + "\x45\xa3\x88LOCATION\x44\x87\x92" + place,
		"large TIFF": lateTIFF,
		"raw photo":  "FUJIFILMCCD-RAW " + jpegWith(exif, ""),
	} {
		if _, _, err := cleanBothWays(t, file); !errors.Is(err, ErrStays) {
			t.Errorf("%s: got %v, want %v", name, err, ErrStays)
		}
	}
}

func TestOtherFilesPassUnchecked(t *testing.T) {
	for name, file := range map[string]string{
		"empty":       "",
		"text":        "The free text about" + attribute + place,
		"PDF":         "%PDF-1.7 " + jpegWith(exif, ""),
		"WebM":        matroskaSignature + "frames",
		"cut video":   videoWith("")[:20],
		"many boxes":  videoWith(strings.Repeat(box("wide", ""), maxBoxes)),
		"large photo": jpegWith("", "") + zeros(MaxBytes),
	} {
		got, unchecked, err := cleanBothWays(t, file)
		if got != file || !errors.Is(unchecked, ErrUnchecked) || err != nil {
			t.Errorf("%s: unchanged: %t, %v, %v; want it unchanged and unchecked", name, got == file, unchecked, err)
		}
		strict := NewReader(strings.NewReader(file))
		strict.IsStrict = true
		if read, err := io.Copy(io.Discard, strict); !errors.Is(err, ErrUnchecked) || read > 0 && read == int64(len(file)) {
			t.Errorf("%s: a strict reader gives %d bytes and %v; want fewer than %d, and %v", name, read, err, len(file), ErrUnchecked)
		}
	}
}

func FuzzReader(f *testing.F) {
	f.Add(videoWith(trackOf("avc1") + box("udta", box("\xa9xyz", place)+itemWith(place))))
	f.Add(heicWith(exif, attribute))
	f.Add(matroskaSignature + "LOCATION" + place)
	f.Fuzz(func(t *testing.T, file string) { _, _, _ = cleanBothWays(t, file) })
}
