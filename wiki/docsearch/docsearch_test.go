package docsearch

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/api/filesearch"
	"github.com/erwik/erwik/internal/diskspace"
	"github.com/erwik/erwik/internal/lib/doctext"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// persistTime is more than the index needs to reach the disk.
const persistTime = 10 * time.Second

func TestNothingHappensWithoutDocuments(t *testing.T) {
	inWorld(t, func(w *world) {
		w.put("photo.png", "snow")
		w.must(w.Forget(t.Context()))
		w.wantHits("snow")
		w.wantReads(0)
		if _, err := os.Stat(w.dir); !errors.Is(err, fs.ErrNotExist) {
			w.t.Errorf("got %v for the folder, want none", err)
		}
	})
}

func TestRightsComeBeforeCountsAndPaging(t *testing.T) {
	inWorld(t, func(w *world) {
		w.put("Closed/a.pdf", "cover||snow#unseen")
		w.put("Open/a.pdf", "cover||snow#unseen")
		w.put("Open/b.pdf", "cover||snow#unseen")
		w.wantReads(1)
		w.put("Closed/hard.pdf", "!time")
		w.wantHits("snow", "Open/a.pdf#page=3", "Open/b.pdf#page=3")
		w.wantHits("unseen")
		got := w.find(filesearch.Query{Text: "snow", Skip: 1, Limit: 1})
		if len(got.Items) != 1 || got.Items[0].Path != "Open/b.pdf" || got.Total != 2 || got.Unread != 0 {
			w.t.Errorf("got %+v, want the second of two, and nothing unread", got)
		}
	})
}

func TestTruncatedDocumentsAreCounted(t *testing.T) {
	inWorld(t, func(w *world) {
		wantCount := func(when string, want int) {
			if got := w.find(filesearch.Query{Text: "zebra", Limit: 1}); got.Truncated != want || got.Unread != 0 {
				w.t.Errorf("%s: got %+v, want %d truncated", when, got, want)
			}
		}
		for name, content := range map[page.FileName]string{"a.txt": "snow…", "b.txt": "rain…", "c.txt": "hail", "Closed/d.txt": "fog…"} {
			w.put(name, content)
		}
		wantCount("at first", 2)
		timing.Pause(persistTime)
		w.stop()
		w.start()
		wantCount("after a restart", 2)
		w.put("a.txt", "snow")
		wantCount("after a shorter version", 1)
		w.put("b.txt", "")
		wantCount("after a deletion", 0)
	})
}

func TestStaleIndexShowsNoOldText(t *testing.T) {
	inWorld(t, func(w *world) {
		w.put("a.txt", "snow")
		w.put("b.txt", "snow")
		w.put("c.txt", "slow")
		w.put("a.txt", "rain")
		w.put("b.txt", "")
		w.wantHits("snow")
		w.wantState("a.txt", filesearch.State{Waiting: true})
		close(w.proceed)
		w.wantHits("rain", "a.txt")
		timing.Pause(keepFormer + longPause)
		if texts, err := os.ReadDir(string(w.shelf)); err != nil || len(texts) != 2 {
			w.t.Errorf("got the texts %v, %v; want those of the two current files", texts, err)
		}
	})
}

func TestContentIsReadOnce(t *testing.T) {
	inWorld(t, func(w *world) {
		w.put("locked.pdf", "!password")
		w.put("old.txt", "snow…")
		w.put("old.txt", "")
		w.put("new.txt", "snow…")
		for _, hasCrashed := range []bool{false, true} {
			timing.Pause(persistTime)
			w.stop()
			if hasCrashed {
				w.must(os.Remove(filepath.Join(w.indexDir(), "checksums")))
			}
			w.start()
			w.wantHits("snow", "new.txt")
			w.wantState("new.txt", filesearch.State{Truncated: true})
			w.wantState("locked.pdf", filesearch.State{Failure: doctext.Password})
			w.wantReads(2)
		}
	})
}

func TestDamageIsRepaired(t *testing.T) {
	for files, reads := range map[string]int64{"texts/*": 2, "index/*/store/*.zap": 1} {
		t.Run(files, func(t *testing.T) {
			inWorld(t, func(w *world) {
				w.put("a.txt", "snow")
				timing.Pause(persistTime)
				paths, err := filepath.Glob(filepath.Join(w.dir, files))
				w.must(err)
				file, err := os.OpenFile(paths[0], os.O_WRONLY, 0)
				w.must(err)
				_, err = file.WriteString("damage")
				w.must(errors.Join(err, file.Close()))
				timing.Pause(time.Hour) // the time of the file may not show the change

				asked := filesearch.Query{Text: "snow", Limit: 1}
				w.find(asked)
				if got := w.find(asked); got.Total != 1 || got.Items[0].Snippet != "<mark>snow</mark>" {
					w.t.Errorf("got %+v, want the hit with its excerpt", got)
				}
				w.wantReads(reads)
			})
		})
	}
}

func TestOnlyPassingFailuresAreTriedAgain(t *testing.T) {
	inWorld(t, func(w *world) {
		w.put("bad.pdf", "!damaged")
		w.put("hard.pdf", "!memory")
		w.put("copy.pdf", "!memory")
		w.wantState("copy.pdf", filesearch.State{Waiting: true, Failure: doctext.Memory})
		w.wantFinding("tried again: 2")
		for _, want := range []int64{2, 3, 3, 4} {
			w.wantReads(want)
			timing.Pause(firstRetry + longPause)
		}
	})
}

func TestSmallNodeWaitsForRoomAndLeavesOutPDFs(t *testing.T) {
	inWorld(t, func(w *world) {
		w.free.Store(0)
		w.put("a.txt", "snow")
		w.put("a.pdf", "snow")
		w.wantReads(0)
		w.wantFinding("no room")
		w.isSmall.Store(true)
		w.free.Store(diskspace.Unlimited)
		timing.Pause(longPause)
		w.wantHits("snow", "a.txt")
		w.wantState("a.pdf", filesearch.State{Waiting: true, Failure: doctext.PDFsLeftOut})
		w.wantFinding("too little memory")
	})
}

func TestFewDocumentsNeedNoSpareRoom(t *testing.T) {
	inWorld(t, func(w *world) {
		w.free.Store(50 * documentRoom)
		w.put("a.txt", "snow")
		w.wantHits("snow", "a.txt")
	})
}

func TestFilesOfAnotherNode(t *testing.T) {
	inWorld(t, func(w *world) {
		other := newWorld(w.t)
		other.put("a.txt", "snow")
		theirs, ours := other.put("both.txt", "snow"), w.put("both.txt", "rain")
		w.receive(other)
		timing.Pause(time.Minute)
		w.wantState("a.txt", filesearch.State{Waiting: true, Absent: true})
		w.wantReads(1)

		f, err := w.pages.File("a.txt")
		w.must(err)
		_, err = w.store.PutMissingChunk(w.t.Context(), f.Shown.Manifest.Chunks[0], []byte("snow"))
		w.must(err)
		timing.Pause(2 * shortPause)
		w.wantHits("snow -both", "a.txt")
		shown, beside := "snow", "rain"
		if ours.Compare(theirs) < 0 {
			shown, beside = beside, shown
		}
		w.wantHits("both "+shown, "both.txt")
		w.wantHits("both " + beside)
	})
}

func TestErasedTextLeavesTheDisk(t *testing.T) {
	for name, isRunning := range map[string]bool{"by this release": true, "by another": false} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(w *world) {
				erased := map[storage.Hash]storage.Erasure{w.put("a.txt", "a walrus"): {}}
				w.put("b.txt", "the former walrus")
				w.put("b.txt", "snow")
				timing.Pause(persistTime)
				w.wantOnDisk("walrus", "index", "texts")
				if isRunning {
					erased[w.put("c.txt", "slow walrus")] = storage.Erasure{}
					w.store.Hide(erased)
					w.wantHits("walrus")
					w.must(w.Forget(w.t.Context()))
					w.wantOnDisk("walrus")
					close(w.proceed)
				} else {
					w.stop()
					w.store.Hide(erased)
					w.start()
				}
				timing.Pause(persistTime)
				w.wantOnDisk("walrus")
				w.wantHits("snow", "b.txt")
			})
		})
	}
}

func TestLocalFileReadsAcrossChunks(t *testing.T) {
	inWorld(t, func(w *world) {
		file, err := openLocal(w.store, w.put("a.bin", strings.Repeat("a", storage.MaxChunk)+"bc"))
		w.must(err)
		defer file.close()
		got := make([]byte, 5)
		if n, err := file.ReadAt(got, storage.MaxChunk-2); string(got[:n]) != "aabc" || err != io.EOF {
			w.t.Errorf("got %q, %v; want aabc and the end", got[:n], err)
		}
	})
}

func TestPassagesSplitNoWord(t *testing.T) {
	for _, word := range []string{"snowy\n", "snowy ", "snowy,", "雪"} {
		text := strings.Repeat(word, maxPassage)
		passages := cutPassages(text)
		if got := strings.Join(passages, ""); got != text+"\n" {
			t.Errorf("%q: got %d bytes, want the %d of the text and a line feed", word, len(got), len(text))
		}
		for _, p := range passages {
			if len(p) > maxPassage+1 || !utf8.ValidString(p) || strings.Count(p, "s") != strings.Count(p, "snowy") {
				t.Errorf("%q: got a passage of %d bytes that ends in %q, want a short one of whole words", word, len(p), p[len(p)-6:])
			}
		}
	}
}

func TestTooManyWordsTruncate(t *testing.T) {
	var table strings.Builder
	for i := range 2 * maxWords {
		fmt.Fprint(&table, i, ",")
	}
	texts := shelf(t.TempDir())
	if err := texts.put("table", doctext.Text{Parts: []string{table.String()}}, ""); err != nil {
		t.Fatal(err)
	}
	got, err := texts.load("table")
	indexed := strings.Join(got.passages, "")
	if words := strings.Count(indexed, ","); err != nil || !got.Truncated || words > maxWords || words < maxWords*9/10 {
		t.Errorf("got %d words, truncated: %t, %v; want it cut shortly before %d", words, got.Truncated, err, maxWords)
	}
	if indexed+got.hidden != table.String()+"\n" {
		t.Errorf("got %d hidden bytes, want all that is not indexed", len(got.hidden))
	}
}
