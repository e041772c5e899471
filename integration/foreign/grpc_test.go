//go:build foreign

package foreign

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestGRPC runs grpc-go's interoperability tests through the gateways of a host and of another node.
func TestGRPC(t *testing.T) {
	t.Parallel()
	program := installed(t, "grpc/interop")
	client := func(service string, args ...string) string {
		out, _ := exec.Command(program, append([]string{"-authority", service + ".service.erwik"}, args...)...).CombinedOutput()
		return string(out)
	}
	await := func(want, service string, args ...string) {
		t.Helper()
		timing.Eventually(t, service, func() error { return harness.Holds(client(service, args...), want) })
	}
	cert, key := harness.SelfSigned(t)
	host := harness.NewNode(t, "host", "--runtime", "process", "--tls-cert", cert, "--tls-key", key).Start().AwaitReady()
	other := harness.NewNode(t, "other", "--join", host.Address, "--tls-cert", cert, "--tls-key", key).Start().AwaitReady()

	address := harness.FreePort(t)
	port := address[strings.LastIndexByte(address, ':')+1:]
	server := exec.Command(program, "serve")
	server.Env = []string{"PORT=" + port}
	harness.StartProgram(t, server)
	const health = "/grpc.health.v1.Health/Check"
	host.Command("service", "register", "registered", "--node", "http://"+host.Address,
		"--address", ":"+port, "--protocol", "h2c", "--check", "http:"+health)
	host.AwaitOperator("run", harness.SourceDir(t, "empty", ""), "--name", "deployed", "--driver", "process",
		"--command", program+" serve", "--protocol", "h2c")
	for _, service := range []string{"registered", "deployed"} {
		for _, n := range []*harness.Node{host, other} {
			await("OK <nil>", service, "call", n.Address)
			harness.WantText(t, client(service, "test", n.Address), "passed")
			harness.WantText(t, client(service, "-tls", "test", n.Address), "passed")
		}
	}
	harness.WantText(t, client("misspelt", "call", host.Address), "Unimplemented", `there is no service "misspelt"`)
	harness.WantText(t, client("", "-authority", host.Address, "call", host.Address), "Unimplemented", "set the call's authority")
	var instances api.InstanceList
	harness.NoError(t, host.Get("services/deployed", &instances))
	harness.WantText(t, client("deployed", "test", instances.Items[0].Address), "passed")

	host.AddUser("ann", "editor")
	host.MustOperate("credit", "enable")
	host.MustOperate("credit", "grant", "ann", "3")
	ann := host.Administer("user", "token", "ann", "--spend", "10")
	host.MustOperate("redeploy", "deployed", "--price", "2", "--check", health)
	harness.WantText(t, client("deployed", "-token", ann, "fail", host.Address), "Unimplemented")
	harness.WantText(t, client("deployed", "-token", ann, "call", host.Address), "OK <nil>")
	harness.WantText(t, client("deployed", "-token", ann, "call", host.Address), "ResourceExhausted", "no_credit")

	host.AddUser("cleo", "admin")
	host.Restrict("/", "users", "users")
	await("PermissionDenied", "registered", "call", other.Address)
	await("OK <nil>", "registered", "-token", ann, "call", other.Address)
}
