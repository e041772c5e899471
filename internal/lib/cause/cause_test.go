package cause

import (
	"errors"
	"fmt"
	"io"
	"testing"
)

func TestMarkKeepsTextAndIdentity(t *testing.T) {
	err := fmt.Errorf("dial: %w", Mark(io.EOF, ErrHandshake))
	if err.Error() != "dial: EOF" || !errors.Is(err, io.EOF) || !errors.Is(err, ErrHandshake) || errors.Is(err, ErrBanned) {
		t.Errorf("%#v", err)
	}
}
