//go:build !linux

package wan

import (
	"errors"
	"os"
)

var errNoNamespaces = errors.New("network namespaces need Linux")

func inside[T any](string, func() (T, error)) (opened T, err error) { return opened, errNoNamespaces }

func openTUN() (*os.File, error) { return nil, errNoNamespaces }
