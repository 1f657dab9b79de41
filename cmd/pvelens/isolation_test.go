package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// machineWide matches a string that starts a program that changes users or finds processes.
var machineWide = regexp.MustCompile(`(?m)(^["\x60]|^\s*|[;&|(]\s*)(/\S+/)?(user(add|del|mod)|(add|del)user|pgrep|pkill|pidof|killall)\b`)

// A test file that names such a program must also isolate its tests.
func TestUsersAndProcessesAreTouchedOnlyInNamespaces(t *testing.T) {
	for _, p := range packages(t) {
		files, _ := filepath.Glob(filepath.Join(p.Dir, "*_test.go")) // the pattern is valid
		for _, name := range files {
			if !strings.Contains(fileText(t, name), `"os/exec"`) { // most files, which need not be parsed
				continue
			}
			file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			program, startsPrograms, isolated := "", false, false
			for node := range ast.Preorder(file) {
				switch node := node.(type) {
				case *ast.Ident:
					isolated = isolated || node.Name == "Isolated" || node.Name == "inNamespace"
				case *ast.BasicLit:
					startsPrograms = startsPrograms || node.Value == `"os/exec"`
					if match := machineWide.FindStringSubmatch(node.Value); match != nil {
						program = match[3]
					}
				}
			}
			if program != "" && startsPrograms && !isolated {
				t.Errorf("%s runs %s without testbed.Isolated", name, program)
			}
		}
	}
}
