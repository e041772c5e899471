package api

import "slices"

// MinimumRelease is the oldest release with which nodes and commands work.
const MinimumRelease = "0.8.0"

// MinimumCapability is announced by the nodes of [MinimumRelease] and later ones, and by no others.
const MinimumCapability = "marked-bans"

// MeshVersion is the capability of the nodes that understand what [MinimumRelease] would misread. Once a release has
// announced it, its meaning is fixed, and further such features need the next number.
const MeshVersion = "mesh-9"

// IsOutdated reports whether a node that announces these capabilities runs a release before [MinimumRelease].
func IsOutdated(capabilities []string) bool { return !slices.Contains(capabilities, MinimumCapability) }

// The two halves of each refusal of an outdated node. The first follows its name.
const (
	RunsOutdated    = "runs a release before " + MinimumRelease
	ReplaceOutdated = "replace its binary with a current one; its saves are kept"
)

// CapabilityRecords is the type of the records that activate a capability, for ever. The key is its name.
const CapabilityRecords = "capability"

// LevelHeader is in every answer of a node since 0.9.0, so that a command need not ask whether the node is too old.
// Its value is [Level].
const LevelHeader = "Erwik-Api"

// Level rises with a release whose commands need more of a node than [MinimumRelease] has.
const Level = "1"
