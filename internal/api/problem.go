package api

// Problem is an error response (RFC 9457) with erwik's own fields.
type Problem struct {
	Title   string   `json:"title"`
	Status  int      `json:"status"`
	Detail  string   `json:"detail"`
	Code    string   `json:"code"`
	Next    string   `json:"next"`
	Request string   `json:"request_id"`
	Heads   []string `json:"heads"`
	Current *string  `json:"current"`
	Yours   *string  `json:"yours"`
	Merged  *string  `json:"merged_with_markers"`

	Versions []struct {
		Heads []string `json:"heads"`
	} `json:"versions"`
}

func (p *Problem) Error() string {
	text := p.Detail
	if text == "" {
		text = p.Title
	}
	if p.Next != "" {
		text += "\n  " + p.Next
	}
	return text
}

// NextOutOfSight ends the advice for changing a page that was moved to where the caller may not read it.
const NextOutOfSight = "ask whoever moved the page, or an admin, for access"
