package filesys

// SameVolume reports whether two existing paths lead to one file system. Two file systems may still share a device.
func SameVolume(a, b string) (bool, error) {
	first, err := volumeOf(a)
	if err != nil {
		return false, err
	}
	second, err := volumeOf(b)
	return err == nil && first == second, err
}
