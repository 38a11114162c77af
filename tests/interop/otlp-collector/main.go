// Command otlp-collector runs the OTLP receiver of the OpenTelemetry Collector on the address of its argument.
// The header X-Outcome of a request says what the pipeline behind the receiver does. Accepted traces are printed as JSON.
// The receiver never reports a partial success, so without an argument this prints one from the Collector's encoder.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	"go.opentelemetry.io/collector/client"
	"go.opentelemetry.io/collector/component/componenttest"
	"go.opentelemetry.io/collector/confmap"
	"go.opentelemetry.io/collector/consumer"
	"go.opentelemetry.io/collector/consumer/consumererror"
	"go.opentelemetry.io/collector/pdata/ptrace"
	"go.opentelemetry.io/collector/pdata/ptrace/ptraceotlp"
	"go.opentelemetry.io/collector/receiver/otlpreceiver"
	"go.opentelemetry.io/collector/receiver/receivertest"
	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/durationpb"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func consume(ctx context.Context, traces ptrace.Traces) error {
	for _, outcome := range client.FromContext(ctx).Metadata.Get("X-Outcome") {
		switch outcome {
		case "unavailable":
			return errors.New("the queue is full")
		case "throttled":
			delay := &errdetails.RetryInfo{RetryDelay: durationpb.New(3 * time.Second)}
			return must(status.New(codes.ResourceExhausted, "too many spans").WithDetails(delay)).Err()
		case "invalid":
			return status.Error(codes.InvalidArgument, "unknown tenant")
		case "permanent":
			return consumererror.NewPermanent(errors.New("no exporter takes traces"))
		}
	}
	fmt.Println(string(must(new(ptrace.JSONMarshaler).MarshalTraces(traces))))
	return nil
}

func main() {
	if len(os.Args) == 1 {
		response := ptraceotlp.NewExportResponse()
		response.PartialSuccess().SetRejectedSpans(1)
		response.PartialSuccess().SetErrorMessage("too old")
		must(os.Stdout.Write(must(response.MarshalProto())))
		return
	}
	ctx, factory := context.Background(), otlpreceiver.NewFactory()
	config := factory.CreateDefaultConfig()
	http := map[string]any{"endpoint": os.Args[1], "include_metadata": true}
	if err := confmap.NewFromStringMap(map[string]any{"protocols": map[string]any{"http": http}}).Unmarshal(config); err != nil {
		log.Fatal(err)
	}
	receiver := must(factory.CreateTraces(ctx, receivertest.NewNopSettings(factory.Type()), config, must(consumer.NewTraces(consume))))
	if err := receiver.Start(ctx, componenttest.NewNopHost()); err != nil {
		log.Fatal(err)
	}
	select {}
}
