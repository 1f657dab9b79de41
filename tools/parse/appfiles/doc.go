// Package appfiles parses what the files of a machine say about its applications: their versions, packages and databases.
package appfiles
