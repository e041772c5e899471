package pagecmd

import (
	"errors"
	"fmt"

	"github.com/erwik/erwik/internal/lib/geotag"
)

// explainPosition replaces the error of an upload that has ended because of a GPS position.
func explainPosition(cleaned *geotag.Reader, err error) error {
	switch {
	case errors.Is(err, geotag.ErrStays):
		return fmt.Errorf("nothing was saved: %w\n  Remove it with another program, or upload the file with --keep-gps", geotag.ErrStays)
	case errors.Is(err, geotag.ErrUnchecked):
		return fmt.Errorf("nothing was saved: %w\n  Check it with another program, then upload it without --remove-gps", cleaned.Unchecked())
	}
	return err
}
