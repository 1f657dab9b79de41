// Package tools defines the tools that the CLI, the MCP server and the HTTP API offer. Each has
// an input, a filter and a result in a file of its own, and [All] lists them.
package tools
