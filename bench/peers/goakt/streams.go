package main

import (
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

// reportCPU measures the CPU time of the process for each integer of a source.
func reportCPU(run *workload.Run, full int, pass func(count int64)) {
	count := int64(run.Count(full))
	pass(count / 10)
	before := cpuNanoseconds()
	pass(count)
	run.Report("", float64(cpuNanoseconds()-before)/float64(count), "ns")
}

func sumBelow(count int64) int64 { return count * (count - 1) / 2 }

func runToEnd(system actor.ActorSystem, graph stream.RunnableGraph) {
	handle := must(graph.Run(ctx, system))
	<-handle.Done()
	workload.Must(handle.Err())
}

func checkSum(sum *stream.FoldResult[int64], expected int64) {
	if sum.Value() != expected {
		workload.Fail("the sum is wrong")
	}
}

func runToSum(system actor.ActorSystem, source stream.Source[int64], expected int64) {
	sum, sink := stream.Fold(0, func(sum, number int64) int64 { return sum + number })
	runToEnd(system, source.To(sink))
	checkSum(sum, expected)
}

func streamSum(run *workload.Run) {
	system := start()
	reportCPU(run, integers, func(count int64) { runToSum(system, stream.Range(0, count), sumBelow(count)) })
}

func streamMapFilter(run *workload.Run) {
	system := start()
	reportCPU(run, integers, func(count int64) {
		even := stream.Range(0, count).
			Via(stream.Map(func(number int64) int64 { return 3 * number })).
			Via(stream.Filter(func(number int64) bool { return number%2 == 0 }))
		runToSum(system, even, 6*sumBelow((count+1)/2))
	})
}

func streamAsync(run *workload.Run) {
	system := start()
	reportCPU(run, integers, func(count int64) {
		runToSum(system, stream.Range(0, count).Via(stream.Buffer[int64](256, stream.BackpressureSource)), sumBelow(count))
	})
}

func startForStreams() actor.ActorSystem {
	return start(actor.WithRemote(
		remote.NewConfig(host, workload.FreePort(), remote.WithCompression(remote.NoCompression), stream.RemoteOptions())))
}

func streamSinkRef(run *workload.Run) {
	near, far := startForStreams(), startForStreams()
	reportCPU(run, remoteIntegers, func(count int64) {
		sum, sink := stream.Fold(0, func(sum int64, number *wrapperspb.Int64Value) int64 { return sum + number.Value })
		ref := must(sink.SinkRef(ctx, far))
		runToEnd(near, stream.Via(stream.Range(0, count), stream.Map(wrapperspb.Int64)).To(ref.Sink(near)))
		checkSum(sum, sumBelow(count))
	})
}
