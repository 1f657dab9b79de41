// Package batches sends a command for many containers at once, and confines a failure to those that cause it.
package batches
