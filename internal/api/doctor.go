package api

import (
	"time"
)

// Levels of a finding.
const (
	LevelOK   = "ok"   // all is well
	LevelNote = "note" // good to know
	LevelAct  = "act"  // the operator must act
)

// Finding is one result of doctor.
type Finding struct {
	Level string `json:"level"`
	About string `json:"about"` // such as disk, saves, address, node e3
	Text  string `json:"text"`
	Do    string `json:"do,omitempty"`
	Help  string `json:"help,omitempty"` // where the node serves the section of its manual about this
}

// NeighborReport is the result for another node.
type NeighborReport struct {
	Finding
	ID        string   `json:"id"`
	Name      string   `json:"name"`
	Reachable bool     `json:"reachable"`
	Link      string   `json:"link"`
	Addresses []string `json:"addresses"`
	// Lacks is the highest number of commits that the node may miss. Has is the
	// lowest number that this node misses. AsOf is the age of these numbers in
	// seconds.
	Lacks       uint64    `json:"lacks_commits"`
	LacksFor    float64   `json:"lacks_s"`
	Has         uint64    `json:"has_commits"`
	HasFor      float64   `json:"has_s"`
	AsOf        float64   `json:"as_of_s"`
	LastError   string    `json:"last_error,omitempty"`
	ErrorAge    float64   `json:"last_error_s,omitempty"`
	Clock       float64   `json:"clock_ahead_s"` // seconds, at least; 0 means not ahead
	ClockBehind float64   `json:"clock_behind_s,omitempty"`
	FileState   FileState `json:"file_state"`
	// Carried is set if only sticks reach the node. Link is "carried" then.
	Carried *Carried `json:"carried,omitempty"`
}

// Report is the response of doctor.
type Report struct {
	Node      string           `json:"node"`
	Name      string           `json:"name"`
	Version   string           `json:"version"`
	OK        bool             `json:"ok"` // nothing has level ACT
	Findings  []Finding        `json:"findings"`
	Neighbors []NeighborReport `json:"neighbors"`
	Copies    Copies           `json:"copies"`
	// FolderConflicts counts the files of synced folders that are in conflict.
	FolderConflicts int `json:"folder_conflicts,omitempty"`
}

// Seconds converts the value of a field that ends in _s.
func Seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }
