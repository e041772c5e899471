//go:build foreign && nightly

package foreign

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// kubernetes is a real cluster of one machine, in namespaces of its own; see testdata/kubernetes.sh.
type kubernetes struct {
	t      *testing.T
	script string
	dir    string // in which commands run; it has the chart where the repository has it
	env    []string
	token  string // of a reader of the wiki
}

func newKubernetes(t *testing.T) *kubernetes {
	script, err := filepath.Abs("testdata/kubernetes.sh")
	harness.NoError(t, err)
	dir, err := os.MkdirTemp("", "erwik-kube-") // not t.TempDir: sockets need a short path
	harness.NoError(t, err)
	k := &kubernetes{t: t, script: script, dir: dir}
	k.env = append(os.Environ(), "CLUSTER_NAME="+filepath.Base(dir), "CLUSTER_DIR="+dir+"/cluster")
	t.Cleanup(func() {
		if t.Failed() {
			out, _ := k.try(`kubectl get pods,pvc; kubectl get events | tail -20
				for pod in $(kubectl get pods -o name); do kubectl logs $pod --all-containers --prefix --tail 30; done`)
			t.Log(out)
		}
		if out, err := k.call("down"); err != nil {
			t.Errorf("end the cluster: %v: %s", err, out)
			return
		}
		harness.NoError(t, os.RemoveAll(dir))
	})
	harness.NoError(t, os.CopyFS(dir+"/deploy/helm", os.DirFS("../../deploy/helm")))
	for _, args := range [][]string{{"up"}, {"image", "registry.example/erwik:1", harness.Binary()}} {
		if out, err := k.call(args...); err != nil {
			t.Fatalf("kubernetes.sh %s: %v. As root: make nightly-kubernetes\n%s", args[0], err, out)
		}
	}
	k.must("kubectl label namespace default pod-security.kubernetes.io/enforce=restricted")
	return k
}

func (k *kubernetes) call(args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", append([]string{k.script}, args...)...)
	cmd.Dir, cmd.Env, cmd.WaitDelay = k.dir, k.env, time.Second
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// try runs shell commands inside the cluster's network, until one fails.
func (k *kubernetes) try(commands string) (string, error) {
	return k.call("run", "bash", "-ec", commands)
}

func (k *kubernetes) must(commands string) string {
	k.t.Helper()
	began := time.Now()
	out, err := k.try(commands)
	if err != nil {
		k.t.Fatalf("%s\n%v: %s", commands, err, out)
	}
	k.t.Logf("%.0f s: %s", time.Since(began).Seconds(), commands)
	return out
}

// await repeats commands until they succeed, and their output matches. It returns the submatches.
func (k *kubernetes) await(commands, pattern string) (match []string) {
	k.t.Helper()
	timing.Within(k.t, 2*timing.Patience, commands+" prints "+pattern, func() error {
		out, err := k.try(commands)
		match = regexp.MustCompile(pattern).FindStringSubmatch(out)
		if err != nil || match == nil {
			return errors.Join(err, errors.New(out))
		}
		return nil
	})
	return match
}

// guide returns the commands below a heading of docs/operate/kubernetes.md.
func (k *kubernetes) guide(heading string) (commands string) {
	k.t.Helper()
	text, err := os.ReadFile("../../docs/operate/kubernetes.md")
	harness.NoError(k.t, err)
	_, section, _ := strings.Cut(string(text), "\n### "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n##")
	for _, block := range regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(section, -1) {
		commands += block[1]
	}
	if commands == "" {
		k.t.Fatalf("the guide has no commands below %q", heading)
	}
	return commands
}

func podURL(pod int) string {
	return fmt.Sprintf("http://wiki-%d.wiki-nodes.default.svc.cluster.local:8000", pod)
}

// awaitWhole waits until each pod serves the closed page to its reader only, takes part in git, and is well.
func (k *kubernetes) awaitWhole(pods int, step string) {
	k.t.Helper()
	k.await(fmt.Sprintf("echo %q | kubectl exec -i wiki-0 -- /erwik page put Step -", step), "")
	for pod := range pods {
		url := podURL(pod)
		k.await(fmt.Sprintf("curl -sS -m 5 -H 'Authorization: Bearer %s' %s/Staff/Plan.md", k.token, url), "^closed text")
		harness.NoError(k.t, harness.Holds(k.must("curl -sS -o /dev/null -w '%{http_code}' "+url+"/Staff/Plan.md"), "40"))
		k.await(fmt.Sprintf("rm -rf clone; git -c 'http.extraHeader=Authorization: Bearer %s' clone -q %s/wiki.git clone; cat clone/Step.md", k.token, url), step)
		k.await(fmt.Sprintf("kubectl exec wiki-%d -- /erwik doctor", pod), "all is well")
	}
}

// loseVolumes replaces the volumes of pods by empty ones.
func (k *kubernetes) loseVolumes(pods ...string) {
	k.t.Helper()
	k.must("kubectl delete pvc --wait=false data-" + strings.Join(pods, " data-") + "\nkubectl delete pod " + strings.Join(pods, " "))
	for _, pod := range pods {
		k.await("kubectl wait --for=condition=Ready --timeout=10s pod/"+pod, "")
	}
}

// deadNodes waits until a pod lists so many nodes that it cannot reach, and returns their names.
func (k *kubernetes) deadNodes(pod string, count int) (names []string) {
	k.t.Helper()
	timing.Eventually(k.t, fmt.Sprint(pod, " lists ", count, " dead nodes"), func() error {
		var rows []harness.NodeRow
		out, err := k.try("kubectl exec " + pod + " -- /erwik network nodes --json")
		if err := errors.Join(err, json.Unmarshal([]byte(out), &rows)); err != nil {
			return err
		}
		names = nil
		for _, r := range rows {
			if r.State != "alive" && r.State != "self" {
				names = append(names, r.Name)
			}
		}
		if len(names) != count || len(rows) != count+3 {
			return errors.New(out)
		}
		return nil
	})
	return names
}

func (k *kubernetes) awaitBackups() {
	for pod := range 3 {
		k.await(fmt.Sprintf("kubectl exec wiki-%d -- /erwik doctor", pod), `/backups/erwik-\S+ is .* old`)
	}
}

func (k *kubernetes) install() {
	k.must(k.guide("Install"))
	for _, host := range []string{"wiki", "wiki.default", "wiki.default.svc", "wiki.default.svc.cluster.local"} {
		k.await("curl -sS -m 5 http://"+host+":8000/", "has no accounts yet") // and not that the name is foreign
	}
	k.await("kubectl exec wiki-0 -- /erwik status --json | jq '.voters | length'", "^3")
	k.must(`echo closed text | kubectl exec -i wiki-0 -- /erwik page put Staff/Plan -
		kubectl exec wiki-0 -- /erwik access set / --read everyone --write everyone
		kubectl exec wiki-0 -- /erwik user add ann --role admin`)
	k.await("kubectl exec wiki-0 -- /erwik access set Staff --read users --write users --yes", "")
	k.token = strings.TrimSpace(k.must("kubectl exec wiki-0 -- /erwik user token ann 2>/dev/null"))
	k.awaitWhole(3, "installed")
}

func (k *kubernetes) loseTwoVolumes() {
	k.loseVolumes("wiki-0", "wiki-1")
	for pod := range 2 { // a pod that is ready has not founded a wiki of its own
		save := `curl -sS -m 5 -o /dev/null -w '%{http_code}' -X PUT --json '{"text": "x"}' ` + podURL(pod) + "/-/api/v1/pages/Staff/Plan"
		harness.NoError(k.t, harness.Holds(k.await(save, `^\d+$`)[0], "401")) // DNS may still have the old address
	}
	for _, name := range k.deadNodes("wiki-2", 2) {
		k.await(strings.Replace(k.guide("After a lost volume"), "wiki-0~abcd", name, 1), "forgotten")
	}
	k.await("kubectl exec wiki-2 -- /erwik doctor || true", "network recover")
	k.must(k.guide("After most volumes are lost"))
	k.awaitWhole(3, "two volumes were lost")
}

func (k *kubernetes) loseAllVolumes() {
	k.loseVolumes("wiki-0", "wiki-1", "wiki-2")
	file := k.await("kubectl exec wiki-0 -- /erwik doctor || true", `does not know, such as (\S+\.backup)`)[1]
	k.must(regexp.MustCompile(`erwik-\S+\.backup`).ReplaceAllString(k.guide("Restore"), file))
	k.awaitWhole(3, "restored from the claim")
}

func (k *kubernetes) restoreFromFile() {
	commands := slices.Collect(strings.Lines(k.guide("Restore")))
	commands[3] = k.guide("Restore from your own machine")
	k.must(strings.Join(commands, ""))
	k.awaitWhole(3, "restored from a file")
}

// TestKubernetesGuide runs the commands of docs/operate/kubernetes.md, and the disasters that they are for.
//
//suite:kubernetes
func TestKubernetesGuide(t *testing.T) {
	k := newKubernetes(t)
	k.install()
	k.must(k.guide("Back up"))
	k.awaitBackups()
	k.loseTwoVolumes()
	k.awaitBackups() // those of the new pods are the newest
	k.loseAllVolumes()
	k.restoreFromFile()
	k.must(k.guide("Remove a node"))
	k.awaitWhole(2, "a node was removed")

	k.must(`helm install other deploy/helm/erwik --wait --set image=registry.example/erwik:1,replicas=1 \
		--set 'args={--site=Our wiki},podSecurityContext.runAsUser=1000680000'`) // as OpenShift assigns them
	k.await("curl -sS -m 5 http://other:8000/", "Our wiki")
}
