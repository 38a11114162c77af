// The clients of bench/application.py. They call the grains ledger/0, ledger/1, ... over HTTP, each
// time through a random node. Each line of the standard input is a command, and is answered with a
// line of JSON:
//
//	load GRAINS PORT...
//
//	flood CALLS          makes that many calls, as fast as 64 callers can
//	pace RATE SECONDS    starts RATE calls per second
//	verify               compares a sample of the grains with the additions that were acknowledged
//
// Half of the calls add 1, and the others only read. Every grain begins with the value 1. The sequence
// of the calls is the same in each run, and the first one that fails ends the program.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"goakt-cpp/bench/peers/workload"
)

const (
	floodCallers = 64
	// The exponent of Zipf's law, as in YCSB. Of 100,000 grains, the most popular one gets 8 % of the
	// calls, and the thousand most popular ones 60 %.
	skew = 0.99
)

// The percentiles are in nanoseconds.
type result struct {
	Calls   int     `json:"calls"`
	Seconds float64 `json:"seconds"`
	P50     int64   `json:"p50,omitempty"`
	P99     int64   `json:"p99,omitempty"`
}

type clients struct {
	http  http.Client
	ports []string
	// For each grain, the acknowledged additions, and the sum of its weight and those before it.
	added      []atomic.Int32
	cumulative []float64
	random     *rand.Rand
}

func newClients(grains int, ports []string) *clients {
	c := &clients{ports: ports, added: make([]atomic.Int32, grains), random: rand.New(rand.NewPCG(1, 1))}
	// Calls beyond the connections wait in the client, which counts towards their time.
	c.http = http.Client{Timeout: time.Minute, Transport: &http.Transport{MaxConnsPerHost: 256, MaxIdleConnsPerHost: 256,
		IdleConnTimeout: 30 * time.Second}}
	sum := 0.0
	for rank := range grains {
		sum += math.Pow(float64(rank+1), -skew)
		c.cumulative = append(c.cumulative, sum)
	}
	return c
}

func (c *clients) popularGrain() int {
	grain, _ := slices.BinarySearch(c.cumulative, c.random.Float64()*c.cumulative[len(c.cumulative)-1])
	return grain
}

// add returns the new value of the grain.
func (c *clients) add(grain int, amount int32) int32 {
	url := fmt.Sprintf("http://127.0.0.1:%s/v1/grains/ledger/%d/ask/api.Add", c.ports[rand.IntN(len(c.ports))], grain)
	response, err := c.http.Post(url, "application/json", strings.NewReader(fmt.Sprintf(`{"amount":%d}`, amount)))
	workload.Must(err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	workload.Must(err)
	if response.StatusCode != http.StatusOK {
		workload.Fail(fmt.Sprintf("%s: %s: %s", url, response.Status, body))
	}
	var reply struct{ Value int32 }
	workload.Must(json.Unmarshal(body, &reply))
	c.added[grain].Add(amount)
	return reply.Value
}

func (c *clients) flood(calls int) result {
	start := time.Now()
	inFlight := make(chan struct{}, floodCallers)
	var finished sync.WaitGroup
	for range calls {
		inFlight <- struct{}{}
		grain, amount := c.popularGrain(), c.random.Int32N(2)
		finished.Go(func() {
			c.add(grain, amount)
			<-inFlight
		})
	}
	finished.Wait()
	return result{Calls: calls, Seconds: time.Since(start).Seconds()}
}

// pace does not wait for one call before it starts the next, and measures each from the time at
// which it was due. A pause of a server therefore counts for every call that it delays.
func (c *clients) pace(rate, seconds int) result {
	times := make([]time.Duration, rate*seconds)
	var finished sync.WaitGroup
	start := time.Now()
	for i := range times {
		due := start.Add(time.Duration(i) * time.Second / time.Duration(rate))
		workload.SleepUntil(due)
		grain, amount := c.popularGrain(), c.random.Int32N(2)
		finished.Go(func() {
			c.add(grain, amount)
			times[i] = time.Since(due)
		})
	}
	finished.Wait()
	slices.Sort(times)
	return result{len(times), time.Since(start).Seconds(), int64(times[len(times)/2]), int64(times[len(times)*99/100])}
}

func (c *clients) verify() result {
	const sample = 200
	start := time.Now()
	for range sample {
		grain := c.popularGrain()
		if value, added := c.add(grain, 0), c.added[grain].Load(); value != 1+added {
			workload.Fail(fmt.Sprintf("ledger/%d has the value %d after %d additions", grain, value, added))
		}
	}
	return result{Calls: sample, Seconds: time.Since(start).Seconds()}
}

func (c *clients) execute(command string) result {
	var count, seconds int
	if _, err := fmt.Sscanf(command, "flood %d", &count); err == nil {
		return c.flood(count)
	}
	if _, err := fmt.Sscanf(command, "pace %d %d", &count, &seconds); err == nil {
		return c.pace(count, seconds)
	}
	if command != "verify" {
		workload.Fail("unknown command: " + command)
	}
	return c.verify()
}

func main() {
	if len(os.Args) < 3 {
		workload.Fail("usage: load GRAINS PORT...")
	}
	grains, err := strconv.Atoi(os.Args[1])
	workload.Must(err)
	c := newClients(grains, os.Args[2:])
	for commands := bufio.NewScanner(os.Stdin); commands.Scan(); {
		workload.Must(json.NewEncoder(os.Stdout).Encode(c.execute(commands.Text())))
	}
}
