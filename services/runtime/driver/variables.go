package driver

import (
	"cmp"
	"maps"
	"regexp"
	"strings"
)

const (
	// DataVariable names the volume to a guest.
	DataVariable = "DATA_DIR"
	// PortVariable names the port at which it must listen.
	PortVariable = "PORT"
)

// reference matches a variable that is expanded. All other dollar signs stay, as those of a password's hash must.
var reference = regexp.MustCompile(`\$(?:(?:DATA_DIR|PORT)\b|\{(?:DATA_DIR|PORT)\})`)

// Expand returns a copy of an environment with the port and the volume in place of their variables. A variable whose
// value is empty stays as it is.
func Expand(env map[string]string, port, volume string) map[string]string {
	values := map[string]string{PortVariable: port, DataVariable: volume}
	expanded := maps.Clone(env)
	for name, value := range env {
		expanded[name] = reference.ReplaceAllStringFunc(value, func(variable string) string {
			if text := values[strings.Trim(variable, "${}")]; text != "" {
				return text
			}
			return variable
		})
	}
	return expanded
}

// Refers reports whether any value of an environment has a variable that Expand knows.
func Refers(env map[string]string, variable string) bool {
	for _, value := range env {
		for _, found := range reference.FindAllString(value, -1) {
			if strings.Trim(found, "${}") == variable {
				return true
			}
		}
	}
	return false
}

// OwnVariables is [Expand] for an env that may set DATA_DIR itself. In that value, $DATA_DIR is the volume; in all
// others, it is that value. Beside a volume, an empty DATA_DIR is left out, so that the program keeps its own default.
func OwnVariables(env map[string]string, port, volume string) map[string]string {
	own := Expand(env, port, volume)[DataVariable]
	expanded := Expand(env, port, cmp.Or(own, volume))
	if own != "" {
		expanded[DataVariable] = own
	} else if volume != "" {
		delete(expanded, DataVariable)
	}
	return expanded
}

// variables returns the service's own, for a guest that sees its volume at a path. That is DATA_DIR, unless they set it.
func (p *Program) variables(port, volume string) map[string]string {
	if p.Volume == "" {
		volume = ""
	}
	env := make(map[string]string)
	maps.Copy(env, p.Env)
	if p.Expand {
		env = OwnVariables(env, port, volume)
	}
	switch own, isSet := p.Env[DataVariable]; {
	case volume == "":
	case !isSet:
		env[DataVariable] = volume
	case own == "":
		delete(env, DataVariable)
	}
	return env
}

func (p *Program) environment(port, volume, node string) (env []string) {
	for name, value := range p.variables(port, volume) {
		env = append(env, name+"="+value)
	}
	return append(env, PortVariable+"="+port, "ERWIK_NODE="+node)
}
