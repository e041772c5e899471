package js

import "testing"

func TestEvaluateIsPure(t *testing.T) {
	for source, want := range map[string]string{
		"const f = (a, b) => [a + b] // sum": "[3]", "function g() {}": "", "function f() {}": "null",
		"const f = () => Date.now()": "error", "const f = () => Math.random()": "error",
		"const f = () => call('echo')": "error", "const f = () => 'x'.repeat(3e5)": "error",
	} {
		got, err := Evaluate(t.Context(), source, "f", []byte("[1, 2]"))
		if err != nil {
			got = "error"
		}
		if got != want {
			t.Errorf("%s: got %s (%v), want %s", source, got, err, want)
		}
	}
}
