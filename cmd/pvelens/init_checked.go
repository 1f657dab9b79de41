package main

import (
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"pvelens/profiles"
	"pvelens/tools/show"
)

const checkedFilesFlag = "checked-files"

// declareCheckedFiles does what --checked-files says. It connects to nothing.
func (a *app) declareCheckedFiles(c *cobra.Command, o initOptions) error {
	if err := checkDeclaresOnly(c, o, checkedFilesFlag); err != nil {
		return err
	}
	cfg, err := a.config()
	if err != nil {
		return err
	}
	p, err := cfg.Select(a.profile)
	if err != nil {
		return err
	}
	entries := slices.Clone(p.CheckedFiles)
	for _, text := range o.checkedFiles {
		checked, err := profiles.ParseCheckedPath(text)
		if err != nil {
			return usage("--%s: %s", checkedFilesFlag, err)
		}
		checked.At = time.Now()
		entries = slices.DeleteFunc(entries, func(old profiles.CheckedFiles) bool {
			return old.Machine == checked.Machine && old.Path == checked.Path
		})
		entries = append(entries, checked)
	}
	if err := (profiles.Update{CheckedFiles: show.Texts(entries)}).Apply(cfg.Path, p.Name); err != nil {
		return err
	}
	s := a.narrowPage()
	s.say(0, "Saved as checked_files. What pvelens cannot read of those files now casts no doubt on free ports and addresses. An edit ends that, but pvelens sees none on a share or outside its search.")
	_, err = fmt.Fprint(a.out, s.String())
	return err
}
