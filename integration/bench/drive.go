//go:build linux

package main

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"
)

const driveMethod = "Two nodes with a folder each, and two Syncthings with their default watcher, on loopback. Files of 10 to 30 KB of " +
	"random bytes, 20 in a directory, are moved into the first folder. CPU is that of both ends, until the second folder has all files " +
	"and both are idle. Memory is the anonymous memory of the end that has more, as the median of the second minute after a restart."

const (
	fewFiles, manyFiles = 4_000, 40_000
	// driveSaves is how many saves of a spreadsheet are timed.
	driveSaves = 3
	// memorySamples is how often the memory is read within a minute.
	memorySamples = 15
	// drivePatience bounds each wait for the other folder.
	drivePatience = 20 * time.Minute
)

// driveBench measures a shared drive of office files.
type driveBench struct{ *bench }

// drive is two programs that keep two folders equal.
type drive struct {
	dirs  [2]string
	ends  [2]*process
	start func() error // starts both ends, also after stop
}

// driveCosts are the figures of one program.
type driveCosts struct {
	copy, rename time.Duration // CPU, for fewFiles
	copyMany     time.Duration // CPU, for manyFiles
	save         time.Duration
	memory       int64
}

func (b driveBench) measure() error {
	ours, err := b.costsOf(b.erwikDrive)
	if err != nil {
		return err
	}
	theirs, err := b.costsOf(b.syncthingDrive)
	if err != nil {
		return fmt.Errorf("with Syncthing: %w", err)
	}
	b.add(row{"CPU of both ends, for 4,000 files of about 20 KB", ours.copy.Seconds(), "s", "Syncthing", theirs.copy.Seconds(), atMost(1.8)})
	b.add(row{"the same for each of 40,000 files", ms(ours.copyMany) / manyFiles, "ms", "each of 4,000", ms(ours.copy) / fewFiles, atMost(1.3)})
	b.add(row{"CPU to rename the directory of 4,000", ours.rename.Seconds(), "s", "Syncthing", theirs.rename.Seconds(), atMost(2)})
	b.add(row{"from a saved spreadsheet to the other folder", ours.save.Seconds(), "s", "Syncthing", theirs.save.Seconds(), atMost(0.4)})
	b.add(row{"idle memory with 40,000 files", float64(ours.memory >> 20), "MiB", "Syncthing", float64(theirs.memory >> 20), atMost(1.5)})
	return b.measureWebDAV()
}

func (b driveBench) costsOf(open func(name string) (*drive, error)) (costs driveCosts, err error) {
	few, err := open("few")
	if err == nil {
		err = few.measureFew(&costs)
	}
	if err != nil {
		return costs, err
	}
	many, err := open("many")
	if err == nil {
		err = many.measureMany(&costs)
	}
	return costs, err
}

func (b driveBench) erwikDrive(name string) (*drive, error) {
	d := &drive{dirs: [2]string{filepath.Join(b.dir, name+"-north-folder"), filepath.Join(b.dir, name+"-south-folder")}}
	d.start = func() (err error) {
		if d.ends[0], err = b.node(name+"-north", "--folder", d.dirs[0]+"=Drive"); err != nil {
			return err
		}
		d.ends[1], err = b.node(name+"-south", "--folder", d.dirs[1]+"=Drive", "--join", d.ends[0].address)
		return err
	}
	return d, nil
}

func (d *drive) measureFew(costs *driveCosts) (err error) {
	defer d.stop()
	if costs.copy, err = d.copyFiles(fewFiles); err != nil {
		return err
	}
	costs.rename, err = d.cpuOf(func() error {
		if err := os.Rename(filepath.Join(d.dirs[0], "Clients"), filepath.Join(d.dirs[0], "Customers")); err != nil {
			return err
		}
		return errors.Join(d.awaitFiles("Customers", fewFiles), d.awaitGone("Clients"))
	})
	var times []time.Duration
	for i := 0; i < driveSaves && err == nil; i++ {
		began := time.Now()
		err = d.save(driveContent(manyFiles + i))
		times = append(times, time.Since(began))
	}
	if err == nil {
		costs.save = median(times)
	}
	return err
}

func (d *drive) measureMany(costs *driveCosts) (err error) {
	defer d.stop()
	if costs.copyMany, err = d.copyFiles(manyFiles); err != nil {
		return err
	}
	d.stop()
	if err := d.start(); err != nil {
		return err
	}
	time.Sleep(time.Minute)
	var samples []int64 // both programs look at their folders now and then
	for range memorySamples {
		samples = append(samples, max(d.ends[0].anonymous(), d.ends[1].anonymous()))
		time.Sleep(time.Minute / memorySamples)
	}
	costs.memory = median(samples)
	return nil
}

func (d *drive) stop() {
	for i, end := range d.ends {
		if end != nil {
			end.stop()
			d.ends[i] = nil
		}
	}
}

// copyFiles starts both ends, and returns the CPU time that it costs them to share count files.
func (d *drive) copyFiles(count int) (time.Duration, error) {
	if err := d.start(); err != nil {
		return 0, err
	}
	if err := d.save([]byte("\x00the ends are connected")); err != nil {
		return 0, err
	}
	prepared := d.dirs[0] + "-prepared"
	for i := range count {
		if err := writeFile(filepath.Join(prepared, driveFile(i)), string(driveContent(i))); err != nil {
			return 0, err
		}
	}
	return d.cpuOf(func() error {
		if err := os.Rename(prepared, filepath.Join(d.dirs[0], "Clients")); err != nil {
			return err
		}
		return d.awaitFiles("Clients", count)
	})
}

func driveFile(i int) string { return fmt.Sprintf("%d/Invoice %d.dat", i/20, i) }

func driveContent(i int) []byte {
	source := rand.NewChaCha8([32]byte{byte(i), byte(i >> 8), byte(i >> 16)})
	content := make([]byte, 10_000+source.Uint64()%20_000)
	_, _ = source.Read(content) // it never fails
	return content
}

// cpuOf returns the CPU time that work costs both ends, with all that they leave for later.
func (d *drive) cpuOf(work func() error) (time.Duration, error) {
	used := func() time.Duration {
		d.ends[0].rest()
		d.ends[1].rest()
		return d.ends[0].processor() + d.ends[1].processor()
	}
	before := used()
	if err := work(); err != nil {
		return 0, err
	}
	return used() - before, nil
}

// save writes a spreadsheet in the first folder, and waits until the second has it.
func (d *drive) save(content []byte) error {
	if err := writeFile(filepath.Join(d.dirs[0], "Budget.xlsx"), string(content)); err != nil {
		return err
	}
	return d.awaitFile("Budget.xlsx", content)
}

func (d *drive) awaitFiles(dir string, count int) error {
	for i := range count {
		if err := d.awaitFile(filepath.Join(dir, driveFile(i)), driveContent(i)); err != nil {
			return err
		}
	}
	return nil
}

func (d *drive) awaitFile(file string, want []byte) error {
	return awaitDrive(file+" does not arrive", func() bool {
		got, _ := os.ReadFile(filepath.Join(d.dirs[1], file)) // it may not be there yet
		return bytes.Equal(got, want)
	})
}

func (d *drive) awaitGone(dir string) error {
	return awaitDrive(dir+" stays", func() bool {
		_, err := os.Stat(filepath.Join(d.dirs[1], dir))
		return errors.Is(err, fs.ErrNotExist)
	})
}

func awaitDrive(failure string, isDone func() bool) error {
	for began := time.Now(); !isDone(); time.Sleep(10 * time.Millisecond) {
		if time.Since(began) > drivePatience {
			return errors.New(failure)
		}
	}
	return nil
}
