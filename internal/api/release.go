package api

// MinimumRelease is the oldest release with which this one works.
const MinimumRelease = "0.8.0"

// LevelHeader is in every answer of a node since 0.9.0, so that a command need not ask whether the node is too old.
// Its value is [Level].
const LevelHeader = "Erwik-Api"

// Level rises with a release whose commands need more of a node than [MinimumRelease] has.
const Level = "1"
