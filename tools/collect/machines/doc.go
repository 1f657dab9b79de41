// Package machines addresses a host or one of its guests, and says why it cannot be asked.
package machines
