//go:build network

package network

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// This file has the part of TestChaos that sends jobs through two services, on kept subjects:
//
//	jobs.new → first → jobs.half → second → jobs.done
//
// Each service appends the ID of its call to the job.

// firstService fails the first attempt of some jobs, and all attempts of those whose number ends in 0.
const firstService = `function handle(r) {
	if (r.body.endsWith("0x") || r.body.endsWith("3x") && r.headers["erwik-attempt"] == 1) return {status: 422, body: "no"}
	return r.body + " " + r.headers["erwik-call-id"]
}`

const secondService = `function handle(r) { return r.body + " " + r.headers["erwik-call-id"] }`

// deployFlow returns when each node has a cursor, since a flow owes nothing for earlier messages.
func (c *chaos) deployFlow() {
	c.administer("topic", "keep", "jobs.>")
	c.administer("topic", "keep", "dead.>")
	c.administer("run", harness.SourceDir(c.T, "a.js", secondService), "--name=second", "--min=2", "--on=jobs.half", "--to=jobs.done")
	c.administer("run", harness.SourceDir(c.T, "a.js", firstService), "--name=first", "--min=2", "--on=jobs.new", "--to=jobs.half")
	harness.AwaitEqual(c.T, c.nodes...)
	for _, n := range c.nodes {
		probe := "probe-" + n.Name
		timing.Eventually(c.T, n.Name+" does a job", func() error {
			_, _, publishErr := c.request(n, c.token, "POST", "/-/api/v1/topics/jobs.new", probe)
			done, err := c.outcomes(n, "jobs.done")
			if len(done[probe]) == 0 {
				return errors.Join(errors.New("no result"), publishErr, err)
			}
			return nil
		})
	}
}

func (c *chaos) submit(o *operation) error {
	o.oneCopy = true // its result may have no copy yet
	_, _, err := c.request(o.node, c.token, "POST", "/-/api/v1/topics/jobs.new", o.name())
	return err
}

// outcomes returns the kept messages of a subject by job, each as the IDs of the calls that it has passed.
func (c *chaos) outcomes(n *harness.Node, subject string) (map[string][][]string, error) {
	replayed, err := c.replay(n, subject)
	all := make(map[string][][]string)
	for _, m := range replayed {
		words := strings.Split(m.Data, " ")
		all[words[0]] = append(all[words[0]], words[1:])
	}
	return all, err
}

// ownJobsAreDone checks the jobs that a node has received.
func (c *chaos) ownJobsAreDone(n *harness.Node) error {
	done, doneErr := c.outcomes(n, "jobs.done")
	dead, deadErr := c.outcomes(n, "dead.*")
	own := slices.DeleteFunc(c.recorded("job"), func(o operation) bool { return o.node != n })
	return errors.Join(doneErr, deadErr, checkEnds(own, done, dead))
}

func (c *chaos) jobsAreDone(n *harness.Node, all []operation) error {
	done, doneErr := c.outcomes(n, "jobs.done")
	dead, deadErr := c.outcomes(n, "dead.*")
	if err := errors.Join(doneErr, deadErr); err != nil {
		return err
	}
	return errors.Join(checkEnds(all, done, dead), checkResults(all, done))
}

// checkEnds checks that each acknowledged job has a result or a dead letter.
func checkEnds(jobs []operation, done, dead map[string][][]string) error {
	for _, o := range jobs {
		if o.promised() && len(done[o.name()])+len(dead[o.name()]) == 0 {
			return fmt.Errorf("%v has neither a result nor a dead letter", o)
		}
	}
	return nil
}

// checkResults checks that each result belongs to a job that can succeed, and has passed both services. A job may be
// repeated, but a service must be able to tell: its ID stays, and no other job has that ID.
func checkResults(jobs []operation, done map[string][][]string) error {
	owners := make(map[string]string)
	for job, results := range done {
		if strings.HasPrefix(job, "probe-") {
			continue
		}
		if strings.HasSuffix(job, "0x") || !slices.ContainsFunc(jobs, func(o operation) bool { return o.name() == job }) {
			return fmt.Errorf("%q cannot have a result, but has %q", job, results)
		}
		for _, ids := range results {
			if len(ids) != 2 || ids[0] != results[0][0] {
				return fmt.Errorf("%s has the call IDs %q", job, results)
			}
			for _, id := range ids {
				if other, taken := owners[id]; taken && other != job {
					return fmt.Errorf("%s and %s have the call ID %s", job, other, id)
				}
				owners[id] = job
			}
		}
	}
	return nil
}
