package effects_test

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

const (
	sendInterval = 60 * time.Millisecond
	// sendsPerMove keeps a slow machine from getting more work than a fast one.
	sendsPerMove = 6
)

// appJob is a job that Belfry has accepted.
type appJob struct {
	form    callForm
	name    string
	run     string
	change  string // of the latest deploy when it was sent
	release int    // that all executors of its service had then

	isSignaled  bool
	isCompleted bool
	isReported  bool // as failed or stuck
}

func (j *appJob) String() string {
	return fmt.Sprintf("%s, %s's %s(%s), %s,", j.name, j.form.service, j.form.task, j.form.argument, j.run)
}

func (j *appJob) isOpen() bool { return !j.isCompleted && !j.isReported }

// send enqueues a job with the request of a task's enqueue.
func (r *rollout) send(form callForm) {
	job := &appJob{form: form, name: fmt.Sprint("job-", len(r.jobs)), change: r.change}
	if form.service == r.shop.live.Service && !r.shop.live.IsBroken {
		job.release = r.shop.live.Number
	}

	data := fields{"job": job.name}
	if form.argument != "" {
		data[form.argument] = form.argument
	}

	request := fields{"name": job.name, "function": appModule + "." + form.task, "after": "0s", "data": data}
	item, err := try[api.Meta](r.node, "item.create", request)
	if err != nil {
		r.finding(ruleAccepted, r.change, err.Error())
		return
	}

	job.run = eventlog.RunOfItem(item.ID)
	r.jobs = append(r.jobs, job)
}

func (r *rollout) sendAll(forms []callForm) {
	for _, form := range forms {
		r.send(form)
	}
}

func (r *rollout) drawForms(forms []callForm, count int) (drawn []callForm) {
	for range count {
		drawn = append(drawn, forms[r.rand.IntN(len(forms))])
	}
	return drawn
}

// keepSending sends jobs in the background, and owns r.jobs and r.findings until stop returns. stop sends the remaining
// jobs at once, so that timing does not change later draws.
func (r *rollout) keepSending(sendable []callForm) (stop func()) {
	forms := r.drawForms(slices.Concat(sendable, r.crm.live.forms()), sendsPerMove)
	stopped := make(chan struct{})

	var sender sync.WaitGroup
	sender.Go(func() {
		for _, form := range forms {
			r.send(form)

			select {
			case <-stopped:
			case <-time.After(sendInterval):
			}
		}
	})

	return func() {
		close(stopped)
		sender.Wait()
	}
}

// work signals a third of the waiting runs, and sends jobs to both services. At least one of them will wait.
func (r *rollout) work(sendable []callForm) {
	for _, job := range r.jobs {
		if r.rand.IntN(3) == 0 {
			r.signal(job)
		}
	}

	r.send(sendable[orderTask])
	r.sendAll(r.drawForms(sendable, 2))
	r.sendAll(r.crm.live.forms())
	r.awaitQueue()
}

// awaitQueue lets the queued jobs meet the present executors. Some may have to wait for a later move, so it only waits for
// a job behind them that every release can run.
func (r *rollout) awaitQueue() {
	sent := len(r.jobs)
	r.send(callForm{service: r.shop.live.Service, task: r.shop.live.Tasks[mailTask].Name})
	r.settle(r.jobs[sent:])
}

func (r *rollout) signal(job *appJob) {
	if !job.form.waits || job.isSignaled {
		return
	}
	job.isSignaled = true

	_, err := try[any](r.node, "run.signal", fields{"id": job.run, "name": "go"})
	if err != nil && !hasEnded(r.runOf(job)) { // settle reports an early end
		r.t.Fatal(err)
	}
}

func (r *rollout) jobsOf(forms []callForm) []*appJob {
	return slices.DeleteFunc(slices.Clone(r.jobs), func(job *appJob) bool { return !slices.Contains(forms, job.form) })
}

func (r *rollout) finish(jobs []*appJob) {
	for _, job := range jobs {
		r.signal(job)
	}
	r.settle(jobs)
}

// settle waits until each job has ended or needs its signal. It reports those that fail or are stuck.
func (r *rollout) settle(jobs []*appJob) {
	deadline := time.Now().Add(patience(r.t))

	for _, job := range jobs {
		if !job.isOpen() {
			continue
		}

		needsSignal := func(run api.Run) bool { return waitsForSignal(run) && !job.isSignaled }
		var run api.Run
		pollUntil(deadline, func() bool {
			run = r.runOf(job)
			return hasEnded(run) || needsSignal(run)
		})

		job.isCompleted = run.Status == api.Completed
		if !job.isCompleted && !needsSignal(run) {
			job.isReported = true
			r.finding(ruleJobEnds, r.change, fmt.Sprintf("%s is %s: %s", job, run.Status, causeOf(run)))
		}
	}
}

// runOf also describes an item that has not begun, and so has no run.
func (r *rollout) runOf(job *appJob) api.Run {
	run, err := try[api.Run](r.node, "run.get", fields{"id": job.run})
	if err == nil {
		return run
	}

	item := ask[api.Item](r.node, "item.get", fields{"id": eventlog.ItemOfRun(job.run)})
	return api.Run{Status: api.Queued, Held: item.Held}
}

func causeOf(run api.Run) string {
	if run.Error != nil {
		return run.Error.Type + ": " + run.Error.Message
	}
	return fmt.Sprintf("held by %+v, waiting for %+v", run.Held, run.Waiting)
}

// pollUntil is wait.Until for a test that continues after the deadline.
func pollUntil(deadline time.Time, holds func() bool) bool {
	for !holds() {
		if time.Now().After(deadline) {
			return false
		}
		time.Sleep(15 * time.Millisecond)
	}
	return true
}
