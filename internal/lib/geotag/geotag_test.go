package geotag

import (
	"bytes"
	"cmp"
	"compress/zlib"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/andybalholm/brotli"
)

const (
	// exifStart has the orientation 6, and points to the GPS directory that follows it.
	exifStart = bigTIFF + "\x00\x00\x00\x08\x00\x02" + "\x01\x12\x00\x03\x00\x00\x00\x01\x00\x06\x00\x00" +
		"\x88\x25\x00\x04\x00\x00\x00\x01\x00\x00\x00\x26" + "\x00\x00\x00\x00"
	latitudeEntry = "\x00\x01" + "\x00\x02\x00\x05\x00\x00\x00\x03\x00\x00\x00\x38" + "\x00\x00\x00\x00"
	fraction      = "\x00\x00\x00\x34\x00\x00\x00\x01"
	exif          = exifStart + latitudeEntry + fraction + fraction + fraction

	attribute = ` exif:GPSLatitude="52,31.2N"`
	element   = `<drone:GpsLongitude>+13.4</drone:GpsLongitude>`
	packet    = `<rdf:Description tiff:Orientation="6"%s>%s</rdf:Description>`
)

func jpegWith(exif, xmp string) string {
	segment := func(data string) string {
		return "\xff\xe1" + string(binary.BigEndian.AppendUint16(nil, uint16(len(data)+2))) + data
	}
	return "\xff\xd8" + segment(exifPrefix+exif) + segment("http://ns.adobe.com/xap/1.0/\x00"+xmp) + "\xff\xdapixels\xff\xd9"
}

func pngChunk(kind, data string) string {
	c := chunk(append(binary.BigEndian.AppendUint32(nil, uint32(len(data))), kind+data+"sum."...))
	c.seal()
	return string(c)
}

func pngWith(exif, xmp string) string {
	return pngSignature + pngChunk("eXIf", exif) + pngChunk("IDAT", "pixels") + pngChunk("iTXt", "XML:com.adobe.xmp\x00\x00\x00\x00\x00"+xmp)
}

func webpWith(exif, xmp string) string {
	part := func(kind, data string) string {
		return kind + string(binary.LittleEndian.AppendUint32(nil, uint32(len(data)))) + data + "\x00"[:len(data)%2]
	}
	return part("RIFF", "WEBP"+part("VP8 ", "odd")+part("EXIF", exif)+part("XMP ", xmp))
}

func tiffWith(exif, xmp string) string {
	return cmp.Or(exif, bigTIFF+"\x00\x00\x00\x00") + "<rdf:RDF>" + xmp + "</rdf:RDF>"
}

func heicWith(exif, xmp string) string {
	return box("ftyp", "heic") + box("mdat", "pixels"+exifPrefix+tiffWith(exif, xmp))
}

const jxlStart = "\x00\x00\x00\x0cJXL \r\n\x87\n"

func box(kind, content string) string {
	return string(binary.BigEndian.AppendUint32(nil, uint32(len(content)+8))) + kind + content
}

// compressed repeats a text, since Brotli would store a short one as it is.
func compressed(text string) string {
	var data strings.Builder
	out := brotli.NewWriter(&data)
	fmt.Fprint(out, strings.Repeat(text, 8))
	out.Close()
	return data.String()
}

func wantCleaned(t *testing.T, before, after string) {
	t.Helper()
	file := []byte(before)
	if !Has(file) {
		t.Errorf("no position in %q", file)
	}
	if err := Remove(file); err != nil || string(file) != after {
		t.Errorf("got %q, %v\nwant %q", file, err, after)
	}
}

func TestOnlyThePositionGoes(t *testing.T) {
	blank := func(text string) string { return strings.Repeat(" ", len(text)) }
	twoPictures := func(exif, xmp string) string { return jpegWith("", "") + jpegWith(exif, xmp) }
	for _, with := range []func(exif, xmp string) string{jpegWith, twoPictures, pngWith, webpWith, heicWith, tiffWith} {
		wantCleaned(t, with(exif, ""), with(exifStart+strings.Repeat("\x00", len(exif)-len(exifStart)), ""))
		wantCleaned(t, with("", fmt.Sprintf(packet, attribute, "")), with("", fmt.Sprintf(packet, blank(attribute), "")))
		wantCleaned(t, with("", fmt.Sprintf(packet, "", element)), with("", fmt.Sprintf(packet, "", blank(element))))
	}
}

func TestCompressedProfile(t *testing.T) {
	data := bytes.NewBufferString("Raw profile type exif\x00\x00")
	out := zlib.NewWriter(data)
	fmt.Fprintf(out, "\nexif\n%8d\n%x\n%x\n", len(exifPrefix+exif), exifPrefix, exif)
	out.Close()
	wantCleaned(t, pngSignature+pngChunk("zTXt", data.String()), pngSignature+pngChunk("voId", strings.Repeat("\x00", data.Len())))
}

func TestTagAsText(t *testing.T) {
	const tag = "exif:GPSLatitude\x0052/1, 31/1, 0/1"
	wantCleaned(t, pngSignature+pngChunk("tEXt", tag), pngSignature+pngChunk("voId", strings.Repeat("\x00", len(tag))))
}

func TestPositionsThatStay(t *testing.T) {
	for name, file := range map[string]string{
		"HEIC, no RDF": "\x00\x00\x00\x18ftypheic" + attribute,
		"CR3":          "\x00\x00\x00\x18ftypcrx CMT4" + bigTIFF + "\x00\x00\x00\x26" + exif[8:],
		"RAF":          "FUJIFILMCCD-RAW " + jpegWith(exif, ""),
		"RW2":          "IIU\x00\x18\x00\x00\x00" + jpegWith(exif, ""),
		"ORF":          "MMOR" + exif[4:],
		"JPEG XL":      jxlStart + box("Exif", exif),
		"Brotli, Exif": jxlStart + box("brob", "Exif"+compressed("\x00\x00\x00\x00"+exif)),
		"Brotli, XMP":  jxlStart + box("brob", "Exifdamaged") + box("brob", "xml "+compressed(attribute)),
		"box sizes":    jxlStart + "\x00\x00\x00\x01jxlc\x00\x00\x00\x00\x00\x00\x00\x11." + "\x00\x00\x00\x00brobxml " + compressed(attribute),
		"CRW":          "II\x1a\x00\x00\x00HEAPCCDR" + attribute,
		"JPEG 2000":    box("jP  ", "\r\n\x87\n") + box("uuid", exif),
		"JPEG XR":      "II\xbc\x01\x08\x00\x00\x00" + attribute,
		"Photoshop":    "8BPS\x00\x01" + exif,
		"GIF":          "GIF89a\x21\xff\x0bXMP DataXMP" + attribute,
		"damaged clip": jpegWith("", "") + "\xa9xyz\x00\x12\x15\xc7+52.5200+013.4000/",
		"cut off":      jpegWith(exif, "") + strings.Repeat(" ", MaxBytes),
	} {
		if !Has([]byte(file)) || !errors.Is(Remove([]byte(file)), ErrStays) {
			t.Errorf("%s passes as clean", name)
		}
	}
}

func TestFilesWithoutPosition(t *testing.T) {
	noSignal := exifStart + latitudeEntry + strings.Repeat("\x00\x00\x00\x00\x00\x00\x00\x01", 3)
	for _, file := range []string{"", "GIF89a and its pixels", "A text about" + attribute, jpegWith(noSignal, ` exif:GPSLatitude="0,0.0N"`)} {
		if Has([]byte(file)) {
			t.Errorf("a position in %q", file)
		}
	}
}

func TestCleanAndUncheckedFiles(t *testing.T) {
	metadata := "xml " + compressed(packet)
	for name, c := range map[string]struct {
		file string
		want error
	}{
		"Brotli":         {jxlStart + box("brob", metadata), nil},
		"bare JPEG XL":   {"\xff\x0a and its pixels", nil},
		"bare JPEG 2000": {"\xff\x4f\xff\x51 and its pixels", nil},
		"cut stream":     {jxlStart + box("brob", metadata[:20]), ErrUnchecked},
		"cut box":        {jxlStart + box("brob", metadata)[:20], ErrUnchecked},
		"large box":      {jxlStart + box("brob", "xml "+compressed(strings.Repeat(" ", maxTextSize/4))), ErrUnchecked},
		"many boxes":     {jxlStart + strings.Repeat(box("brob", metadata), maxTexts+1), ErrUnchecked},
		"large GIF":      {"GIF89a" + strings.Repeat(" ", MaxBytes), ErrUnchecked},
		"large TIFF":     {bigTIFF + strings.Repeat(" ", MaxBytes), ErrLargePhoto},
		"video":          {"\x00\x00\x00\x18ftypmp42", ErrUnchecked},
	} {
		file := []byte(c.file)
		if err := Remove(file); !errors.Is(err, c.want) || Has(file) {
			t.Errorf("%s: got %v and a position: %t; want %v and none", name, err, Has(file), c.want)
		}
	}
}

func FuzzRemove(f *testing.F) {
	for _, file := range []string{jpegWith(exif, attribute), pngWith(exif, element), webpWith(exif, element), exif} {
		f.Add([]byte(file))
	}
	f.Add([]byte(jxlStart + box("brob", "Exif"+compressed(exif))))
	f.Fuzz(func(t *testing.T, file []byte) {
		cleaned := bytes.Clone(file)
		if Remove(cleaned) == nil && Has(cleaned) {
			t.Fatal("the position stays without an error")
		}
		if !IsPhoto(file) && !bytes.Equal(file, cleaned) {
			t.Fatal("a file that is no photo has changed")
		}
	})
}
