//go:build race

package ask

const detectsRaces = true
