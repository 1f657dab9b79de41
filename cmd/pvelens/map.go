package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"pvelens/profiles"
	"pvelens/tools/desktop"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/homelab"
	"pvelens/tools/web"
)

func (a *app) mapCommand(c *cobra.Command) {
	c.RunE = func(c *cobra.Command, _ []string) error {
		answer, err := a.answer(c.Context(), homelab.ReportTool)
		if err != nil {
			return err
		}
		r := answer.(*judge.Report)
		path, err := saveMap(r, filepath.Join(filepath.Dir(a.auditPath()), "maps"))
		if err != nil {
			return session.Errorf(show.Config, "cannot save the map: %s", err).WithHint("try %s", a.commandLine("report", "homelab.html"))
		}
		if !r.Complete {
			a.code = exitIncomplete
			fmt.Fprintln(a.err, "pvelens: the map is incomplete: "+show.Few(r.NotKnown))
		}
		if a.json {
			return json.NewEncoder(a.out).Encode(struct {
				show.Answer
				Path string `json:"path"`
			}{r.Answer, path})
		}
		fmt.Fprintln(a.out, path)
		if opener := openerOf(desktop.Current, a.getenv); opener != nil {
			a.openMap(opener, r, path)
		} else if terminal(a.out) {
			fmt.Fprintln(a.err, "The map is saved in that file. To see it, copy it to a computer with a browser.")
		}
		return nil
	}
}

// openMap gives a snap a copy that it may read. Another browser on Linux may be confined too, and no exit
// status tells.
func (a *app) openMap(opener []string, r *judge.Report, path string) {
	mayBeUnreadable := desktop.Current == desktop.Linux
	if folder := folderOfSnapBrowser(home(a.getenv)); folder != "" {
		if copied, err := saveMap(r, filepath.Join(folder, "pvelens")); err == nil {
			path, mayBeUnreadable = copied, false
		}
	}
	if err := openWith(opener, path); err != nil {
		fmt.Fprintf(a.err, "pvelens: %s failed (%s); open the file in your browser\n", opener[0], err)
	}
	if mayBeUnreadable {
		fmt.Fprintf(a.err, "If your browser cannot read it, run: %s\n", a.commandLine("report", "homelab.html"))
	}
}

// saveMap returns an absolute path, which no program takes for an option.
func saveMap(r *judge.Report, folder string) (string, error) {
	folder, err := filepath.Abs(folder)
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return "", err
	}
	path := filepath.Join(folder, url.QueryEscape(r.Profile)+".html")
	return path, profiles.ReplaceFile(path, "", func(file *os.File) error {
		out := bufio.NewWriter(file)
		return cmp.Or(web.Write(out, r, time.Local), out.Flush())
	})
}
