package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// A system is a GOOS/GOARCH.
type system string

var systems = []system{"linux/amd64", "darwin/arm64", "windows/amd64"}

// A module is a tree's code as one system builds it.
type module struct {
	// paths holds the module's own packages, by their path without the module's name.
	paths  map[*types.Package]string
	public []*types.Package
}

// load type-checks the declarations of a tree from source, for each system. It compiles nothing.
func load(tree string) (map[system]module, error) {
	modules := map[system]module{}
	fset, parsed := token.NewFileSet(), map[string]*ast.File{}
	var ignored []string
	for _, s := range systems {
		goos, goarch, _ := strings.Cut(string(s), "/")
		out, err := output(tree, "env", "GOOS="+goos, "GOARCH="+goarch, "CGO_ENABLED=0", "go", "list", "-e", "-deps",
			"-json=ImportPath,Name,Dir,GoFiles,IgnoredGoFiles,ImportMap,DepOnly,Module", "./...")
		if err != nil {
			return nil, err
		}
		m, checked := module{paths: map[*types.Package]string{}}, map[string]*types.Package{"unsafe": types.Unsafe}
		for list := json.NewDecoder(bytes.NewReader(out)); list.More(); {
			p := listedPackage{checked: checked}
			if err := list.Decode(&p); err != nil {
				return nil, err
			}
			if p.Name == "main" || p.ImportPath == "unsafe" {
				continue
			}
			var files []*ast.File
			for _, name := range p.GoFiles {
				file := filepath.Join(p.Dir, name)
				if parsed[file] == nil {
					if parsed[file], err = parser.ParseFile(fset, file, nil, parser.SkipObjectResolution); err != nil {
						return nil, err
					}
				}
				files = append(files, parsed[file])
			}
			config := types.Config{IgnoreFuncBodies: true, Importer: p, Sizes: types.SizesFor("gc", goarch)}
			pkg, err := config.Check(p.ImportPath, fset, files, nil)
			if err != nil {
				return nil, fmt.Errorf("for %s: %w", s, err)
			}
			checked[p.ImportPath] = pkg
			if !p.Module.Main {
				continue
			}
			m.paths[pkg] = strings.TrimPrefix(p.ImportPath, p.Module.Path+"/")
			if !p.DepOnly && !isInternal(pkg) {
				m.public = append(m.public, pkg)
				for _, name := range p.IgnoredGoFiles {
					ignored = append(ignored, filepath.Join(p.Dir, name))
				}
			}
		}
		modules[s] = m
	}
	for _, file := range ignored {
		if parsed[file] != nil || strings.HasSuffix(file, "_test.go") {
			continue
		}
		if f, err := parser.ParseFile(fset, file, nil, 0); err == nil && f.Name.Name != "main" && ast.FileExports(f) {
			return nil, fmt.Errorf("%s exports names, but is built for none of %v", file, systems)
		}
	}
	return modules, nil
}

func isInternal(pkg *types.Package) bool { return strings.Contains(pkg.Path()+"/", "/internal/") }

// A listedPackage is what go list prints. It prints each package after those that it imports.
type listedPackage struct {
	ImportPath, Name, Dir   string
	GoFiles, IgnoredGoFiles []string
	ImportMap               map[string]string
	DepOnly                 bool
	Module                  struct {
		Path string
		Main bool
	}
	checked map[string]*types.Package
}

func (p listedPackage) Import(path string) (*types.Package, error) {
	if vendored, ok := p.ImportMap[path]; ok {
		path = vendored
	}
	if pkg := p.checked[path]; pkg != nil && pkg.Name() != "" {
		return pkg, nil
	}
	return nil, fmt.Errorf("go list did not find %s", path)
}

func output(dir string, argv ...string) ([]byte, error) {
	cmd := exec.Command(argv[0], argv[1:]...)
	cmd.Dir, cmd.Stderr = dir, os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", strings.Join(argv, " "), err)
	}
	return out, nil
}
