// Package mcp serves the tools to clients of the Model Context Protocol.
package mcp
