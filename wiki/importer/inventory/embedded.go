package inventory

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/url"
	"strings"
)

// maxEmbedded bounds the images of one import that come from data: URLs, which are held in memory.
const maxEmbedded = 1 << 30

var imageExtensions = map[string]string{
	"image/png": ".png", "image/jpeg": ".jpg", "image/jpg": ".jpg", "image/gif": ".gif", "image/webp": ".webp",
	"image/avif": ".avif", "image/bmp": ".bmp", "image/svg+xml": ".svg",
}

// Embed makes an attachment of the image in a data: URL, named by its content. It returns "" for
// any other address.
func (inv *Inventory) Embed(address string) (name string) {
	content, extension := decodeImage(address)
	if len(content) == 0 {
		return ""
	}
	return inv.AddPicture(content, extension)
}

// decodeImage reads a data: URL (RFC 2397).
func decodeImage(address string) (content []byte, extension string) {
	header, data, _ := strings.Cut(address, ",")
	header, ok := strings.CutPrefix(strings.ToLower(header), "data:")
	kind, _, _ := strings.Cut(header, ";")
	data, err := url.PathUnescape(data)
	if extension = imageExtensions[kind]; !ok || err != nil || extension == "" {
		return nil, ""
	}
	if !strings.HasSuffix(header, ";base64") {
		return []byte(data), extension
	}
	if content, err = base64.RawStdEncoding.DecodeString(strings.TrimRight(strings.Join(strings.Fields(data), ""), "=")); err != nil {
		return nil, ""
	}
	return content, extension
}

// AddPicture makes an attachment of a picture within a file, named by its content. It returns "" if there are too many.
func (inv *Inventory) AddPicture(content []byte, ending string) (name string) {
	file := fmt.Sprintf("embedded/%.10x%s", sha256.Sum256(content), ending)
	if inv.embedded[file] == nil {
		if inv.embeddedSize+len(content) > maxEmbedded {
			return ""
		}
		inv.embedded[file], inv.embeddedSize = content, inv.embeddedSize+len(content)
		inv.Add(file)
	}
	return inv.Place(file)
}
