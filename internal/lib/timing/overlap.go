package timing

import (
	"flag"
	"strconv"
)

// Overlap lets n parallel tests run at once, unless -parallel says otherwise. It is for the TestMain of a package
// whose tests mostly wait for the real clock: by default, Go runs only as many as there are processors.
func Overlap(n int) error {
	return flag.Set("test.parallel", strconv.Itoa(n))
}
