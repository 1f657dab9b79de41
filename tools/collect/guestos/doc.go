// Package guestos reads the operating system of either kind of guest: its runtimes, services, packages,
// mounts, routes and known errors.
package guestos
