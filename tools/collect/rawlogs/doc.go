// Package rawlogs reads the logs of hosts, guests and containers. What it returns is not redacted yet.
package rawlogs
