// Package containerhistory stores what Docker last listed on each machine.
package containerhistory
