package dav

import (
	"strings"

	"github.com/erwik/erwik/wiki/page/editkind"
)

// maxCopied is how many files and folders a folder may hold that is copied.
const maxCopied = 5000

// copy puts the content of an entry at a path that has the entry old, which may be nil. History stays behind.
func (s *session) copy(from *entry, to string, old *entry, isDeep bool) error {
	if from.isFolder {
		return s.copyFolder(from, to, old, isDeep)
	}
	if err := s.checkReadersOfFile(from, to); err != nil {
		return err
	}
	if err := s.clear(old, false); err != nil {
		return err
	}
	return s.copyFile(from, to)
}

func (s *session) copyFile(from *entry, to string) error {
	if s.isTemporary(to) {
		return s.holdCopy(from, to, false)
	}
	return s.saveCopy(from, to, manner{kind: editkind.Duplicate})
}

// copyFolder checks all that the sender sees in a folder, and then saves it below another path.
func (s *session) copyFolder(from *entry, to string, old *entry, isDeep bool) error {
	if err := s.checkCopied(); err != nil {
		return err
	}
	entries := []*entry{from}
	if isDeep {
		var err error
		if entries, err = s.walk(from); err != nil {
			return err
		}
	}
	pathOf := func(e *entry) string { return to + strings.TrimPrefix(e.path, from.path) }
	names, folders := map[string]string{}, []string(nil)
	for _, e := range entries {
		path, err := parsePath(addressOf(pathOf(e))) // it may have become too long
		if err != nil {
			return err
		}
		copied := entry{path: path, isFolder: e.isFolder}
		if err := s.view.Principal.CheckWrite(copied.name()); err != nil {
			return err
		}
		names[e.name()] = copied.name()
		if e.isFolder {
			folders = append(folders, path)
		}
	}
	if err := s.checkReaders(names, to); err != nil {
		return err
	}
	if err := s.clear(old, true); err != nil {
		return err
	}
	if err := s.view.Readers.Folders().Make(s.ctx, folders...); err != nil {
		return err
	}
	for _, listed := range entries {
		if listed.isFolder {
			continue
		}
		e, err := s.stat(listed.path) // with its bytes
		if err == nil && e != nil {
			err = s.saveCopy(e, pathOf(e), manner{replaces: true, kind: editkind.Duplicate})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// walk returns a folder and what is to be copied with it. Held files count only in a held folder.
func (s *session) walk(top *entry) ([]*entry, error) {
	entries := []*entry{top}
	for i := 0; i < len(entries); i++ {
		if !entries[i].isFolder {
			continue
		}
		children, err := s.list(entries[i].path)
		if err != nil {
			return nil, err
		}
		for _, e := range children {
			isWanted := e.held == nil || top.held != nil && !isDisposable(e.path)
			if isWanted && e.copyOf == "" && !e.isPlaceholder {
				entries = append(entries, e)
			}
		}
		if len(entries) > maxCopied {
			return nil, errLimit("files and folders in one copy", maxCopied)
		}
	}
	return entries, nil
}
