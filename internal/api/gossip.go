package api

// Listing is an entry of the gossip interface, whose maps have addresses as keys.
type Listing struct {
	App     string `json:"app_name"`
	Updated int64  `json:"last_update"` // Unix time
}

// Announcement is an entry as programs send it.
type Announcement struct {
	Address string   `json:"address"`
	App     string   `json:"app_name"`
	Updated *float64 `json:"last_update" jsonschema:"nullable"` // nil: now
}

// Announced is the response to one or several announcements.
type Announced struct {
	Status  string            `json:"status"`
	Refused map[string]string `json:"refused,omitzero"` // reasons by address
}

// GossipSent is the response of GET /registry/perform_update.
type GossipSent struct {
	SentTo []string `json:"sent_to" jsonschema:"nullable"`
}
