//go:build race

package guest

// dataSlack also allows for the shadow memory of the race detector.
const dataSlack = 16 << 30
