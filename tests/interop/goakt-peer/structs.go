package main

import (
	"flag"
	"fmt"
	"strconv"

	"github.com/tochemey/goakt/v4/actor"
	"github.com/tochemey/goakt/v4/remote"
)

var hasStructs = flag.Bool("structs", false, "send and receive Order and Receipt as CBOR")

// Order is a plain struct, to which an Echo replies with a Receipt.
type Order struct {
	ID     string `cbor:"id"`
	Amount int64  `cbor:"amount"`
}

// Receipt has the fields of an Order as text.
type Receipt struct {
	Lines []string `cbor:"lines"`
}

func structOptions() []remote.Option {
	if !*hasStructs {
		return nil
	}
	return []remote.Option{remote.WithSerializables(new(Order), new(Receipt))}
}

func receiveOrder(ctx *actor.ReceiveContext, order *Order) {
	ctx.Response(&Receipt{Lines: []string{order.ID, strconv.FormatInt(order.Amount, 10)}})
}

func sayReceipt(answer any, err error) error {
	if err == nil {
		say("answer", "text", fmt.Sprintf("%T %v", answer, answer))
	}
	return err
}
