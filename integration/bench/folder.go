package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"
)

// sharedFiles is how many files the folder has.
const sharedFiles = 10_000

// folder measures a folder that three nodes keep equal to the wiki: the first sync, a node
// at rest, and the way of a file from one folder to another.
func (b *bench) folder() error {
	rng := rand.New(rand.NewPCG(20, 20))
	dirs := []string{filepath.Join(b.dir, "notes-1"), filepath.Join(b.dir, "notes-2"), filepath.Join(b.dir, "notes-3")}
	for i := range sharedFiles {
		file := filepath.Join(dirs[0], strconv.Itoa(i%100), fmt.Sprintf("note %d.md", i))
		if err := os.MkdirAll(filepath.Dir(file), 0o777); err != nil {
			return err
		}
		if err := os.WriteFile(file, []byte(prose(rng, 1000)), 0o666); err != nil {
			return err
		}
	}
	var nodes []*process
	for i, dir := range dirs {
		args := []string{"--folder", dir}
		if i > 0 {
			args = append(args, "--join", nodes[0].address)
		}
		begin := time.Now()
		n, err := b.node("folder-"+strconv.Itoa(i+1), args...)
		if err != nil {
			return err
		}
		defer n.stop()
		nodes = append(nodes, n)
		for {
			s, err := n.status()
			if err != nil {
				return err
			}
			if len(s.Folders) == 1 && s.Folders[0].Files == sharedFiles && s.Folders[0].Waiting == 0 {
				break
			}
			if time.Since(begin) > 2*time.Minute {
				return fmt.Errorf("first sync of node %d: %+v", i+1, s.Folders)
			}
			time.Sleep(10 * time.Millisecond)
		}
		if i == 0 {
			b.bar("first sync of a folder with 10,000 files", time.Since(begin).Seconds(), 15, "s", false)
		}
	}
	var times []float64
	for i := range 200 {
		file := filepath.Join("1", fmt.Sprintf("note %d.md", 1+100*(i%100)))
		text := fmt.Sprintf("edit %d\n%s", i, prose(rng, 1000))
		begin := time.Now()
		if err := os.WriteFile(filepath.Join(dirs[0], file), []byte(text), 0o666); err != nil {
			return err
		}
		for {
			if got, err := os.ReadFile(filepath.Join(dirs[2], file)); err != nil {
				return err
			} else if string(got) == text {
				break
			}
			if time.Since(begin) > time.Minute {
				return fmt.Errorf("%s does not arrive", file)
			}
			time.Sleep(time.Millisecond)
		}
		times = append(times, time.Since(begin).Seconds()*1000)
	}
	slices.Sort(times)
	b.bar("saved file until it is in the folder of another node", median(times), 300, "ms", false)
	for _, n := range nodes {
		n.rest()
	}
	time.Sleep(5 * time.Second) // the search index reaches the disk
	before, begin := nodes[0].processor(), time.Now()
	time.Sleep(time.Minute)
	b.bar("idle CPU with such a folder, share of one core", 100*(nodes[0].processor()-before).Seconds()/time.Since(begin).Seconds(), 1, "%", false)
	return nil
}
