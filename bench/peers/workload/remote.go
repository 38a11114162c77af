package workload

import (
	"bufio"
	"bytes"
	"fmt"
	"net"
	"os"
	"os/exec"
	"sync/atomic"
	"time"
)

const (
	farOption   = "--far"
	payloadSize = 62 // 64 bytes with its tag and length
)

// Far is the state of the second process. It prints its port, then, for each expected count that it
// reads, the nanoseconds between the first handled message and the last.
type Far struct {
	expected atomic.Int64
	seen     int64
	first    time.Time
}

// Take is called by the handler of the far sink for each message.
func (f *Far) Take() {
	if f.seen == 0 {
		f.first = time.Now()
	}
	f.seen++
	if f.seen < f.expected.Load() {
		return
	}
	f.seen = 0
	fmt.Println(time.Since(f.first).Nanoseconds())
}

// Ready announces the port at which the far system listens.
func (f *Far) Ready(port int) { fmt.Println(port) }

func serve(far func(*Far, string), mode string) {
	f := &Far{}
	far(f, mode)
	for {
		var count int64
		if _, err := fmt.Scanln(&count); err != nil {
			return
		}
		f.expected.Store(count)
		fmt.Println(0) // acknowledges the count
	}
}

// Peer is the near side's view of the second process.
type Peer struct {
	Port    int
	command *exec.Cmd
	in      interface{ Close() error }
	numbers *bufio.Reader
	write   func(count int)
}

// StartFar starts the second process. It ends when this one does, because its input is closed then.
func StartFar(mode string) *Peer {
	command := exec.Command("/proc/self/exe", farOption, mode)
	command.Stderr = os.Stderr
	in, err := command.StdinPipe()
	Must(err)
	out, err := command.StdoutPipe()
	Must(err)
	Must(command.Start())
	p := &Peer{command: command, in: in, numbers: bufio.NewReader(out)}
	p.write = func(count int) {
		_, err := fmt.Fprintln(in, count)
		Must(err)
	}
	p.Port = p.read()
	return p
}

// Stop ends the second process.
func (p *Peer) Stop() {
	_ = p.in.Close()
	_ = p.command.Wait()
}

func (p *Peer) read() int {
	var number int
	_, err := fmt.Fscanln(p.numbers, &number)
	Must(err)
	return number
}

// RemoteTell measures messages per second to an actor in another process, as its receiver counts
// them. send sends count messages.
func (r *Run) RemoteTell(far *Peer, senders int, send func(count int)) {
	pass := func(total int) float64 {
		each := total / senders
		far.write(each * senders)
		far.read()
		for range senders {
			go send(each)
		}
		return float64(each*senders-1) / (float64(far.read()) * 1e-9)
	}
	const messages = 300_000
	pass(r.Count(messages) / 10)
	r.Report("", pass(r.Count(messages)), "msg/s")
}

// Series times asks that follow each other. Its owner calls Next before each ask and after the last.
type Series struct {
	samples  []time.Duration
	sent     time.Time
	finished chan struct{}
}

// Next returns true if another ask must follow.
func (s *Series) Next() bool {
	now := time.Now()
	if !s.sent.IsZero() {
		s.samples = append(s.samples, now.Sub(s.sent))
	}
	s.sent = now
	if len(s.samples) < cap(s.samples) {
		return true
	}
	close(s.finished)
	return false
}

// RemoteAsks measures the time of one question to an actor in another process. begin passes the
// series to the goroutine or actor that asks.
func (r *Run) RemoteAsks(begin func(series *Series)) {
	const warm, asks = 2_000, 4_000
	count := r.Count(asks)
	series := &Series{samples: make([]time.Duration, 0, r.Count(warm)+count), finished: make(chan struct{})}
	begin(series)
	<-series.finished
	samples := series.samples[r.Count(warm):]
	var sum time.Duration
	for _, sample := range samples {
		sum += sample
	}
	r.Report("", float64(sum)/float64(count), "ns")
	r.reportPercentiles(samples)
}

// Replies measures how fast callers that are already running count their replies.
func (r *Run) Replies(replies *atomic.Int64) {
	duration := time.Duration(r.Count(1_000)) * time.Millisecond
	time.Sleep(duration / 2)
	start, before := time.Now(), replies.Load()
	time.Sleep(duration)
	r.Report("", float64(replies.Load()-before)/time.Since(start).Seconds(), "op/s")
}

// Payload returns the body of each remote message.
func Payload() []byte { return bytes.Repeat([]byte{'x'}, payloadSize) }

// FreePort returns a port that is free on the loopback interface.
func FreePort() int {
	listener, err := net.Listen("tcp4", "127.0.0.1:0")
	Must(err)
	defer listener.Close()
	return listener.Addr().(*net.TCPAddr).Port
}
