// Package judge holds the checks, their rules and their remedies. A [Check] turns what was read
// into findings, each under the code of a [Rule]. It uses no file, network or clock.
package judge
