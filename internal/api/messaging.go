package api

import "time"

// Published is the response of POST topics/{subject}.
type Published struct {
	Subject  string `json:"subject"`
	Copies   int    `json:"copies"` // disks that have the message; 0 unless its subject is kept
	Origin   string `json:"origin,omitempty"`
	Sequence uint64 `json:"sequence,omitempty"`
}

// Retention is the request of PUT retention/{subject}.
type Retention struct {
	For      string `json:"for,omitempty"`       // default: "24h"
	MaxBytes int64  `json:"max_bytes,omitempty"` // per origin; default: 64 MiB
}

// Topic is a kept pattern, and what the responding node holds of it.
type Topic struct {
	Subject string `json:"subject"`
	Retention
	Messages uint64 `json:"messages"`
	Bytes    int64  `json:"bytes"`
}

// ChangedPage is the payload of the subject wiki.changed.
type ChangedPage struct {
	Path    string `json:"path"`
	Commit  string `json:"commit"`
	Deleted bool   `json:"deleted"`
}

// Flow connects a service to subjects.
type Flow struct{ Service, On, To string }

// Key describes a key of a bucket.
type Key struct {
	Key     string    `json:"key"`
	URI     string    `json:"uri"`
	Kind    string    `json:"kind"` // durable, cached or object
	Size    int64     `json:"size"`
	Expires time.Time `json:"expires,omitzero"`
}

// Bucket describes the durable keys and objects of a bucket.
type Bucket struct {
	Bucket      string `json:"bucket"`
	Keys        int    `json:"keys"`
	Used        int64  `json:"used"` // bytes of all writes so far
	Quota       int64  `json:"quota"`
	ObjectBytes int64  `json:"object_bytes"`
}

// The headers of messages, and of the calls that concern them.
const (
	ReplyToHeader = "Erwik-Reply-To" // makes a gateway call asynchronous
	CallHeader    = "Erwik-Call-Id"  // is the same in a response 202 and its result, and in all attempts of a flow
	SubjectHeader = "Erwik-Subject"
	HopsHeader    = "Erwik-Hops" // counts the services that a message has passed
	AttemptHeader = "Erwik-Attempt"
	StatusHeader  = "Erwik-Status"
	ErrorHeader   = "Erwik-Error"
)

// UnreachedHeader marks the gateway's response to a flow if no instance has got the call.
const UnreachedHeader = "Erwik-Unreached"

// Resent is the response of POST dead-letters/{service}/resend.
type Resent struct {
	Done     int      `json:"done"`
	Failed   int      `json:"failed"` // they are dead letters again
	Warnings []string `json:"warnings,omitempty"`
}

// BucketQuota is the request of PUT quotas/{bucket}.
type BucketQuota struct {
	Bytes int64 `json:"bytes" jsonschema:"required"` // of all writes that the bucket ever gets
}
