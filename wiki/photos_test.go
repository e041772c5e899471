package wiki_test

import (
	"archive/zip"
	"bytes"
	"encoding/binary"
	"fmt"
	"image"
	"image/jpeg"
	"io/fs"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/lib/geotag"
	"github.com/erwik/erwik/storage"
)

const (
	position = `exif:GPSLatitude="52,31N"`
	// geotagged is the start of a JPEG with XMP.
	geotagged = "\xff\xd8\xff\xe1\x00\x3dhttp://ns.adobe.com/xap/1.0/\x00<a " + position + "/>"
	cleaned   = "\xff\xd8\xff\xe1\x00\x3dhttp://ns.adobe.com/xap/1.0/\x00<a                          />"
	// heic has a position that cannot be removed.
	heic = "\x00\x00\x00\x18ftypheic " + position

	androidTag = "\xa9xyz\x00\x06\x15\xc7+5+13/"
	freedTag   = "free\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00"
)

// videoWith returns an MP4 whose tag lies across the border of two chunks.
func videoWith(tag string) string {
	box := func(content string) string {
		return string(binary.BigEndian.AppendUint32(nil, uint32(len(content)+4))) + content
	}
	return box("ftypmp42") + box("mdat"+strings.Repeat(".", storage.MaxChunk-50)) + box("moov"+box("udta"+box(tag)))
}

func TestPictureWithAWidthGetsACopy(t *testing.T) {
	w := newWorld(t, nil)
	var photo bytes.Buffer
	if err := jpeg.Encode(&photo, image.NewGray(image.Rect(0, 0, 5712, 4284)), nil); err != nil {
		t.Fatal(err)
	}
	w.putFile("photo.jpg", photo.String(), http.StatusCreated, "")
	for query, want := range map[string]int{"thumbnail": 96, "width=200": 400, "width=3000": 5712, "width=wide": 5712} {
		response := w.get("/-/files/photo.jpg?" + query)
		if c, _, err := image.DecodeConfig(response.Body); err != nil || c.Width != want {
			t.Errorf("?%s is %d pixels wide, want %d: %v", query, c.Width, want, err)
		}
		wantStatus(t, w.get("/-/files/photo.jpg?"+query, "If-None-Match", response.Header().Get("Etag")), http.StatusNotModified)
	}
	w.write("Pasted", "![a|90](/-/files/photo.jpg?width=200)")
	w.awaitBody("/Pasted", `<img src="/-/files/photo.jpg?width=90"`)
}

func TestDamagedPictureHasStandIns(t *testing.T) {
	w := newWorld(t, nil)
	damaged := strings.Repeat("no picture", 20_000)
	w.putFile("a.png", damaged, http.StatusCreated, "")
	wantBody(t, w.get("/-/files/"), `src="/-/files/a.png?thumbnail"`)
	response := w.get("/-/files/a.png?thumbnail")
	wantStatus(t, response, http.StatusOK)
	wantBody(t, response, "<svg")
	if w.get("/-/files/a.png?width=200").Body.String() != damaged {
		t.Error("the file does not stand in for its copy")
	}
}

func TestUploadOfAPosition(t *testing.T) {
	largePhoto := cleaned + strings.Repeat(" ", geotag.MaxBytes)
	for _, c := range []struct{ file, gps, code, saved string }{
		{geotagged, "", `"gps_removed":true`, cleaned},
		{geotagged, "keep", "", geotagged},
		{videoWith(androidTag), "", `"gps_removed":true`, videoWith(freedTag)},
		{videoWith(androidTag), "ask", "gps_position", ""},
		{heic, "", "gps_stays", ""},
		{largePhoto, "", "", largePhoto},
		{largePhoto, "remove", "gps_stays", ""},
		{geotagged, "remove", "", cleaned},
		{geotagged, "ask", "gps_position", ""},
		{geotagged, "strip", "bad_request", ""},
		{cleaned, "ask", "", cleaned},
		{"text", "ask", "", "text"},
		{heic, "ask", "gps_stays", ""},
		{heic, "remove", "gps_stays", ""},
		{heic, "keep", "", heic},
	} {
		w := newWorld(t, nil)
		wantBody(t, w.do("PUT", "/-/files/a?gps="+c.gps, c.file), c.code)
		if got := w.get("/-/files/a?gps=keep"); c.saved == "" {
			wantStatus(t, got, http.StatusNotFound)
		} else if got.Body.String() != c.saved {
			t.Errorf("gps=%s saves %.100q, want %.100q", c.gps, got.Body, c.saved)
		}
	}
}

func TestUncheckedUploadWarns(t *testing.T) {
	const video = "\x00\x00\x00\x18ftypmp42"
	w := newWorld(t, nil)
	for _, c := range []struct {
		name, file, gps string
		warns           bool
	}{
		{"a.mp4", video, "remove", true},
		{"b.mp4", video, "ask", true},
		{"c.MOV", video, "ask", true},
		{"d.mp4", video, "keep", false},
		{"e.mp4", video, "", false},
		{"f.txt", "words", "ask", false},
		{"damaged.jxl", "\x00\x00\x00\x0cJXL \r\n\x87\n\x00\x00\x00\x20brobExif", "remove", true},
		{"bare.jxl", "\xff\x0a and its pixels", "remove", false},
	} {
		response := w.do("PUT", "/-/files/"+c.name+"?gps="+c.gps, c.file)
		wantStatus(t, response, http.StatusCreated)
		if warning := response.Header().Get("Erwik-Warning"); strings.Contains(warning, "cannot be checked") != c.warns {
			t.Errorf("%s has the warning %q", c.name, warning)
		}
		if saved := w.get("/-/files/" + c.name).Body.String(); saved != c.file {
			t.Errorf("%s is saved as %q", c.name, saved)
		}
	}
}

func TestFormAsksAboutAPositionThatStays(t *testing.T) {
	w := newWorld(t, nil)
	send := func(base, gps, content string) *httptest.ResponseRecorder {
		var body strings.Builder // it takes everything
		form := multipart.NewWriter(&body)
		_ = form.WriteField("base", base)
		_ = form.WriteField("gps", gps)
		file, _ := form.CreateFormFile("file", "a.jpg")
		_, _ = file.Write([]byte(content))
		_ = form.Close()
		return w.do("POST", "/-/files/a.jpg", body.String(), "Content-Type", form.FormDataContentType())
	}
	asked := send(w.putFile("a.jpg", "old", http.StatusCreated, ""), "", heic)
	wantBody(t, asked, "cannot remove the GPS position")
	wantBody(t, w.get("/-/files/a.jpg"), "old")
	wantStatus(t, send(field(t, asked, "base"), "", geotagged), http.StatusSeeOther)
	if got := w.get("/-/files/a.jpg?gps=keep").Body.String(); got != cleaned {
		t.Errorf("saved %q, want %q", got, cleaned)
	}
}

// worldWithPositions has files as a synced folder would bring them. Its requests come from another machine, without a login.
func worldWithPositions(t *testing.T) *world {
	w := newWorld(t, nil)
	w.write("Trip", "Photos")
	for name, file := range map[string]string{"a.jpg": geotagged, "b.mp4": videoWith(androidTag), "c.heic": heic} {
		wantStatus(t, w.do("PUT", "/-/files/Trip/"+name+"?gps=keep", file), http.StatusCreated)
	}
	return w
}

func TestVisitorsGetNoPosition(t *testing.T) {
	w := worldWithPositions(t)
	for address, want := range map[string]string{"a.jpg": cleaned, "a.jpg?width=200": cleaned, "b.mp4": videoWith(freedTag)} {
		if got := w.get("/-/files/Trip/" + address).Body.String(); got != want {
			t.Errorf("%s ends in %q, want %q", address, got[max(0, len(got)-40):], want[len(want)-40:])
		}
	}
	if got := w.get("/-/files/Trip/b.mp4", "Range", fmt.Sprintf("bytes=-%d", len(freedTag))).Body.String(); got != freedTag {
		t.Errorf("the range is %q, want %q", got, freedTag)
	}
	wantStatus(t, w.get("/-/files/Trip/c.heic"), http.StatusForbidden)

	tagOf := func(address string) string { return w.get(address).Header().Get("Etag") }
	const photo = "/-/files/Trip/a.jpg"
	wantStatus(t, w.get(photo, "If-None-Match", tagOf(photo)), http.StatusNotModified)
	wantStatus(t, w.get(photo, "If-None-Match", tagOf(photo+"?gps=keep")), http.StatusOK) // a cache must not reuse the original
}

func TestVisitorsZipHasNoPosition(t *testing.T) {
	body := worldWithPositions(t).get("/-/export/Trip").Body.Bytes()
	archive, err := zip.NewReader(bytes.NewReader(body), int64(len(body)))
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"Trip/a.jpg": cleaned, "Trip/b.mp4": freedTag, "OMITTED.txt": "removed:\nTrip/c.heic\n"} {
		if got, err := fs.ReadFile(archive, name); err != nil || !strings.HasSuffix(string(got), want) {
			t.Errorf("%s is %.100q, %v; want the end %q", name, got, err, want)
		}
	}
	if _, err := fs.Stat(archive, "Trip/c.heic"); err == nil {
		t.Error("the zip has c.heic, want it left out")
	}
}
