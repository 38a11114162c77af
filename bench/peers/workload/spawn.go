package workload

import (
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"time"
)

// Spawn measures how fast named idle actors start, and their resident memory after a garbage
// collection that returns free memory to the system: only what the actors themselves hold counts.
func (r *Run) Spawn(full int, spawn func(name string)) {
	count := r.Count(full)
	before := settledBytes()
	start := time.Now()
	for i := range count {
		spawn(fmt.Sprintf("actor-%d", i))
	}
	r.Report("", float64(count)/time.Since(start).Seconds(), "actors/s")
	r.Report("rss", (settledBytes()-before)/float64(count), "B/actor")
}

func settledBytes() float64 {
	runtime.GC()
	debug.FreeOSMemory()
	statm, err := os.ReadFile("/proc/self/statm")
	Must(err)
	var size, resident int
	_, err = fmt.Sscan(string(statm), &size, &resident)
	Must(err)
	return float64(resident * os.Getpagesize())
}
