//go:build !race

package ask

const detectsRaces = false
