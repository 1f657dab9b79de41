package main

import (
	"go/ast"
	"go/parser"
	gotoken "go/token"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// A commandKind is a suggested command that takes a value from a host: its fixed words, in order.
type commandKind []string

func (k commandKind) String() string { return strings.Join(k, " ") }

// valuesIn returns the words of argv that follow the kind's first word and are not fixed. It
// returns nil if argv is of another kind.
func (k commandKind) valuesIn(argv []string) (values []string) {
	rest := k
	for _, word := range argv {
		switch {
		case len(rest) > 0 && word == rest[0]:
			rest = rest[1:]
		case len(rest) < len(k):
			values = append(values, word)
		}
	}
	if len(rest) > 0 {
		return nil
	}
	return values
}

// commandBuilders maps the functions that build a command to the position of its first word.
var commandBuilders = map[string]int{
	"onNode": 0, "inGuest": 0, "guestTool": 0, "pvelens": 0, "journalLatest": 0, "journalAround": 1, "onHost": 1, "runOn": 2,
}

// commandKinds reads the kinds from the source of the checks, so that a new one is not forgotten.
func commandKinds(t *testing.T) (kinds []commandKind) {
	files, _ := filepath.Glob("../../tools/judge/*.go")
	for _, name := range files {
		if strings.HasSuffix(name, "_test.go") || filepath.Base(name) == "remedy.go" { // which defines the builders
			continue
		}
		file, err := parser.ParseFile(gotoken.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		variables := map[string]ast.Expr{}
		ast.Inspect(file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.AssignStmt:
				if variable, ok := n.Lhs[0].(*ast.Ident); ok && n.Tok == gotoken.DEFINE {
					variables[variable.Name] = n.Rhs[0]
				}
			case *ast.CallExpr:
				kind := kindOfCall(n, variables)
				if kind != nil && !slices.ContainsFunc(kinds, func(k commandKind) bool { return slices.Equal(k, kind) }) {
					kinds = append(kinds, kind)
				}
			}
			return true
		})
	}
	return kinds
}

// kindOfCall returns nil unless the call builds a command that has a text which is not constant.
func kindOfCall(call *ast.CallExpr, variables map[string]ast.Expr) (kind commandKind) {
	first, builds := commandBuilders[calleeOf(call)]
	if !builds {
		return nil
	}
	args, varies := call.Args[first:], call.Ellipsis.IsValid()
	if varies {
		list := args[len(args)-1]
		if variable, ok := list.(*ast.Ident); ok && variables[variable.Name] != nil {
			list = variables[variable.Name]
		}
		ast.Inspect(list, func(n ast.Node) bool {
			if literal, ok := n.(*ast.CompositeLit); ok {
				args = literal.Elts
			}
			return true
		})
	}
	for _, arg := range args {
		literal, isLiteral := arg.(*ast.BasicLit)
		switch {
		case isLiteral && !strings.Contains(literal.Value, "{"):
			word, _ := strconv.Unquote(literal.Value)
			kind = append(kind, word)
		case calleeOf(arg) != "Itoa":
			varies = true
		}
	}
	if !varies {
		return nil
	}
	return kind
}

func calleeOf(e ast.Expr) string {
	if call, ok := e.(*ast.CallExpr); ok {
		switch callee := call.Fun.(type) {
		case *ast.Ident:
			return callee.Name
		case *ast.SelectorExpr:
			return callee.Sel.Name
		}
	}
	return ""
}
