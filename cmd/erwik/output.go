package main

import (
	"github.com/erwik/erwik/cmd/erwik/internal/exporter"
	"github.com/erwik/erwik/storage"
)

type backupOutput struct {
	Backup  storage.Backup `json:"backup"`
	Bytes   int64          `json:"bytes"`
	Seconds float64        `json:"seconds"`
}

type restoreOutput struct {
	Backup   storage.Backup `json:"backup"`
	Data     string         `json:"data"`
	Seconds  float64        `json:"seconds"`
	Warnings []string       `json:"warnings"`
}

type exportOutput struct {
	Failed   int            `json:"failed"`
	Files    int            `json:"files"`
	Pages    int            `json:"pages"`
	Seconds  float64        `json:"seconds"`
	Partial  bool           `json:"partial,omitempty"` // access rules may have hidden pages and files
	Stale    exporter.Stale `json:"stale,omitzero"`
	Replaced []string       `json:"replaced,omitempty"`
}

type downloadOutput struct {
	File string `json:"file"`
	Path string `json:"path"`
	Size int64  `json:"size"`
	Type string `json:"type"`
}

type tokenOutput struct {
	Expires string         `json:"expires"`
	Node    storage.NodeID `json:"node"`
	Token   string         `json:"token"`
	Uses    int            `json:"uses"`
}
