package exporter

// This file says which paths the folder has given away.

func (f *folder) has(name string) bool {
	_, err := f.Lstat(name)
	return err == nil
}

func (f *folder) isTaken(name string, forDirectory bool) bool {
	if f.hasWrittenName(name) {
		return true
	}
	if earlier, listed := f.earlierAt(name); listed && earlier.Path != name && f.isChanged(earlier) {
		return true // it stays, as on a disk that tells the two apart
	}
	info, err := f.Stat(name)
	return err == nil && info.IsDir() != forDirectory
}
