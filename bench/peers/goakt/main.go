// The published workloads in GoAkt: `goakt --list`, `goakt WORKLOAD [--quick]`.
//
// Configured as in GoAkt's own benchmarks: no log, default mailbox and dispatcher. Tells and asks go
// through the PID of a sending actor, which is cheaper there than the package's functions. Actors
// are long-lived, so that no idle time is tracked for them.
package main

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"goakt-cpp/bench/peers/workload"

	"github.com/tochemey/goakt/v4/actor"
	"github.com/tochemey/goakt/v4/log"
	"google.golang.org/protobuf/types/known/emptypb"
)

const timeout = 30 * time.Second

var (
	ctx     = context.Background()
	message = &emptypb.Empty{}
)

// receiver is an actor that handles each user message with one function.
type receiver struct {
	handle func(ctx *actor.ReceiveContext)
}

func (*receiver) PreStart(*actor.Context) error { return nil }
func (*receiver) PostStop(*actor.Context) error { return nil }

func (r *receiver) Receive(ctx *actor.ReceiveContext) {
	if _, isStart := ctx.Message().(*actor.PostStart); !isStart {
		r.handle(ctx)
	}
}

func must[T any](value T, err error) T {
	workload.Must(err)
	return value
}

func create(options ...actor.Option) actor.ActorSystem {
	options = append(options, actor.WithLogger(log.DiscardLogger), actor.WithActorInitMaxRetries(1))
	return must(actor.NewActorSystem("bench", options...))
}

func start(options ...actor.Option) actor.ActorSystem {
	system := create(options...)
	workload.Must(system.Start(ctx))
	return system
}

func spawn(system actor.ActorSystem, name string, handle func(*actor.ReceiveContext)) *actor.PID {
	return must(system.Spawn(ctx, name, &receiver{handle}, actor.WithLongLived()))
}

func sender(system actor.ActorSystem) *actor.PID {
	return spawn(system, "sender", func(*actor.ReceiveContext) {})
}

func echo(ctx *actor.ReceiveContext) { ctx.Response(ctx.Message()) }

func tell(producers, sinks int) func(*workload.Run) {
	return func(run *workload.Run) {
		system := start()
		from := sender(system)
		targets := make([]*actor.PID, sinks)
		run.Tell(workload.Tells, producers, sinks,
			func(i int, counter *workload.Counter) {
				targets[i] = spawn(system, "sink-"+strconv.Itoa(i),
					func(*actor.ReceiveContext) { counter.Count() })
			},
			func(first, step, count int) {
				next := first
				for range count {
					workload.Must(from.Tell(ctx, targets[next], message))
					if next += step; next >= sinks {
						next = first
					}
				}
			})
	}
}

func ask(run *workload.Run) {
	system := start()
	from := sender(system)
	target := spawn(system, "echo", echo)
	run.Ask(func() { must(from.Ask(ctx, target, message, timeout)) })
}

func askByName(run *workload.Run) {
	system := start()
	from := sender(system)
	spawn(system, "echo", echo)
	run.Ask(func() { must(from.SendSync(ctx, "echo", message, timeout)) })
}

func pingPong(run *workload.Run) {
	system := start()
	from := sender(system)
	pong := spawn(system, "pong", func(ctx *actor.ReceiveContext) { ctx.Tell(ctx.Sender(), message) })
	rounds := &workload.Rounds{}
	ping := spawn(system, "ping", func(ctx *actor.ReceiveContext) {
		if rounds.Next() {
			ctx.Tell(pong, message)
		}
	})
	run.PingPong(rounds, func() { workload.Must(from.Tell(ctx, ping, message)) })
}

// idle has one word of state and nothing else.
type idle struct{ word uint64 }

func (*idle) PreStart(*actor.Context) error       { return nil }
func (*idle) PostStop(*actor.Context) error       { return nil }
func (i *idle) Receive(ctx *actor.ReceiveContext) { i.word++ }

// Only 20,000 actors: a million takes minutes here, and the rate falls with their number.
func spawnMany(run *workload.Run) {
	run.Spawn(20_000, spawnIdle(start()))
}

func secondProcess(f *workload.Far, mode string) {
	var seed, actors int
	if _, err := fmt.Sscanf(mode, memberMode, &seed, &actors); err == nil {
		departingMember(f, seed, actors)
	} else {
		far(f, mode)
	}
}

func main() {
	workload.Main(append([]workload.Workload{
		{Name: "tell-1-1", Body: tell(1, 1)},
		{Name: "tell-2-1", Body: tell(2, 1)},
		{Name: "tell-2-2", Body: tell(2, 2)},
		{Name: "tell-fan", Body: tell(2, 256)},
		{Name: "ask", Body: ask},
		{Name: "ask-name", Body: askByName},
		{Name: "ping-pong", Body: pingPong},
		{Name: "spawn-1m", Body: spawnMany},
		{Name: "remote-tell", Body: remoteTell(1, "none")},
		{Name: "remote-tell-4", Body: remoteTell(4, "none")},
		{Name: "remote-tell-zstd", Body: remoteTell(1, "zstd")},
		{Name: "remote-ask", Body: remoteAsk},
		{Name: "remote-ask-actor", Body: remoteAskFromActor},
		{Name: "remote-ask-256", Body: remoteAsksInFlight(256)},
		{Name: "remote-ask-4096", Body: remoteAsksInFlight(4096)},
		{Name: "remote-mesh", Body: remoteMesh},
		{Name: "cluster-spawn", Body: clusterSpawn},
		{Name: "cluster-lookup", Body: clusterLookup},
		{Name: "cluster-tell", Body: clusterTell},
		{Name: "grain-tell", Body: grainTell(1)},
		{Name: "grain-tell-fan", Body: grainTell(256)},
		{Name: "grain-ask", Body: grainAsk},
		{Name: "grain-activate", Body: grainActivate},
		{Name: "data-update", Body: dataUpdate},
		{Name: "data-read", Body: dataRead},
		{Name: "data-converge", Body: dataConverge},
		{Name: "data-idle", Body: dataIdle},
		{Name: "stream-sum", Body: streamSum},
		{Name: "stream-map-filter", Body: streamMapFilter},
		{Name: "stream-async", Body: streamAsync},
		{Name: "stream-sink-ref", Body: streamSinkRef},
	}, relocations()...), secondProcess)
}
