// Command interop is the server and the client of grpc-go's interoperability tests.
package main

import (
	"context"
	"crypto/tls"
	"flag"
	"fmt"
	"log"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/interop"
	pb "google.golang.org/grpc/interop/grpc_testing"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/reflection"
	"google.golang.org/grpc/status"
)

var (
	authority = flag.String("authority", "", "host name of the service")
	secure    = flag.Bool("tls", false, "use TLS, with any certificate")
	token     = flag.String("token", "", "bearer token")
	length    = flag.Duration("for", time.Second, "duration of the load")
)

func main() {
	flag.Parse()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute+*length)
	defer cancel()
	if *token != "" {
		ctx = metadata.AppendToOutgoingContext(ctx, "authorization", "Bearer "+*token)
	}
	switch flag.Arg(0) {
	case "serve":
		serve()
	case "test":
		test(ctx, connect())
	case "call":
		_, err := connect().EmptyCall(ctx, &pb.Empty{})
		fmt.Println(status.Code(err), err)
	case "fail":
		_, err := connect().UnimplementedCall(ctx, &pb.Empty{})
		fmt.Println(status.Code(err), err)
	case "load":
		load(ctx)
	default:
		log.Fatal("usage: interop [flags] serve | test|call|fail|load ADDRESS")
	}
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func serve() {
	listener, err := net.Listen("tcp", "127.0.0.1:"+os.Getenv("PORT"))
	must(err)
	server := grpc.NewServer()
	pb.RegisterTestServiceServer(server, interop.NewTestServer())
	healthpb.RegisterHealthServer(server, health.NewServer())
	reflection.Register(server)
	must(server.Serve(listener))
}

func connect() pb.TestServiceClient {
	transport := insecure.NewCredentials()
	if *secure {
		transport = credentials.NewTLS(&tls.Config{InsecureSkipVerify: true})
	}
	conn, err := grpc.NewClient(flag.Arg(1), grpc.WithTransportCredentials(transport), grpc.WithAuthority(*authority))
	must(err)
	return pb.NewTestServiceClient(conn)
}

func test(ctx context.Context, client pb.TestServiceClient) {
	for _, do := range []func(context.Context, pb.TestServiceClient, ...grpc.CallOption){
		interop.DoEmptyUnaryCall, interop.DoLargeUnaryCall, interop.DoClientStreaming, interop.DoServerStreaming,
		interop.DoPingPong, interop.DoEmptyStream, interop.DoTimeoutOnSleepingServer, interop.DoCancelAfterBegin,
		interop.DoCancelAfterFirstResponse, interop.DoCustomMetadata, interop.DoStatusCodeAndMessage,
		interop.DoSpecialStatusMessage, serverEndsFirst,
	} {
		do(ctx, client)
	}
	fmt.Println("passed")
}

// serverEndsFirst wants the status of a stream whose client has not finished.
func serverEndsFirst(ctx context.Context, client pb.TestServiceClient, _ ...grpc.CallOption) {
	stream, err := client.FullDuplexCall(ctx)
	must(err)
	must(stream.Send(&pb.StreamingOutputCallRequest{ResponseParameters: []*pb.ResponseParameters{{Size: 1}}}))
	_, err = stream.Recv()
	must(err)
	must(stream.Send(&pb.StreamingOutputCallRequest{ResponseStatus: &pb.EchoStatus{Code: int32(codes.Aborted)}}))
	if _, err = stream.Recv(); status.Code(err) != codes.Aborted {
		log.Fatal("the server has ended the stream, and the client got: ", err)
	}
}

// load prints the calls a second of 32 callers on 4 connections.
func load(ctx context.Context) {
	var calls atomic.Int64
	var callers sync.WaitGroup
	begun := time.Now()
	for range 4 {
		client := connect()
		for range 8 {
			callers.Go(func() {
				for time.Since(begun) < *length {
					_, err := client.UnaryCall(ctx, &pb.SimpleRequest{ResponseSize: 100})
					must(err)
					calls.Add(1)
				}
			})
		}
	}
	callers.Wait()
	fmt.Println(float64(calls.Load()) / time.Since(begun).Seconds())
}
