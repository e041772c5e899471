package wiki_test

import (
	"bytes"
	"image"
	"image/jpeg"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

const (
	position = `exif:GPSLatitude="52,31N"`
	// geotagged is the start of a JPEG with XMP.
	geotagged = "\xff\xd8\xff\xe1\x00\x3dhttp://ns.adobe.com/xap/1.0/\x00<a " + position + "/>"
)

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
	const heic = "\x00\x00\x00\x18ftypheic " + position
	cleaned := strings.Replace(geotagged, position, strings.Repeat(" ", len(position)), 1)
	for _, c := range []struct{ file, gps, code, saved string }{
		{geotagged, "", "", geotagged},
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
		if got := w.get("/-/files/a"); c.saved == "" {
			wantStatus(t, got, http.StatusNotFound)
		} else if got.Body.String() != c.saved {
			t.Errorf("gps=%s saves %q, want %q", c.gps, got.Body, c.saved)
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

func TestFormAsksAboutAPosition(t *testing.T) {
	w := newWorld(t, nil)
	send := func(base, gps string) *httptest.ResponseRecorder {
		var body strings.Builder // it takes everything
		form := multipart.NewWriter(&body)
		_ = form.WriteField("base", base)
		_ = form.WriteField("gps", gps)
		file, _ := form.CreateFormFile("file", "a.jpg")
		_, _ = file.Write([]byte(geotagged))
		_ = form.Close()
		return w.do("POST", "/-/files/a.jpg", body.String(), "Content-Type", form.FormDataContentType())
	}
	asked := send(w.putFile("a.jpg", "old", http.StatusCreated, ""), "ask")
	wantBody(t, asked, "the photo has a GPS position")
	wantBody(t, w.get("/-/files/a.jpg"), "old")
	wantStatus(t, send(field(t, asked, "base"), "remove"), http.StatusSeeOther)
	if got := w.get("/-/files/a.jpg").Body.String(); len(got) != len(geotagged) || strings.Contains(got, position) {
		t.Errorf("saved %q", got)
	}
}

func TestFormWarnsOfAVideo(t *testing.T) {
	w := newWorld(t, nil)
	for _, c := range []struct {
		name, gps string
		warns     bool
	}{{"a.mp4", "ask", true}, {"b.mp4", "remove", true}, {"c.mp4", "keep", false}, {"d.txt", "ask", false}} {
		var body strings.Builder // it takes everything
		form := multipart.NewWriter(&body)
		_ = form.WriteField("gps", c.gps)
		file, _ := form.CreateFormFile("file", c.name)
		_, _ = file.Write([]byte("bytes"))
		_ = form.Close()
		response := w.do("POST", "/-/files/", body.String(), "Content-Type", form.FormDataContentType())
		wantStatus(t, response, http.StatusSeeOther)
		screen := w.get(response.Header().Get("Location")).Body.String()
		if got := strings.Contains(screen, "does not check videos"); got != c.warns {
			t.Errorf("%s with gps=%s: warned %v, want %v", c.name, c.gps, got, c.warns)
		}
	}
}
