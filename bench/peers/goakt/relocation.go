package main

import (
	"fmt"
	"os"
	"os/signal"
	"strconv"
	"sync/atomic"
	"syscall"

	"goakt-cpp/bench/peers/workload"

	"github.com/tochemey/goakt/v4/actor"
)

// The mode of the second process: the gossip port of the first member, and the number of actors.
const memberMode = "member %d %d"

var started atomic.Int64

// counted is an idle actor whose starts are counted.
type counted struct{ idle }

func (*counted) PreStart(*actor.Context) error {
	started.Add(1)
	return nil
}

// departingMember is the second process. It shuts down at SIGTERM.
func departingMember(f *workload.Far, seed, actors int) {
	system := startMember(workload.FreePort(), seed)
	awaitCluster(system)
	for i := range actors {
		must(system.Spawn(ctx, "actor-"+strconv.Itoa(i), &counted{}, actor.WithLongLived()))
	}
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	go func() {
		<-stop
		workload.Must(system.Stop(ctx))
	}()
	f.Ready(system.Port())
}

func relocate(end syscall.Signal) func(*workload.Run) {
	return func(run *workload.Run) {
		// With three copies, GoAkt 4.2.13 does not finish. The second process inherits the variable.
		workload.Must(os.Setenv("GOAKT_BENCH_COPIES", "1"))
		seed := workload.FreePort()
		startMember(seed, seed)
		startMember(workload.FreePort(), seed)
		run.Relocate(func(actors int) *workload.Peer { return workload.StartFar(fmt.Sprintf(memberMode, seed, actors)) },
			end, &started)
	}
}

// relocations returns the workloads that this version of GoAkt can complete. 4.2.13 loses the actors
// of a node that fails; the versions that have incarnations do not.
func relocations() []workload.Workload {
	all := []workload.Workload{
		{Name: "relocate-leave", Body: relocate(syscall.SIGTERM)},
		{Name: "relocate-crash", Body: relocate(syscall.SIGKILL)},
		{Name: "relocate-lost", Body: relocate(syscall.SIGSTOP)},
	}
	if _, recovers := any(&actor.PID{}).(interface{ IncarnationID() string }); recovers {
		return all
	}
	return all[:1]
}
