package main

import (
	"math/rand/v2"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"goakt-cpp/bench/peers/workload"

	"github.com/tochemey/goakt/v4/actor"
	"github.com/tochemey/goakt/v4/remote"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

const host = "127.0.0.1"

var payload = wrapperspb.Bytes(workload.Payload())

// A system with remoting listens at the port that its addresses state. Told messages travel in
// batches, which is what an actor system of GoAkt always does.
func startRemote(compression string) (actor.ActorSystem, int) {
	kind := remote.NoCompression
	if compression == "zstd" {
		kind = remote.ZstdCompression
	}
	port := workload.FreePort()
	return start(actor.WithRemote(remote.NewConfig(host, port, remote.WithCompression(kind)))), port
}

// The second process has a sink and an echo.
func far(f *workload.Far, compression string) {
	system, port := startRemote(compression)
	spawn(system, "sink", func(*actor.ReceiveContext) { f.Take() })
	spawn(system, "echo", echo)
	f.Ready(port)
}

func remoteTell(senders int, compression string) func(*workload.Run) {
	return func(run *workload.Run) {
		peer := workload.StartFar(compression)
		defer peer.Stop()
		system, _ := startRemote(compression)
		from := sender(system)
		sink := must(from.RemoteLookup(ctx, host, peer.Port, "sink"))
		run.RemoteTell(peer, senders, func(count int) {
			for range count {
				workload.Must(from.Tell(ctx, sink, payload))
			}
		})
	}
}

// startEcho starts both systems. It returns the second process, the near system and the far echo.
func startEcho() (*workload.Peer, actor.ActorSystem, *actor.PID) {
	peer := workload.StartFar("none")
	system, _ := startRemote("none")
	return peer, system, must(sender(system).RemoteLookup(ctx, host, peer.Port, "echo"))
}

func remoteAsk(run *workload.Run) {
	peer, system, target := startEcho()
	defer peer.Stop()
	from := sender(system)
	run.RemoteAsks(func(series *workload.Series) {
		for series.Next() {
			must(from.Ask(ctx, target, payload, timeout))
		}
	})
}

// The handler blocks in each ask. That is what ReceiveContext.Ask does, which hides the error.
func remoteAskFromActor(run *workload.Run) {
	peer, system, target := startEcho()
	defer peer.Stop()
	run.RemoteAsks(func(series *workload.Series) {
		caller := spawn(system, "caller", func(received *actor.ReceiveContext) {
			for series.Next() {
				must(received.Self().Ask(ctx, target, payload, timeout))
			}
		})
		workload.Must(actor.Tell(ctx, caller, message))
	})
}

// The callers are goroutines, because an actor that asks would block a worker. With a connection for
// each ask, some asks fail.
func remoteAsksInFlight(callers int) func(*workload.Run) {
	return func(run *workload.Run) {
		peer, system, target := startEcho()
		defer peer.Stop()
		from := sender(system)
		var replies atomic.Int64
		var isOver atomic.Bool
		for range callers {
			go func() {
				for !isOver.Load() {
					if _, err := from.Ask(ctx, target, payload, timeout); err == nil {
						replies.Add(1)
					}
				}
			}()
		}
		run.Replies(&replies)
		isOver.Store(true)
	}
}

// Ten systems in one process; 20 goroutines tell random actors of random other systems.
func remoteMesh(run *workload.Run) {
	const nodes, senders = 10, 20
	actors := run.Count(2_000)
	duration := 10 * time.Second
	if run.Count(20) < 20 {
		duration = time.Second
	}
	var received, sent atomic.Int64
	var from [nodes]*actor.PID
	var ports [nodes]int
	for n := range nodes {
		var system actor.ActorSystem
		system, ports[n] = startRemote("none")
		from[n] = sender(system)
		for a := range actors {
			spawn(system, "a"+strconv.Itoa(a), func(*actor.ReceiveContext) { received.Add(1) })
		}
	}
	// handles[source][target][actor]
	var handles [nodes][nodes][]*actor.PID
	inParallel(nodes, func(source int) {
		for target := range nodes {
			for a := 0; a < actors && target != source; a++ {
				handles[source][target] = append(handles[source][target],
					must(from[source].RemoteLookup(ctx, host, ports[target], "a"+strconv.Itoa(a))))
			}
		}
	})

	start := time.Now()
	end := start.Add(duration)
	inParallel(senders, func(int) {
		told := int64(0)
		for ; time.Now().Before(end); told++ {
			source := rand.IntN(nodes)
			target := (source + 1 + rand.IntN(nodes-1)) % nodes
			workload.Must(from[source].Tell(ctx, handles[source][target][rand.IntN(actors)], message))
		}
		sent.Add(told)
	})
	seconds := time.Since(start).Seconds()
	time.Sleep(time.Second)
	delivered := float64(received.Load())
	run.Report("", delivered/seconds, "msg/s")
	run.Report("delivered", delivered/float64(sent.Load()), "of-sent")
}

func inParallel(count int, body func(i int)) {
	var group sync.WaitGroup
	for i := range count {
		group.Go(func() { body(i) })
	}
	group.Wait()
}
