// Package guestlogins tests the SSH destinations of guests.
package guestlogins
