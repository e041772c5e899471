package runtime

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
)

func reportChanges(old, next *version, report progress) {
	for _, line := range changes(&old.Spec, &next.Spec) {
		report("changes " + line)
	}
}

// changes names the settings in which two versions differ. It shows no value of the environment.
func changes(old, next *spec) (lines []string) {
	before, after := old.settings(), next.settings()
	for _, name := range keysOfBoth(before, after) {
		if !bytes.Equal(before[name], after[name]) {
			show := func(value json.RawMessage) string { return cmp.Or(clip(string(value), maxReason), "not set") }
			lines = append(lines, fmt.Sprintf("%s: %s → %s", strings.ReplaceAll(name, "_", "-"), show(before[name]), show(after[name])))
		}
	}
	for _, name := range keysOfBoth(old.Env, next.Env) {
		was, had := old.Env[name]
		switch is, has := next.Env[name]; {
		case !had:
			lines = append(lines, "env "+name+": added")
		case !has:
			lines = append(lines, "env "+name+": removed")
		case was != is:
			lines = append(lines, "env "+name+": changed")
		}
	}
	return lines
}

// settings returns the fields that people set, without secrets.
func (s *spec) settings() (fields map[string]json.RawMessage) {
	shown := *s
	shown.Env, shown.Upload, shown.Account, shown.Allowed = nil, "", "", nil
	if repository, ok := s.repository(); ok {
		shown.From = repository.Public()
	}
	var text bytes.Buffer
	out := json.NewEncoder(&text)
	out.SetEscapeHTML(false)
	out.Encode(shown) // both work for any spec
	json.Unmarshal(text.Bytes(), &fields)
	return fields
}

func keysOfBoth[V any](a, b map[string]V) []string {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	slices.Sort(keys)
	return slices.Compact(keys)
}
