package httpapi

import (
	"github.com/erwik/erwik/internal/api"
)

// PutBody is the body of PUT pages/{path}.
//
// Deprecated: no handler takes this type; /-/openapi.json describes the body.
type PutBody api.SaveRequest

// MoveBody is the body of POST move.
//
// Deprecated: no handler takes this type; /-/openapi.json describes the body.
type MoveBody api.MoveRequest

// RevertBody is the body of POST revert.
//
// Deprecated: no handler takes this type; /-/openapi.json describes the body.
type RevertBody api.RevertRequest

// RestoreBody is the body of POST restore.
//
// Deprecated: no handler takes this type; /-/openapi.json describes the body.
type RestoreBody api.RestoreRequest
