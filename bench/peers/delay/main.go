// A TCP proxy on loopback that makes a server seem distant. It delays the server's bytes by the whole
// round trip, and does not limit how many of them are on their way.
//
//	delay PORT SERVER ROUND_TRIP
package main

import (
	"bytes"
	"io"
	"net"
	"os"
	"time"

	"goakt-cpp/bench/peers/workload"
)

type chunk struct {
	data []byte
	due  time.Time
}

func serve(client net.Conn, address string, roundTrip time.Duration) {
	defer client.Close()
	server, err := net.Dial("tcp", address)
	workload.Must(err)
	go func() {
		_, _ = io.Copy(server, client)
		server.Close()
	}()
	chunks := make(chan chunk, 1024)
	go func() {
		defer close(chunks)
		for buffer := make([]byte, 1<<16); ; {
			size, err := server.Read(buffer)
			if err != nil {
				return
			}
			chunks <- chunk{bytes.Clone(buffer[:size]), time.Now().Add(roundTrip)}
		}
	}()
	for next := range chunks {
		workload.SleepUntil(next.due)
		_, _ = client.Write(next.data)
	}
}

func main() {
	if len(os.Args) != 4 {
		workload.Fail("usage: delay PORT SERVER ROUND_TRIP")
	}
	roundTrip, err := time.ParseDuration(os.Args[3])
	workload.Must(err)
	listener, err := net.Listen("tcp", "127.0.0.1:"+os.Args[1])
	workload.Must(err)
	for {
		client, err := listener.Accept()
		workload.Must(err)
		go serve(client, os.Args[2], roundTrip)
	}
}
