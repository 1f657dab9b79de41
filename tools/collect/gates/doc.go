// Package gates asks the gates of hosts for their versions.
package gates
