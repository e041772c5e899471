package extract

import (
	"fmt"
	"io/fs"
	"math"
	"path"
	"strings"
)

// machineMemory returns the bytes that this process and its children can have:
// the least of the machine's memory and the limits of its control groups. Where
// the file system at root does not tell, as outside Linux, there is no limit.
func machineMemory(root fs.FS) int64 {
	least := int64(math.MaxInt64)
	consider := func(file, format string, unit int64) {
		text, _ := fs.ReadFile(root, file) // a missing file sets no limit, like "max"
		var count int64
		if _, err := fmt.Sscanf(string(text), format, &count); err == nil {
			least = min(least, count*unit)
		}
	}
	considerGroup := func(mount, group, file string) {
		for ; len(group) > 1; group = path.Dir(group) {
			consider(path.Join(mount, group, file), "%d", 1)
		}
		consider(path.Join(mount, file), "%d", 1)
	}
	consider("proc/meminfo", "MemTotal: %d", 1<<10)
	groups, _ := fs.ReadFile(root, "proc/self/cgroup")
	for line := range strings.SplitSeq(string(groups), "\n") {
		if group, ok := strings.CutPrefix(line, "0::"); ok {
			considerGroup("sys/fs/cgroup", group, "memory.max")
		} else if _, group, ok := strings.Cut(line, ":memory:"); ok {
			considerGroup("sys/fs/cgroup/memory", group, "memory.limit_in_bytes")
		}
	}
	return least
}
