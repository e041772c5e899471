// Command readdocs prints what a node extracts from documents, as a line of JSON
// for each. It is for the benchmark and for developers, and is not released.
//
//	readdocs CODEDIR FILE...
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"

	"github.com/erwik/erwik/internal/lib/doctext"
	"github.com/erwik/erwik/wiki/extract"
)

func main() {
	if len(os.Args) == 2 && os.Args[1] == extract.Argument {
		os.Exit(extract.Main())
	}
	if len(os.Args) < 3 {
		log.Fatal("usage: readdocs CODEDIR FILE...")
	}
	reader := extract.New(extract.Config{CodeDir: os.Args[1]})
	status := 0
	for _, name := range os.Args[2:] {
		text, readErr := read(reader, name)
		printErr := json.NewEncoder(os.Stdout).Encode(text)
		if err := cmp.Or(readErr, printErr); err != nil {
			fmt.Fprintf(os.Stderr, "%s: %v\n", name, err)
			status = 1
		}
	}
	reader.Close()
	os.Exit(status)
}

func read(reader *extract.Reader, name string) (doctext.Text, error) {
	format, ok := doctext.FormatOf(name)
	if !ok {
		return doctext.Text{}, errors.New("files with this ending are not read")
	}
	file, err := os.Open(name)
	if err != nil {
		return doctext.Text{}, err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return doctext.Text{}, err
	}
	return reader.Extract(context.Background(), format, file, info.Size())
}
