package driver

import (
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

// variables returns the service's own, for a guest that sees its volume at a path.
func (p *Program) variables(port, volume string) map[string]string {
	if !p.Expand {
		return p.Env
	}
	if p.Volume == "" {
		volume = p.Env[DataVariable]
	}
	return Expand(p.Env, port, volume)
}

func (p *Program) environment(port, volume, node string) (env []string) {
	for name, value := range p.variables(port, volume) {
		env = append(env, name+"="+value)
	}
	return append(env, PortVariable+"="+port, "ERWIK_NODE="+node)
}
