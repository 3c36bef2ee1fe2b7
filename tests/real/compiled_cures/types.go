// Checks the types of each Go file in the current folder. Each argument is PACKAGE=FOLDER.
//
// It reads only the declarations of these packages and of the standard library, because their dependencies take minutes to build.
package main

import (
	"fmt"
	"go/ast"
	"go/build"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"strings"
)

var (
	positions = token.NewFileSet()
	standard  = importer.ForCompiler(positions, "source", nil)
	folders   = map[string]string{}
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

type libraries map[string]*types.Package

func (read libraries) Import(path string) (*types.Package, error) {
	if !strings.Contains(path, ".") {
		return standard.Import(path)
	}
	if folders[path] == "" {
		return nil, os.ErrNotExist
	}
	if read[path] == nil {
		var files []*ast.File
		for _, name := range must(build.ImportDir(folders[path], 0)).GoFiles {
			files = append(files, must(parser.ParseFile(positions, filepath.Join(folders[path], name), nil, 0)))
		}
		config := types.Config{Importer: read, IgnoreFuncBodies: true, Error: func(error) {}}
		read[path], _ = config.Check(path, positions, files, nil)
	}
	return read[path], nil
}

func main() {
	for _, argument := range os.Args[1:] {
		path, folder, _ := strings.Cut(argument, "=")
		folders[path] = folder
	}
	status := 0
	isDriver := false
	config := types.Config{Importer: libraries{}, Error: func(err error) {
		// A cure declares variables for the user's code.
		if isDriver || !strings.Contains(err.Error(), "declared and not used") {
			fmt.Println(err)
			status = 1
		}
	}}
	for _, name := range must(filepath.Glob("*.go")) {
		file := must(parser.ParseFile(positions, name, nil, 0))
		isDriver = file.Name.Name == "main"
		config.DisableUnusedImportCheck = !isDriver
		info := types.Info{Uses: map[*ast.Ident]types.Object{}}
		config.Check("cure", positions, []*ast.File{file}, &info)
		// The checker accepts every use of a type from a package that it has not read.
		ast.Inspect(file, func(node ast.Node) bool {
			var member *ast.Ident
			switch it := node.(type) {
			case *ast.SelectorExpr:
				member = it.Sel
			case *ast.KeyValueExpr:
				member, _ = it.Key.(*ast.Ident)
			}
			if it := info.Uses[member]; member != nil && (it == nil || strings.Contains(it.Type().String(), "invalid type")) {
				config.Error(fmt.Errorf("%s: the type of %s is unknown", positions.Position(member.Pos()), member))
			}
			return true
		})
	}
	os.Exit(status)
}
