// Package inventory reads the clusters of a profile, with their nodes, guests and states, and resolves their names.
package inventory
