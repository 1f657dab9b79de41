package stackfiles

import "strings"

// A Reference is another file that Compose reads for a file.
type Reference struct {
	Kind ReferenceKind
	// Path is as written, so it can be relative and have variables. It is "" if it was not read.
	Path string
	// IsOptional is set for an env file that need not exist.
	IsOptional bool
}

// A ReferenceKind is the key that names a file.
type ReferenceKind string

// The kinds.
const (
	Included  ReferenceKind = "include"
	Extended  ReferenceKind = "extends"
	EnvFile   ReferenceKind = "env_file"
	LabelFile ReferenceKind = "label_file"
)

// variableToken is that of composeVariables, which is printed among those of composeReferences.
const variableToken = "$"

// references takes the tokens of composeReferences. What only keywords show has no path, except the usual env file.
func references(tokens []string, found keywords) (all []Reference) {
	var kind ReferenceKind
	met := map[ReferenceKind]int{}
	for _, token := range tokens {
		switch key := ReferenceKind(token); {
		case token == variableToken:
		case key == Included, key == Extended, key == EnvFile, key == LabelFile:
			kind = key
			met[key]++
		case strings.HasPrefix(token, "required:"):
			if len(all) > 0 {
				all[len(all)-1].IsOptional = true
			}
		case kind == EnvFile && yamlFiles().MatchString(token): // the entry of include after one with an env_file
			all = append(all, Reference{Kind: Included, Path: token})
		case len(token) > 1:
			all = append(all, Reference{Kind: kind, Path: token})
		case kind == EnvFile && met[Included] > 0: // which may be such an entry too
			all = append(all, Reference{Kind: Included})
		default:
			all = append(all, Reference{Kind: kind})
		}
	}
	if met[EnvFile] == 0 && found.usualEnvFiles > 0 {
		all, met[EnvFile] = append(all, Reference{Kind: EnvFile, Path: ".env"}), found.usualEnvFiles
	}
	for _, kind := range []ReferenceKind{Included, Extended, EnvFile, LabelFile} {
		if met[kind] < found.references[kind] {
			all = append(all, Reference{Kind: kind})
		}
	}
	return all
}
