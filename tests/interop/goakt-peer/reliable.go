//go:build reliable

// Reliable delivery, which requires a GoAkt after 4.4.3.
package main

import (
	"context"
	"strconv"
	"time"

	"github.com/tochemey/goakt/v4/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// Producer sends the numbers from 1 to the limit that it was told last.
type Producer struct {
	sent, limit int
	controller  *actor.PID
	token       string
	demand      *actor.RequestNext
	last        *actor.Produced
}

func (*Producer) PreStart(*actor.Context) error { return nil }
func (*Producer) PostStop(*actor.Context) error { return nil }

func (p *Producer) Receive(ctx *actor.ReceiveContext) {
	switch message := ctx.Message().(type) {
	case *wrapperspb.StringValue:
		p.limit, _ = strconv.Atoi(message.GetValue())
	case *actor.RequestNext:
		p.controller = ctx.Sender()
		if message.Token() == p.token {
			ctx.Tell(p.controller, p.last)
			return
		}
		p.demand = message
	case *actor.Stored:
		if ack, err := actor.NewStoredAck(message); err == nil {
			ctx.Tell(ctx.Sender(), ack)
		}
	}
	if p.demand != nil && p.sent < p.limit {
		p.sent++
		number := strconv.Itoa(p.sent)
		p.last, _ = actor.NewProduced(p.demand, number, wrapperspb.String(number))
		p.token, p.demand = p.demand.Token(), nil
		ctx.Tell(p.controller, p.last)
	}
}

func init() {
	receiveOther = func(ctx *actor.ReceiveContext) {
		delivery, ok := ctx.Message().(*actor.Delivery)
		if !ok {
			ctx.Unhandled()
			return
		}
		say("received", "actor", ctx.Self().Name(), "text", delivery.MessageID())
		if confirmed, err := actor.NewConfirmed(delivery); err == nil {
			ctx.Tell(ctx.Sender(), confirmed)
		}
	}
	spawnCommands["producer"] = func(ctx context.Context, n *node, _, name, consumer string) error {
		return saySpawned(n.system.Spawn(ctx, name, &Producer{}, actor.AsReliableProducer(consumer)))
	}
	for command, placement := range map[string]actor.SpawnPlacement{"consumer": actor.Local, "place-consumer": actor.RoundRobin} {
		spawnCommands[command] = func(ctx context.Context, n *node, _, name, producer string) error {
			return saySpawned(n.system.SpawnOn(ctx, name, &Echo{}, actor.WithPlacement(placement),
				actor.AsReliableConsumer(producer, actor.WithReliableResendInterval(200*time.Millisecond))))
		}
	}
}
