//go:build foreign && deploy

package foreign

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// controlPlane is a Kubernetes API server without nodes. Its namespace "team" enforces the restricted Pod Security level.
type controlPlane struct {
	*engine
	prefix []string // of a command that reaches it
}

func newControlPlane(t *testing.T, e *engine) controlPlane {
	w, dir := harness.NewNetwork(t, "kube"), t.TempDir()
	cert, key := harness.SelfSigned(t)
	signer := filepath.Join(dir, "signer.pem")
	e.must("openssl", "genrsa", "-out", signer, "2048")
	startDaemon(w, "kube", "etcd", "--data-dir", dir+"/etcd")
	startDaemon(w, "kube", "kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", "--advertise-address="+w.IP("kube"),
		"--tls-cert-file="+cert, "--tls-private-key-file="+key, "--service-cluster-ip-range=10.96.0.0/24",
		"--service-account-key-file="+signer, "--service-account-signing-key-file="+signer, "--service-account-issuer=https://localhost",
		"--token-auth-file="+harness.PlainFile(t, "test,admin,1,system:masters"))
	c := controlPlane{e, []string{"netns", "exec", w.Namespace("kube"), "env", "-i", "PATH=" + os.Getenv("PATH"), "HOME=" + dir}}
	c.kubectl("config", "set-cluster", "test", "--server=https://localhost:6443", "--certificate-authority="+cert)
	c.kubectl("config", "set-credentials", "admin", "--token=test")
	c.kubectl("config", "set-context", "test", "--cluster=test", "--user=admin", "--namespace=team")
	c.kubectl("config", "use-context", "test")
	timing.Eventually(t, "the API server is ready", func() error {
		_, err := c.try("ip", c.command("kubectl", "get", "--raw=/readyz")...)
		return err
	})
	c.kubectl("create", "namespace", "team")
	c.kubectl("label", "namespace", "team", "pod-security.kubernetes.io/enforce=restricted", "pod-security.kubernetes.io/warn=restricted")
	timing.Eventually(t, "an unrestricted workload draws a warning", func() error {
		out, _ := c.try("ip", c.command("kubectl", "create", "deployment", "open", "--image=x", "--dry-run=server")...)
		return harness.Holds(out, "would violate PodSecurity")
	})
	return c
}

func (c controlPlane) command(args ...string) []string { return slices.Concat(c.prefix, args) }

func (c controlPlane) kubectl(args ...string) string {
	c.t.Helper()
	return c.must("ip", append(c.command("kubectl", "--warnings-as-errors"), args...)...)
}

func (c controlPlane) helm(args ...string) string {
	c.t.Helper()
	return c.must("ip", append(c.command("helm"), args...)...)
}

// validate returns the kinds in the manifests, if the API server accepts them without a warning.
func (c controlPlane) validate(manifests string) string {
	c.t.Helper()
	return c.kubectl("create", "--dry-run=server", "--validate=strict", "-f", harness.PlainFile(c.t, manifests), "-o", "jsonpath={.kind} ")
}

func (c controlPlane) secret(name, key string) string {
	return c.kubectl("get", "secret", name, "-o", "go-template={{base64decode .data."+key+"}}")
}

func (c controlPlane) checkChart() {
	chart := []string{"wiki", "deploy/helm/erwik", "--set=image=erwik"}
	for values, kinds := range map[string]string{
		"replicas=1": "PodDisruptionBudget Secret Service Service StatefulSet",
		"replicas=1,backup.claim=own,backup.messages=true,restore.file=a.backup,restore.endLogins=true": "StatefulSet",
		"existingSecret=own,podSecurityContext.fsGroup=null":                                            "Budget Service",
		"storage.className=gp3,ingress.host=wiki.test,ingress.className=a,ingress.tlsSecret=tls":        "StatefulSet Ingress",
	} {
		harness.NoError(c.t, harness.Holds(c.validate(c.helm(append([]string{"template", "--set", values}, chart...)...)), kinds))
	}
	harness.NoError(c.t, harness.Holds(c.helm(append([]string{"template", "--set=meshSite=main hall"}, chart...)...), `"--mesh-site=main hall"`))
	c.helm(append([]string{"install"}, chart...)...)
	secret := c.secret("wiki", "secret")
	c.helm(append([]string{"upgrade", "--set=args={--site=Our wiki}"}, chart...)...)
	harness.NoError(c.t, harness.Holds(c.secret("wiki", "secret"), secret))
}

// checkImage runs the image as the chart does, under a user id as OpenShift assigns them. TestKubernetesGuide has the rest.
func (c controlPlane) checkImage() {
	volume := c.t.TempDir()
	harness.NoError(c.t, os.Chmod(volume, 0o770)) // as fsGroup does
	c.must("docker", "run", "--detach", "--name=wiki-0", "--publish=127.0.0.1:8100:8000", "--no-healthcheck",
		"--user=1000680000:0", "--read-only", "--cap-drop=ALL", "--security-opt=no-new-privileges",
		"--volume", volume+":/data", "--env=ERWIK_DATA=/data/node", "erwik")
	c.node("wiki-0", "8100").AwaitBody("/-/readyz", "200 ")
	c.must("docker", "exec", "wiki-0", "/erwik", "user", "ls")
	for _, file := range []string{"LICENSE", "NOTICES"} {
		c.must("docker", "cp", "wiki-0:/"+file, c.t.TempDir())
	}
}

func (c controlPlane) checkExport() {
	source := harness.SourceDir(c.t, "Dockerfile", "FROM scratch\nCOPY server /\nSTOPSIGNAL KILL\nCMD [\"/server\"]",
		"service.toml", "env = {ANY = 1, NO = 'a: b'}\nprefer = {site = 'on'}\ncheck = '/'\nsidecars = [{command = ['/server', 'helper']}]")
	c.must("gcc", "-static", "-o", source+"/server", "integration/foreign/testdata/runtime/server.c")
	c.must("docker", "build", "-t", "shop", source)
	n := c.host("8000")
	n.MustOperate("run", "image:shop", "--file", source+"/service.toml", "--external", "--stateful")
	n.MustOperate("run", "image:shop", "--name", "3d", "--per-node", "--env", "ANY=1")
	for name, kinds := range map[string]string{"shop": "Secret Deployment HorizontalPodAutoscaler Service", "3d": "Secret DaemonSet Service"} {
		manifests := strings.ReplaceAll(n.MustOperate("service", "export", name, "--kubernetes"), "note:", "#")
		harness.NoError(c.t, harness.Holds(c.validate(manifests), kinds))
	}
	n.Stop()
}

//suite:deploy
func TestInstallOnKubernetes(t *testing.T) {
	e := newEngine(t)
	e.must("install", "-D", harness.Binary(), "bin/erwik")
	e.must("make", "--old-file=build", "--old-file=web-libs", "image")
	c := newControlPlane(t, e)
	c.checkChart()
	c.checkImage()
	c.checkExport()
}
