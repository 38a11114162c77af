package main

import (
	"math"
	"syscall"

	"goakt-cpp/bench/peers/workload"

	"github.com/tochemey/goakt/v4/actor"
	"github.com/tochemey/goakt/v4/remote"
	"github.com/tochemey/goakt/v4/stream"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

const integers, remoteIntegers = 1_000_000, 50_000

func cpuNanoseconds() int64 {
	var usage syscall.Rusage
	workload.Must(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return usage.Utime.Nano() + usage.Stime.Nano()
}

// meter measures the CPU time of the process for each integer of an endless source, from within the
// sink. No stream ends here: in GoAkt 4.2.13, a stage that stops with messages in its bounded mailbox
// keeps a worker spinning for ever, which would count, or keep the other stages from running.
type meter struct {
	stride, factor int64 // the sink gets every stride-th integer, times factor
	warm, end      int64
	next, before   int64
	done           chan float64
}

func newMeter(run *workload.Run, full int, stride, factor int64) *meter {
	elements := int64(run.Count(full)) / stride
	warm := elements / 10 * stride
	return &meter{stride: stride, factor: factor, warm: warm, end: warm + elements*stride, done: make(chan float64, 1)}
}

func (m *meter) add(number int64) {
	if number != m.factor*m.next {
		workload.Fail("an element is wrong")
	}
	switch m.next {
	case m.warm:
		m.before = cpuNanoseconds()
	case m.end:
		m.done <- float64(cpuNanoseconds()-m.before) / float64(m.end-m.warm)
	}
	m.next += m.stride
}

func (m *meter) report(run *workload.Run, system actor.ActorSystem, graph stream.RunnableGraph) {
	must(graph.Run(ctx, system))
	run.Report("", <-m.done, "ns")
}

func endless() stream.Source[int64] { return stream.Range(0, math.MaxInt64) }

func streamSum(run *workload.Run) {
	m := newMeter(run, integers, 1, 1)
	m.report(run, start(), endless().To(stream.ForEach(m.add)))
}

func streamMapFilter(run *workload.Run) {
	m := newMeter(run, integers, 2, 3)
	even := endless().
		Via(stream.Map(func(number int64) int64 { return 3 * number })).
		Via(stream.Filter(func(number int64) bool { return number%2 == 0 }))
	m.report(run, start(), even.To(stream.ForEach(m.add)))
}

func streamAsync(run *workload.Run) {
	m := newMeter(run, integers, 1, 1)
	m.report(run, start(), endless().Via(stream.Buffer[int64](256, stream.BackpressureSource)).To(stream.ForEach(m.add)))
}

func startForStreams() actor.ActorSystem {
	return start(actor.WithRemote(
		remote.NewConfig(host, workload.FreePort(), remote.WithCompression(remote.NoCompression), stream.RemoteOptions())))
}

func streamSinkRef(run *workload.Run) {
	near, far := startForStreams(), startForStreams()
	m := newMeter(run, remoteIntegers, 1, 1)
	ref := must(stream.ForEach(func(number *wrapperspb.Int64Value) { m.add(number.Value) }).SinkRef(ctx, far))
	m.report(run, near, stream.Via(endless(), stream.Map(wrapperspb.Int64)).To(ref.Sink(near)))
}
