package workload

import (
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

const (
	clusterSpawns  = 2_000
	clusterCallers = 64
)

// spawnAll spawns the actors PREFIX-0, PREFIX-1, ... from several goroutines at once.
func spawnAll(prefix string, count, callers int, spawn func(name string)) {
	var next atomic.Int64
	var finished sync.WaitGroup
	for range callers {
		finished.Go(func() {
			for i := next.Add(1) - 1; i < int64(count); i = next.Add(1) - 1 {
				spawn(fmt.Sprintf("%s-%d", prefix, i))
			}
		})
	}
	finished.Wait()
}

// rate reports how many times per second pass does what it is asked to do, after a tenth uncounted.
func (r *Run) rate(metric, unit string, full int, pass func(count int)) {
	count := r.Count(full)
	pass((count + 9) / 10)
	start := time.Now()
	pass(count)
	r.Report(metric, float64(count)/time.Since(start).Seconds(), unit)
}

// ClusterSpawn measures how many actors or grains a node starts whose names are unique in its cluster.
func (r *Run) ClusterSpawn(unit string, spawn func(name string)) {
	passes := 0
	by := func(callers int) func(int) {
		return func(count int) {
			passes++
			spawnAll(fmt.Sprintf("actor-%d", passes), count, callers, spawn)
		}
	}
	r.rate("", unit, clusterSpawns, by(clusterCallers))
	r.rate("one", unit, 1_000, by(1))
}

// ClusterLookup measures how fast another node finds actors by their names: each once, then again.
func (r *Run) ClusterLookup(spawn, lookUp func(name string)) {
	actors := r.Count(clusterSpawns)
	spawnAll("actor", actors, clusterCallers, spawn)
	names := make([]string, actors)
	for i := range names {
		names[i] = fmt.Sprintf("actor-%d", i)
	}
	all := func(count int) {
		for i := range count {
			lookUp(names[i%actors])
		}
	}
	start := time.Now()
	all(actors)
	first := float64(actors) / time.Since(start).Seconds()
	r.rate("", "op/s", 5_000, all)
	r.Report("first", first, "op/s")
}

// ClusterTell measures messages per second to an actor of another node, sent to its name. spawn
// starts the sink, which counts in counter.
func (r *Run) ClusterTell(spawn func(counter *Counter), tell func()) {
	var finished sync.WaitGroup
	expected := 0
	spawn(&Counter{expected: &expected, finished: &finished})
	r.rate("", "msg/s", 5_000, func(count int) {
		expected = count
		finished.Add(1)
		for range count {
			tell()
		}
		finished.Wait()
	})
}

// Relocate measures for how long actors are gone when their process gets a signal. begin starts that
// process, and started counts the actors that have started in this one.
func (r *Run) Relocate(begin func(actors int) *Peer, end os.Signal, started *atomic.Int64) {
	const limit = 2 * time.Minute
	actors := r.Count(10_000)
	departing := begin(actors).command.Process
	defer departing.Kill()
	start := time.Now()
	Must(departing.Signal(end))
	until := func(count int) float64 {
		for started.Load() < int64(count) {
			if time.Since(start) > limit {
				_ = departing.Kill()
				Fail(fmt.Sprintf("%d of %d actors run again after %v", started.Load(), actors, limit))
			}
			time.Sleep(time.Millisecond)
		}
		return time.Since(start).Seconds()
	}
	first := until(1)
	r.Report("", until(actors), "s")
	r.Report("first", first, "s")
}
