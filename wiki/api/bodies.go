package api

import (
	"github.com/erwik/erwik/internal/api"
)

// PutBody is the body of PUT pages/{path}.
type PutBody api.SaveRequest

// MoveBody is the body of POST move.
type MoveBody api.MoveRequest

// RevertBody is the body of POST revert.
type RevertBody api.RevertRequest

// RestoreBody is the body of POST restore.
type RestoreBody api.RestoreRequest
