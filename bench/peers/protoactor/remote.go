package main

import (
	"strconv"
	"sync/atomic"

	"goakt-cpp/bench/peers/workload"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/remote"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

const host = "127.0.0.1"

var payload = wrapperspb.Bytes(workload.Payload())

// The defaults of Proto.Actor's remoting: gRPC, batches of up to 1,000 messages, queues of a million.
func startRemote() (*actor.RootContext, int) {
	root := start()
	port := workload.FreePort()
	remote.NewRemote(root.ActorSystem(), remote.Configure(host, port)).Start()
	return root, port
}

// The second process has a sink and an echo.
func far(f *workload.Far, _ string) {
	root, port := startRemote()
	spawn(root, "sink", func(ctx actor.Context) {
		if !isStart(ctx) {
			f.Take()
		}
	})
	spawn(root, "echo", echo)
	f.Ready(port)
}

func remotePid(peer *workload.Peer, name string) *actor.PID {
	return actor.NewPID(host+":"+strconv.Itoa(peer.Port), name)
}

func remoteTell(senders int) func(*workload.Run) {
	return func(run *workload.Run) {
		peer := workload.StartFar("")
		defer peer.Stop()
		root, _ := startRemote()
		sink := remotePid(peer, "sink")
		run.RemoteTell(peer, senders, func(count int) {
			for range count {
				root.Send(sink, payload)
			}
		})
	}
}

func remoteAsk(run *workload.Run) {
	peer := workload.StartFar("")
	defer peer.Stop()
	root, _ := startRemote()
	target := remotePid(peer, "echo")
	run.RemoteAsks(func(series *workload.Series) {
		for series.Next() {
			must(root.RequestFuture(target, payload, timeout).Result())
		}
	})
}

// The caller sends a request when it starts and after each reply, which is cheaper than a future.
func remoteAskFromActor(run *workload.Run) {
	peer := workload.StartFar("")
	defer peer.Stop()
	root, _ := startRemote()
	target := remotePid(peer, "echo")
	run.RemoteAsks(func(series *workload.Series) {
		spawn(root, "caller", func(ctx actor.Context) {
			if series.Next() {
				ctx.Request(target, payload)
			}
		})
	})
}

func remoteAsksInFlight(run *workload.Run) {
	peer := workload.StartFar("")
	defer peer.Stop()
	root, _ := startRemote()
	target := remotePid(peer, "echo")
	var replies atomic.Int64
	for i := range 256 {
		spawn(root, "caller-"+strconv.Itoa(i), func(ctx actor.Context) {
			replies.Add(1)
			ctx.Request(target, payload)
		})
	}
	run.Replies(&replies)
}
