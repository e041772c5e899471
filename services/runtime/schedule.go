package runtime

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/robfig/cron/v3"

	"github.com/erwik/erwik/internal/api"
)

// parseSchedule refuses time zones, because not all nodes may know them.
func parseSchedule(text string) (cron.Schedule, error) {
	if strings.Contains(text, "=") {
		return nil, errors.New("times are in UTC")
	}
	schedule, err := cron.ParseStandard(text)
	if err == nil && schedule.Next(time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)).IsZero() {
		return nil, errors.New("that day never comes")
	}
	return schedule, err
}

// toSunday matches a day of the week, or a range of them, that ends with Sunday as the seventh.
var toSunday = regexp.MustCompile(`^(?:([0-7]|mon|tue|wed|thu|fri|sat)-)?(?:7|sun)(?:/([1-9]))?$`)

// sundayAsZero rewrites a schedule in which Sunday is day 7, as crontab(5) allows. The parser does not take that.
func sundayAsZero(text string) string {
	fields := strings.Fields(text)
	if _, err := parseSchedule(text); err == nil || len(fields) != 5 {
		return text
	}
	var days []string
	for item := range strings.SplitSeq(fields[4], ",") {
		match := toSunday.FindStringSubmatch(strings.ToLower(item))
		if match == nil {
			days = append(days, item)
			continue
		}
		first, err := strconv.Atoi(cmp.Or(match[1], "7"))
		if err != nil {
			first = slices.Index(strings.Fields("sun mon tue wed thu fri sat"), match[1])
		}
		step, _ := strconv.Atoi(cmp.Or(match[2], "1"))
		for day := first; day <= 7; day += step {
			days = append(days, strconv.Itoa(day%7))
		}
	}
	fields[4] = strings.Join(days, ",")
	return strings.Join(fields, " ")
}

func (s *spec) checkSchedule() error {
	if s.Schedule == "" {
		return nil
	}
	if _, err := parseSchedule(s.Schedule); err != nil {
		return api.BadRequest("schedule", "%.200v; want five fields such as '30 4 * * 1', or @hourly, or '@every 10m'", err)
	}
	if s.Price > 0 {
		return api.BadRequest("price", "scheduled calls have no payer, so a service with --schedule must be free")
	}
	return nil
}

// timetable holds the next call of each service with a schedule. Every host keeps one, so that any can step in.
type timetable map[string]appointment

type appointment struct {
	text string
	at   time.Time
}

// nextCall counts intervals from a fixed time, so that hosts agree, and a restart delays nothing.
func nextCall(text string, now time.Time) time.Time {
	schedule, _ := parseSchedule(text) // a usable version has passed the check
	if every, ok := schedule.(cron.ConstantDelaySchedule); ok {
		return now.Truncate(every.Delay).Add(every.Delay).UTC()
	}
	return schedule.Next(now.UTC())
}

// call starts the calls that are due, and are this node's to make.
func (t timetable) call(r *Runtime, all map[string]deployment, hosts hostViews) {
	maps.DeleteFunc(t, func(name string, a appointment) bool {
		return all[name].Current == nil || all[name].Current.Spec.Schedule != a.text
	})
	now := time.Now()
	for name, d := range all {
		due, known := t[name]
		text := d.Current.Spec.Schedule
		if text == "" || known && (now.Before(due.at) || due.at.IsZero()) {
			continue
		}
		t[name] = appointment{text, nextCall(text, now)}
		if !known || !r.keepsTime(d.Current, hosts) {
			continue
		}
		if !r.background("schedule "+name, func() error { return r.callScheduled(d.Current, due.at) }) {
			r.logs.add(name, d.Current.ID, "erwik: a scheduled call is left out, because the last one is still open")
		}
	}
}

// keepsTime reports whether this node is the best-ranked host that can run a version.
func (r *Runtime) keepsTime(v *version, hosts hostViews) bool {
	for _, p := range r.rank(hosts, v) {
		if hosts[p.ID].misfit(v) == "" {
			return p.ID == r.self.String()
		}
	}
	return false
}

func (r *Runtime) callScheduled(v *version, at time.Time) error {
	ctx, cancel := context.WithTimeout(r.ctx, startTime+drainTime)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, cmp.Or(v.Spec.SchedulePath, "/"), http.NoBody)
	if err != nil {
		return err
	}
	request.Header.Set(api.ScheduleHeader, at.Format(time.RFC3339))
	w := &statusWriter{header: http.Header{}}
	r.cfg.Registry.Deliver(w, request, v.Spec.Name)
	r.logs.add(v.Spec.Name, v.ID, fmt.Sprintf("erwik: the scheduled call has got status %d", w.status))
	if w.status/100 != 2 {
		return fmt.Errorf("the call has got status %d", w.status)
	}
	return nil
}

// statusWriter keeps only the status of a response.
type statusWriter struct {
	header http.Header
	status int
}

func (w *statusWriter) Header() http.Header         { return w.header }
func (w *statusWriter) WriteHeader(status int)      { w.status = status }
func (w *statusWriter) Write(p []byte) (int, error) { return len(p), nil }
