package words

import "fmt"

// BitRate writes bytes a second in the units in which lines are sold.
func BitRate(bytes int64) string {
	switch bits := 8 * float64(bytes); {
	case bits < 1e4:
		return fmt.Sprintf("%.0f bit/s", bits)
	case bits < 1e6:
		return fmt.Sprintf("%.0f kbit/s", bits/1e3)
	case bits < 1e7:
		return fmt.Sprintf("%.1f Mbit/s", bits/1e6)
	default:
		return fmt.Sprintf("%.0f Mbit/s", bits/1e6)
	}
}
