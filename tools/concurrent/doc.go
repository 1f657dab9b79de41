// Package concurrent runs work side by side, and hands a panic in it to the caller.
package concurrent
