//go:build !race

package guest

// dataSlack allows for the address space that Go maps but does not use.
const dataSlack = 256 << 20
