// Command otlp-peer decodes the traces of OTLP on its standard input with OpenTelemetry's own types, and prints them as JSON.
package main

import (
	"fmt"
	"io"
	"log"
	"os"

	trace "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
)

func main() {
	body, err := io.ReadAll(os.Stdin)
	if err != nil {
		log.Fatal(err)
	}
	// It has the same encoding as ExportTraceServiceRequest, whose package needs gRPC.
	var traces trace.TracesData
	if err := proto.Unmarshal(body, &traces); err != nil {
		log.Fatal(err)
	}
	fmt.Println(protojson.Format(&traces))
}
