// Package composefiles searches a machine for Compose files, and reads Docker's volumes and images.
package composefiles
