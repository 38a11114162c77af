package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/tochemey/goakt/v4/remote"
	"github.com/tochemey/goakt/v4/stream"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

type number = *wrapperspb.Int64Value

// Handoff carries a reference, as the message of an application does.
type Handoff struct {
	Source stream.SourceRef[number]
}

// Stranger is an element that goaktd cannot decode.
type Stranger struct{ N int64 }

func streamOptions() []remote.Option {
	return []remote.Option{stream.RemoteOptions(), remote.WithSerializables(new(Handoff), new(Stranger))}
}

// Parses COUNT [fail]. The option makes the source fail behind its last element.
func numbers(text string) stream.Source[number] {
	word, option, _ := strings.Cut(text, " ")
	count, _ := strconv.ParseInt(word, 10, 64)
	end := count
	if option == "fail" {
		end++
	}
	return stream.Via(stream.Range(0, end), stream.TryMap(func(i int64) (number, error) {
		if i == count {
			return nil, errors.New("as told")
		}
		return wrapperspb.Int64(i), nil
	}))
}

// Counts the numbers that are in order.
type counter struct{ count atomic.Int64 }

func (c *counter) sink() stream.Sink[number] {
	return stream.ForEach(func(n number) { c.count.CompareAndSwap(n.GetValue(), n.GetValue()+1) })
}

func (c *counter) String() string { return strconv.FormatInt(c.count.Load(), 10) }

// Of the latest sink that was offered.
var accepted = new(counter)

func sayRef(name, host string, port int, err error) error {
	if err == nil {
		say("ref", "ref", name+"@"+net.JoinHostPort(host, strconv.Itoa(port)))
	}
	return err
}

// Starts the graph, and reports its end with the event `streamed`.
func (n *node) runStream(graph stream.RunnableGraph, read *counter) error {
	handle, err := graph.Run(context.Background(), n.system)
	if err != nil {
		return err
	}
	go func() {
		<-handle.Done()
		outcome := "ok"
		if handle.Err() != nil {
			outcome = handle.Err().Error()
		}
		say("streamed", "count", read.String(), "outcome", outcome)
	}()
	return nil
}

func (n *node) readStream(ref stream.SourceRef[number]) error {
	read := new(counter)
	return n.runStream(ref.Source(n.system).To(read.sink()), read)
}

func (n *node) doStream(ctx context.Context, command, host string, port int, name, text string) error {
	strangers := stream.Of(&Stranger{1})
	switch command {
	case "offer":
		ref, err := numbers(text).SourceRef(ctx, n.system)
		return sayRef(ref.Name, ref.Host, ref.Port, err)
	case "offer-strangers":
		ref, err := strangers.SourceRef(ctx, n.system)
		return sayRef(ref.Name, ref.Host, ref.Port, err)
	case "offer-texts":
		ref, err := stream.Of(wrapperspb.String("a")).SourceRef(ctx, n.system)
		return sayRef(ref.Name, ref.Host, ref.Port, err)
	case "accept":
		accepted = new(counter)
		ref, err := accepted.sink().SinkRef(ctx, n.system)
		return sayRef(ref.Name, ref.Host, ref.Port, err)
	case "accept-texts":
		ref, err := stream.Ignore[*wrapperspb.StringValue]().SinkRef(ctx, n.system)
		return sayRef(ref.Name, ref.Host, ref.Port, err)
	case "accepted":
		say("counted", "count", accepted.String())
		return nil
	case "read":
		return n.readStream(stream.SourceRef[number]{Name: name, Host: host, Port: port})
	case "write", "write-and-idle":
		source := numbers(text)
		if command == "write-and-idle" {
			one := make(chan number, 1)
			one <- wrapperspb.Int64(0)
			source = stream.FromChannel(one)
		}
		return n.runStream(source.To(stream.SinkRef[number]{Name: name, Host: host, Port: port}.Sink(n.system)), new(counter))
	case "relay":
		ref, err := numbers(text).SourceRef(ctx, n.system)
		if err != nil {
			return err
		}
		far, err := n.echo.RemoteLookup(ctx, host, port, name)
		if err != nil {
			return err
		}
		answer, err := n.echo.Ask(ctx, far, &Handoff{Source: ref}, patience)
		if err != nil {
			return err
		}
		return n.readStream(answer.(*Handoff).Source)
	}
	return fmt.Errorf("no command %q for streams", command)
}
