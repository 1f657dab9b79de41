//go:build race

package concurrent

const detectsRaces = true
