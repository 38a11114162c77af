// The published workloads in Proto.Actor: `protoactor --list`, `protoactor WORKLOAD [--quick]`.
//
// Configured with the defaults of Proto.Actor: its unbounded mailbox (faster than the lock-free one,
// as its documentation says), 300 messages per turn, no metrics, no log.
package main

import (
	"log/slog"
	"runtime"
	"strconv"
	"time"

	"goakt-cpp/bench/peers/workload"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/emptypb"
)

const timeout = 30 * time.Second

var message = &emptypb.Empty{}

func must[T any](value T, err error) T {
	workload.Must(err)
	return value
}

func start() *actor.RootContext {
	quiet := func(*actor.ActorSystem) *slog.Logger { return slog.New(slog.DiscardHandler) }
	return actor.NewActorSystem(actor.WithLoggerFactory(quiet)).Root
}

// spawn starts an actor from its receive function. The system calls it without a wrapper: each turn
// has a new goroutine, whose small stack must not grow for the sake of this benchmark.
func spawn(root *actor.RootContext, name string, receive actor.ReceiveFunc) *actor.PID {
	return must(root.SpawnNamed(actor.PropsFromFunc(receive), name))
}

func isStart(ctx actor.Context) bool {
	_, yes := ctx.Message().(*actor.Started)
	return yes
}

func echo(ctx actor.Context) {
	if !isStart(ctx) {
		ctx.Respond(ctx.Message())
	}
}

func tell(producers, sinks int) func(*workload.Run) {
	return func(run *workload.Run) {
		root := start()
		targets := make([]*actor.PID, sinks)
		run.Tell(workload.Tells, producers, sinks,
			func(i int, counter *workload.Counter) {
				targets[i] = spawn(root, "sink-"+strconv.Itoa(i), func(ctx actor.Context) {
					if !isStart(ctx) {
						counter.Count()
					}
				})
			},
			func(first, step, count int) {
				next := first
				for range count {
					root.Send(targets[next], message)
					if next += step; next >= sinks {
						next = first
					}
				}
			})
	}
}

func ask(run *workload.Run) {
	root := start()
	target := spawn(root, "echo", echo)
	run.Ask(func() { must(root.RequestFuture(target, message, timeout).Result()) })
}

func pingPong(run *workload.Run) {
	root := start()
	pong := spawn(root, "pong", echo)
	rounds := &workload.Rounds{}
	ping := spawn(root, "ping", func(ctx actor.Context) {
		if !isStart(ctx) && rounds.Next() {
			ctx.Request(pong, message)
		}
	})
	run.PingPong(rounds, func() { root.Send(ping, message) })
}

// idle has one word of state and nothing else.
type idle struct{ word uint64 }

func (i *idle) Receive(actor.Context) { i.word++ }

func spawnMany(run *workload.Run) {
	root := start()
	props := actor.PropsFromProducer(func() actor.Actor { return &idle{} })
	run.Spawn(200_000, func(name string) { must(root.SpawnNamed(props, name)) })
	runtime.KeepAlive(root)
}

func main() {
	workload.Main([]workload.Workload{
		{Name: "tell-1-1", Body: tell(1, 1)},
		{Name: "tell-2-1", Body: tell(2, 1)},
		{Name: "tell-2-2", Body: tell(2, 2)},
		{Name: "tell-fan", Body: tell(2, 256)},
		{Name: "ask", Body: ask},
		{Name: "ping-pong", Body: pingPong},
		{Name: "spawn-1m", Body: spawnMany},
		{Name: "remote-tell", Body: remoteTell(1)},
		{Name: "remote-tell-4", Body: remoteTell(4)},
		{Name: "remote-ask", Body: remoteAsk},
		{Name: "remote-ask-actor", Body: remoteAskFromActor},
		{Name: "remote-ask-256", Body: remoteAsksInFlight},
	}, far)
}
