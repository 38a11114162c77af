module otlp-peer

go 1.26.0

require go.opentelemetry.io/proto/otlp v1.9.0

require google.golang.org/protobuf v1.36.12-0.20260120151049-f2248ac996af
