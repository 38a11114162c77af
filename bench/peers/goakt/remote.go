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
			payload := wrapperspb.Bytes(workload.Payload())
			for range count {
				workload.Must(from.Tell(ctx, sink, payload))
			}
		})
	}
}

// startEcho starts both systems. It returns the second process, and a function that asks its echo.
func startEcho() (*workload.Peer, func() error) {
	peer := workload.StartFar("none")
	system, _ := startRemote("none")
	from := sender(system)
	target := must(from.RemoteLookup(ctx, host, peer.Port, "echo"))
	payload := wrapperspb.Bytes(workload.Payload())
	return peer, func() error {
		_, err := from.Ask(ctx, target, payload, timeout)
		return err
	}
}

func remoteAsk(run *workload.Run) {
	peer, ask := startEcho()
	defer peer.Stop()
	run.RemoteAsk(func() { workload.Must(ask()) })
}

// Counts replies for a fixed time, because with a connection for each ask, some of them fail.
func remoteAsksInFlight(callers int) func(*workload.Run) {
	return func(run *workload.Run) {
		peer, ask := startEcho()
		defer peer.Stop()
		var replies atomic.Int64
		var isOver atomic.Bool
		for range callers {
			go func() {
				for !isOver.Load() {
					if ask() == nil {
						replies.Add(1)
					}
				}
			}()
		}
		duration := time.Duration(run.Count(3_000)) * time.Millisecond
		time.Sleep(duration / 3)
		start, before := time.Now(), replies.Load()
		time.Sleep(duration)
		run.Report("", float64(replies.Load()-before)/time.Since(start).Seconds(), "op/s")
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
