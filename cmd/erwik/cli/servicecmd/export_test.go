package servicecmd

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

const wantLiveness = `
          livenessProbe:
            httpGet: {port: http, path: "/health"}
            periodSeconds: 2
            timeoutSeconds: 3
            failureThreshold: 18
`

func TestExport(t *testing.T) {
	type spec = api.ServiceSpec
	for want, change := range map[string]func(*spec){
		"kind: HorizontalPodAutoscaler": func(*spec) {},
		"type: ClusterIP":               func(*spec) {},
		"type: LoadBalancer":            func(s *spec) { s.External = true },
		"kind: DaemonSet":               func(s *spec) { s.PerNode = true },
		"minReplicas: 1":                func(s *spec) { s.Min = 0 },
		"Seconds: 3600}":                func(s *spec) { s.Cooldown = "2h" },
		"{memory: 134217728, cpu: 2}":   func(s *spec) { s.CPUs = 2 },
		`name: "s3d"`:                   func(s *spec) { s.Name = "3d" },
		`"NO": "eWVz"`:                  func(s *spec) { s.Env = map[string]string{"NO": "yes"} },
		`- "$$(PORT)\n---\u0085"`:       func(s *spec) { s.Command = []string{"$(PORT)\n---\u0085"} },
		`"site=main hall" is left out`:  func(s *spec) { s.Prefer = map[string]string{"site": "main hall"} },
		"GracePeriodSeconds: 90":        func(s *spec) { s.Grace = "90s" },
		"GracePeriodSeconds: 120":       func(s *spec) { s.Timeout = "2m" },
		"30 s to finish its calls":      func(*spec) {},
		"hangs is not replaced":         func(*spec) {},
		wantLiveness:                    func(s *spec) { s.Check = "/health" },
		"name it with --image":          func(s *spec) { s.From = "https://git.example/shop" },
		"runs with the wasm driver":     func(s *spec) { s.Driver = "wasm" },
	} {
		s := api.DefaultServiceSpec()
		s.Name, s.From, s.Driver = "shop", "image:shop:1", "container"
		change(&s)
		manifests, notes, err := kubernetesManifests(api.Deployment{Spec: &s, Versions: []api.DeployedVersion{{Driver: s.Driver}}}, "")
		got := string(manifests) + strings.Join(notes, "\n")
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, want) {
			t.Errorf("want %s in:\n%s", want, got)
		}
	}
}
