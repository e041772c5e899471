package route

import (
	"net/http"
	"strconv"
	"time"

	"github.com/erwik/erwik/internal/lib/calendar"
)

// zoneCookie names the cookie with the browser's offset from UTC in minutes. The script of each page sets it.
const zoneCookie = "erwik_zone"

// Zone returns the time zone that the browser reports in a cookie of r, or otherwise if there is no valid one.
func Zone(r *http.Request, otherwise *time.Location) *time.Location {
	cookie, err := r.Cookie(zoneCookie)
	if err != nil {
		return otherwise
	}
	return ParseZone(cookie.Value, otherwise)
}

// ParseZone parses an offset from UTC in minutes, such as "60" for UTC+1, and returns that time zone. It returns the
// given fallback if the offset is not an integer, or exceeds 14 hours either way.
func ParseZone(east string, otherwise *time.Location) *time.Location {
	const farthest = 14 * 60
	minutes, err := strconv.Atoi(east)
	if err != nil || minutes < -farthest || minutes > farthest {
		return otherwise
	}
	return time.FixedZone("", minutes*60)
}

// Today returns the day by which the sender of r tells what is overdue: that of their browser, or else of this node.
func Today(r *http.Request) calendar.Date {
	return calendar.Of(time.Now().In(Zone(r, time.Local)))
}
