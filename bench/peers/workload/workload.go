// Package workload holds what the Go programs share: the command line that goakt_bench expects of a
// peer, and the published workloads as far as they do not depend on an actor system.
//
// Each program runs with Go's defaults: one scheduler thread per CPU and GOGC=100. Messages are one
// shared pointer that is sent again and again, the cheapest that both systems offer; ours constructs
// every message anew.
package workload

import (
	"fmt"
	"os"
	"runtime"
	"slices"
	"sync"
	"time"
)

// Tells is the usual number of messages of a local workload.
const Tells = 2_000_000

// Run is one execution of one workload.
type Run struct {
	name  string
	quick bool
}

// Workload is one row of the published table.
type Workload struct {
	Name string
	Body func(*Run)
}

// Main executes `PROGRAM --list` and `PROGRAM WORKLOAD [--quick]`. The second process of the remote
// workloads is `PROGRAM --far MODE`; it calls far and ends with its standard input.
func Main(workloads []Workload, far func(f *Far, mode string)) {
	arguments := os.Args[1:]
	if len(arguments) == 0 {
		Fail("usage: --list | WORKLOAD [--quick]")
	}
	switch arguments[0] {
	case "--list":
		for _, w := range workloads {
			fmt.Println(w.Name)
		}
		return
	case farOption:
		serve(far, arguments[1])
		return
	}
	index := slices.IndexFunc(workloads, func(w Workload) bool { return w.Name == arguments[0] })
	if index < 0 {
		Fail("unknown workload: " + arguments[0])
	}
	startWithLargeStacks()
	run := &Run{name: arguments[0], quick: slices.Contains(arguments, "--quick")}
	workloads[index].Body(run)
}

// startWithLargeStacks makes the runtime start goroutines with 4 KiB of stack instead of 2 KiB. It
// learns the size from the goroutines that it finds at each collection, so a real server gets there
// by itself; in a process with hardly any, each turn of a Proto.Actor actor would grow its stack.
func startWithLargeStacks() {
	never := make(chan int)
	for range 64 {
		go func() {
			var frame [2048]byte
			frame[<-never] = 1
			runtime.KeepAlive(&frame)
		}()
	}
	runtime.Gosched()
	runtime.GC()
}

// Fail ends the process: a benchmark cannot continue after an error.
func Fail(reason any) {
	fmt.Fprintln(os.Stderr, reason)
	os.Exit(1)
}

// Must fails unless err is nil.
func Must(err error) {
	if err != nil {
		Fail(err)
	}
}

// Count returns the full count of a workload, or a twentieth of it in a smoke run.
func (r *Run) Count(full int) int {
	if r.quick {
		return (full + 19) / 20
	}
	return full
}

// Report prints a figure. An empty metric names the main figure of the workload.
func (r *Run) Report(metric string, value float64, unit string) {
	name := r.name
	if metric != "" {
		name += "." + metric
	}
	fmt.Printf("%s %.9g %s\n", name, value, unit)
}

// Counter is the state of one sink: it counts messages whose handler runs.
type Counter struct {
	expected *int
	seen     int
	finished *sync.WaitGroup
}

// Count is called by the sink's handler for each message.
func (c *Counter) Count() {
	c.seen++
	if c.seen == *c.expected {
		c.seen = 0
		c.finished.Done()
	}
}

// Tell measures messages per second from producers to sinks. spawn starts sink i, which counts in
// counter. send sends count messages in turn to the sinks first, first + step, first + 2 step, ...;
// the loop belongs to the program so that no indirect call is added to each message.
func (r *Run) Tell(messages, producers, sinks int, spawn func(i int, counter *Counter),
	send func(first, step, count int)) {
	var finished sync.WaitGroup
	perSink := 0
	for i := range sinks {
		spawn(i, &Counter{expected: &perSink, finished: &finished})
	}
	pass := func(total int) float64 {
		perSink = total / sinks
		finished.Add(sinks)
		start := time.Now()
		for p := range producers {
			go send(p%sinks, producers, perSink*sinks/producers)
		}
		finished.Wait()
		return float64(perSink*sinks) / time.Since(start).Seconds()
	}
	pass(r.Count(messages) / 10)
	r.Report("", pass(r.Count(messages)), "msg/s")
}

// Ask measures the time of one question. The mean comes from a loop without clock reads, the
// percentiles from a second one.
func (r *Run) Ask(ask func()) {
	const full = 100_000
	for range r.Count(full) / 10 {
		ask()
	}
	count := r.Count(full)
	start := time.Now()
	for range count {
		ask()
	}
	r.Report("", float64(time.Since(start).Nanoseconds())/float64(count), "ns")
	samples := make([]time.Duration, count)
	for i := range samples {
		before := time.Now()
		ask()
		samples[i] = time.Since(before)
	}
	r.reportPercentiles(samples)
}

func (r *Run) reportPercentiles(samples []time.Duration) {
	slices.Sort(samples)
	r.Report("p50", float64(samples[len(samples)/2]), "ns")
	r.Report("p99", float64(samples[len(samples)*99/100]), "ns")
}

// Rounds is the state of the actor that starts a ping-pong.
type Rounds struct {
	wanted   int
	seen     int
	finished sync.WaitGroup
}

// Next returns true if the actor must send the ball once more.
func (r *Rounds) Next() bool {
	r.seen++
	if r.seen <= r.wanted {
		return true
	}
	r.seen = 0
	r.finished.Done()
	return false
}

// PingPong measures the time of a round trip between two actors. serve sends the first ball.
func (r *Run) PingPong(rounds *Rounds, serve func()) {
	pass := func(count int) float64 {
		rounds.wanted = count
		rounds.finished.Add(1)
		start := time.Now()
		serve()
		rounds.finished.Wait()
		return float64(time.Since(start).Nanoseconds()) / float64(count)
	}
	const full = 500_000
	pass(r.Count(full) / 10)
	r.Report("", pass(r.Count(full)), "ns")
}
