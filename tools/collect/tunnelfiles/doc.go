// Package tunnelfiles reads the filtered configuration and state of cloudflared.
package tunnelfiles
