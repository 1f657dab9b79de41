package main

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"pvelens/tools/show"
)

// findCommand takes a text that matches nothing for a topic of the help.
func (a *app) findCommand(c *cobra.Command) {
	search := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		a.holdsEmptySearch = a.printsScreen()
		err := search(c, args)
		a.holdsEmptySearch = false
		empty, isEmpty := errors.AsType[emptySearch](err)
		if !isEmpty {
			return err
		}
		if err := a.show(empty.result); err != nil {
			return err
		}
		words := strings.Fields(strings.Join(args, " "))
		if topics := show.Only(lookUp(c.Root(), words, loosely), func(e entry) bool { return e.c != c }); len(topics) > 0 {
			fmt.Fprintln(a.out)
			a.printTopics(a.out, topics)
		}
		return nil
	}
}
