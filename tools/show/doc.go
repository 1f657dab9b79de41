// Package show sanitises untrusted text, and formats values, tables and problems for display. It
// uses no file, network or clock.
package show
