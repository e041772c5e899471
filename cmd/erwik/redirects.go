package main

import (
	"fmt"
	"strings"

	"github.com/erwik/erwik/internal/api"
)

// warnOfRedirects prints the pages whose links a new page or file has taken.
func (a *app) warnOfRedirects(name string, r api.Redirects) {
	if len(r.Pages) > 0 {
		fmt.Fprintf(a.stderr, "warning: %s takes the place of another page or file in: %s\n", name, strings.Join(r.Pages, ", "))
	}
	if r.Incomplete {
		fmt.Fprintf(a.stderr, "warning: too many pages use the name of %s to list all that it changes\n", name)
	}
}
