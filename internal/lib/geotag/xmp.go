package geotag

import (
	"regexp"
	"slices"
)

// XMP is XML, in which a property is an attribute or an element. Drones use a namespace and capitals of their own.
var (
	xmpCoordinate = regexp.MustCompile(`^(?i):(?:gps)?(?:latitude|longt?itude)(?:\s*=\s*["']|(?:\s[^<>]*)?>)\s*[+-]?[0.,]*[1-9]`)
	xmpProperty   = regexp.MustCompile(`\s` + xmpName + `\s*=\s*(?:"[^"<]*"|'[^'<]*')|<` + xmpName + `(?:\s[^<>]*)?>[^<]*</` + xmpName + `\s*>`)
)

const xmpName = `[\w-]+:(?i:gps\w*|latitude|longt?itude)`

// hasXMP reports whether XMP anywhere in data has a position.
func hasXMP(data []byte) bool {
	const longest = 200 // bytes from the name of a property to its value
	isCoordinate := func(at int) bool { return xmpCoordinate.Match(data[at:min(len(data), at+longest)]) }
	for _, start := range []string{":GPSL", ":GpsL", ":Latitude"} {
		if slices.ContainsFunc(placesOf(data, start), isCoordinate) {
			return true
		}
	}
	return false
}

// cleanXMP puts spaces in the place of all GPS properties, if they have a position.
func cleanXMP(packet []byte) {
	if !hasXMP(packet) {
		return
	}
	for _, found := range xmpProperty.FindAllIndex(packet, maxPlaces) {
		for at := found[0]; at < found[1]; at++ {
			packet[at] = ' '
		}
	}
}
