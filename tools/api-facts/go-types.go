// Prints, as JSON, the type declarations of the API packages that the enclosing module requires:
// names, types, struct tags and `+markers`. It prints no comment text.
package main

import (
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"log"
	"os"
	"path"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
)

type field struct {
	// Empty for an embedded struct.
	Name    string   `json:"name"`
	Type    string   `json:"type"`
	JSON    string   `json:"json"`
	Markers []string `json:"markers"`
}

type declaration struct {
	// "struct", or the type that this one is defined as.
	Type    string   `json:"type"`
	IsAlias bool     `json:"isAlias"`
	Fields  []field  `json:"fields"`
	Markers []string `json:"markers"`
}

// Keys are qualified: "k8s.io/api/core/v1.Pod".
type output struct {
	Types     map[string]declaration `json:"types"`
	Constants map[string]string      `json:"constants"`
	// The values of the string constants of each type.
	Values map[string][]string `json:"values"`
	// The constants of other packages that each type takes over.
	borrowed map[string][]string
}

// Arguments are IMPORT_PATH=DIRECTORY.
func main() {
	out := output{map[string]declaration{}, map[string]string{}, map[string][]string{}, map[string][]string{}}
	for _, argument := range os.Args[1:] {
		importPath, directory, _ := strings.Cut(argument, "=")
		entries, err := os.ReadDir(directory)
		if err != nil {
			log.Fatal(err)
		}
		for _, entry := range entries {
			name := entry.Name()
			if strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") && !strings.Contains(name, "generated") {
				parse(importPath, filepath.Join(directory, name)).addTo(out)
			}
		}
	}
	for valueType, names := range out.borrowed {
		for _, name := range names {
			if text, ok := out.Constants[name]; ok {
				out.Values[valueType] = append(out.Values[valueType], text)
			}
		}
	}
	if err := json.NewEncoder(os.Stdout).Encode(out); err != nil {
		log.Fatal(err)
	}
}

type source struct {
	*ast.File
	positions  *token.FileSet
	importPath string
}

func parse(importPath, name string) source {
	positions := token.NewFileSet()
	file, err := parser.ParseFile(positions, name, nil, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		log.Fatal(err)
	}
	return source{file, positions, importPath}
}

func (s source) addTo(out output) {
	ast.Inspect(s.File, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.FuncDecl:
			return false
		case *ast.TypeSpec:
			out.Types[s.importPath+"."+node.Name.Name] = declaration{s.typeName(node.Type), node.Assign.IsValid(), s.fields(node.Type), s.typeMarkers(node)}
		case *ast.ValueSpec:
			for i, value := range node.Values {
				s.addConstant(out, node.Names[i].Name, node.Type, value)
			}
		}
		return true
	})
}

// A constant has its type from its declaration, or from a conversion.
func (s source) addConstant(out output, name string, valueType, value ast.Expr) {
	if conversion, ok := value.(*ast.CallExpr); ok && len(conversion.Args) == 1 {
		valueType, value = conversion.Fun, conversion.Args[0]
	}
	_, isNamed := valueType.(*ast.Ident)
	if other, ok := value.(*ast.SelectorExpr); ok && isNamed {
		out.borrowed[s.typeName(valueType)] = append(out.borrowed[s.typeName(valueType)], s.typeName(other))
	}
	literal, ok := value.(*ast.BasicLit)
	if !ok || literal.Kind != token.STRING {
		return
	}
	text, _ := strconv.Unquote(literal.Value)
	out.Constants[s.importPath+"."+name] = text
	if isNamed {
		out.Values[s.typeName(valueType)] = append(out.Values[s.typeName(valueType)], text)
	}
}

func (s source) fields(expression ast.Expr) []field {
	fields := []field{}
	structure, ok := expression.(*ast.StructType)
	if !ok {
		return fields
	}
	for _, member := range structure.Fields.List {
		found := field{Type: s.typeName(member.Type), Markers: markers(member.Doc)}
		if len(member.Names) > 0 {
			found.Name = member.Names[0].Name
		}
		if member.Tag != nil {
			tag, _ := strconv.Unquote(member.Tag.Value)
			found.JSON = reflect.StructTag(tag).Get("json")
		}
		fields = append(fields, found)
	}
	return fields
}

// A type's markers are in its doc comment, and in the comment that a blank line separates from it.
func (s source) typeMarkers(node *ast.TypeSpec) []string {
	found := []string{}
	line := s.positions.Position(node.Pos()).Line
	for _, distance := range []int{1, 2} {
		for _, group := range s.Comments {
			if s.positions.Position(group.End()).Line == line-distance {
				found = append(markers(group), found...)
				line = s.positions.Position(group.Pos()).Line
				break
			}
		}
	}
	return found
}

func markers(group *ast.CommentGroup) []string {
	found := []string{}
	for _, line := range strings.Split(group.Text(), "\n") {
		if marker, ok := strings.CutPrefix(strings.TrimSpace(line), "+"); ok {
			found = append(found, marker)
		}
	}
	return found
}

func (s source) typeName(expression ast.Expr) string {
	switch node := expression.(type) {
	case *ast.StructType:
		return "struct"
	case *ast.StarExpr:
		return "*" + s.typeName(node.X)
	case *ast.ArrayType:
		return "[]" + s.typeName(node.Elt)
	case *ast.MapType:
		return "map<" + s.typeName(node.Value) + ">"
	case *ast.SelectorExpr:
		return s.imported(node.X.(*ast.Ident).Name) + "." + node.Sel.Name
	case *ast.Ident:
		if node.IsExported() {
			return s.importPath + "." + node.Name
		}
		return node.Name
	}
	return "other"
}

func (s source) imported(name string) string {
	for _, spec := range s.Imports {
		importPath, _ := strconv.Unquote(spec.Path.Value)
		if (spec.Name != nil && spec.Name.Name == name) || (spec.Name == nil && path.Base(importPath) == name) {
			return importPath
		}
	}
	return name
}
