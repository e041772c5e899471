package screens

import "html/template"

// ConflictWithProposal is a [Conflict] whose versions do not clash.
type ConflictWithProposal struct {
	*ConflictData
	Proposal template.HTML
	Base     string // the heads; empty if the reader may not accept it
}

func (ConflictWithProposal) templateName() string { return "conflict-with-proposal" }
