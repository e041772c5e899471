package folder_test

import (
	"errors"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// editing is a shared folder in which no delay ends while a program saves.
type editing struct {
	*shared
	saving sync.Mutex
	ended  atomic.Int64 // delays
}

func (s *editing) after(delay time.Duration, run func()) *time.Timer {
	return time.AfterFunc(delay, func() {
		s.saving.Lock()
		defer s.saving.Unlock()
		run()
		s.ended.Add(1)
	})
}

// awaitNotice waits until the sync knows that a file changes.
func (s *editing) awaitNotice() {
	s.await("a notice of the change", func() error {
		if s.sync.Status().Waiting == 0 {
			return errors.New("nothing waits")
		}
		return nil
	})
}

// awaitLook lets delays end in the middle of a save, until the sync has put a file off again and again.
func (s *editing) awaitLook() {
	enough := s.ended.Load() + 3
	s.saving.Unlock()
	defer s.saving.Lock()
	s.await("a look at the file", func() error {
		if s.ended.Load() < enough {
			return errors.New("the file was not put off")
		}
		return nil
	})
}

// TestEditors replays how programs save a file. However busy the machine is, each is quicker than the sync's delays.
func TestEditors(t *testing.T) {
	t.Parallel()
	save := map[string]func(s *editing, file, text string){
		"in place": (*editing).write,
		"vim, with a new file": func(s *editing, file, text string) {
			s.write("4913", "")
			s.must(os.Remove(s.path("4913")))
			s.must(os.Rename(s.path(file), s.path(file+"~")))
			s.write(file, text)
			s.must(os.Remove(s.path(file + "~")))
		},
		"vim, with a swap file": func(s *editing, file, text string) {
			s.write("."+file+".swp", "swap")
			s.write(file+"~", "old")
			s.write(file, text)
			s.must(os.Remove(s.path(file + "~")))
			s.must(os.Remove(s.path("." + file + ".swp")))
		},
		"sed -i": func(s *editing, file, text string) {
			s.write("sedAbCdEf", text)
			s.must(os.Rename(s.path("sedAbCdEf"), s.path(file)))
		},
		"emptied first": func(s *editing, file, text string) {
			s.write(file, "")
			justNow := time.Now().Add(time.Hour) // for as long as the test takes
			s.must(os.Chtimes(s.path(file), justNow, justNow))
			s.awaitLook()
			s.write(file, text)
		},
		"in pieces": func(s *editing, file, text string) {
			out, err := os.Create(s.path(file))
			s.must(err)
			for _, b := range []byte(text) {
				_, err := out.Write([]byte{b})
				s.must(err)
				s.awaitNotice()
			}
			s.must(out.Close())
		},
		"twice": func(s *editing, file, text string) {
			s.write(file, text)
			s.write(file, text)
		},
	}
	for name, save := range save {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := &editing{shared: share(t, map[string]string{"a.md": "one\n"})}
			s.awaitPage("a", "one\n")
			// A changed page is compared without delay. Changes come in order, so this one ends that for the first.
			s.edit("later", "x\n")
			s.awaitFile("later.md", "x\n")
			s.awaitRest()
			s.sync.UseTimers(s.after)
			func() {
				s.saving.Lock()
				defer s.saving.Unlock()
				save(s, "a.md", "one\ntwo\n")
			}()
			s.awaitPage("a", "one\ntwo\n")
			s.awaitRest()
			if n := s.revisions("a"); n != 2 {
				t.Errorf("%d revisions, want 2", n)
			}
			if all := s.store.Stats(); all.Pages != 2 || all.Files != 0 {
				t.Errorf("%d pages and %d files, want 2 and 0", all.Pages, all.Files)
			}
		})
	}
}
