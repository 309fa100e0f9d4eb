// Writes a key to the key-value store and reads it back, using only code generated from the .proto file.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"raft-go-client/kv"
)

// Client tries each server in turn. Writes carry a session and a sequence number, so each is applied exactly once.
type Client struct {
	servers  []kv.KVClient
	session  uint64
	sequence uint64
}

// Open connects to the servers and opens a session.
func Open(ctx context.Context, addresses []string) (*Client, error) {
	client := &Client{}
	for _, address := range addresses {
		// The example's servers do not use TLS. Both functions exist in every 1.x version of gRPC.
		connection, err := grpc.Dial(address, grpc.WithInsecure())
		if err != nil {
			return nil, err
		}
		client.servers = append(client.servers, kv.NewKVClient(connection))
	}
	opened, err := call(ctx, client, kv.KVClient.OpenSession, &kv.OpenSessionRequest{})
	client.session = opened.GetId()
	return client, err
}

// call tries the servers until one responds or ctx is done. Any server accepts any request and forwards it to the leader if needed.
func call[Request, Response any](
	ctx context.Context,
	client *Client,
	method func(kv.KVClient, context.Context, Request, ...grpc.CallOption) (Response, error),
	request Request,
) (Response, error) {
	for {
		attempt, cancel := context.WithTimeout(ctx, 2*time.Second)
		response, err := method(client.servers[0], attempt, request)
		cancel()
		switch status.Code(err) {
		case codes.Unavailable, codes.Unknown, codes.Aborted, codes.DeadlineExceeded, codes.ResourceExhausted:
			// This server is down, has no leader, or is overloaded.
		default:
			return response, err
		}
		client.servers = append(client.servers[1:], client.servers[0])
		select {
		case <-ctx.Done():
			return response, err
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// Set writes a value exactly once, even if the request is retried.
func (client *Client) Set(ctx context.Context, key, value string) error {
	client.sequence++
	// All earlier responses have arrived, so the servers can discard their cached results.
	session := &kv.Session{Id: client.session, Sequence: client.sequence, FirstUnacknowledged: client.sequence}
	request := &kv.SetRequest{Key: []byte(key), Value: []byte(value), Session: session}
	_, err := call(ctx, client, kv.KVClient.Set, request)
	return err
}

// Get returns the value of a key, and whether the key exists.
func (client *Client) Get(ctx context.Context, key string) (string, bool, error) {
	found, err := call(ctx, client, kv.KVClient.Get, &kv.GetRequest{Key: []byte(key)})
	return string(found.GetValue()), found.GetFound(), err
}

// Close ends the session, which would otherwise expire after an hour.
func (client *Client) Close(ctx context.Context) error {
	_, err := call(ctx, client, kv.KVClient.CloseSession, &kv.CloseSessionRequest{Id: client.session})
	return err
}

func run(ctx context.Context, addresses []string) error {
	client, err := Open(ctx, addresses)
	if err != nil {
		return err
	}
	if err := client.Set(ctx, "greeting", "hello from Go"); err != nil {
		return err
	}
	for _, key := range []string{"greeting", "nothing"} {
		value, found, err := client.Get(ctx, key)
		if err != nil {
			return err
		}
		fmt.Printf("%s: %q, %t\n", key, value, found)
	}
	return client.Close(ctx)
}

func main() {
	addresses := os.Args[1:]
	if len(addresses) == 0 {
		addresses = []string{"127.0.0.1:7601", "127.0.0.1:7602", "127.0.0.1:7603"}
	}
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	if token := os.Getenv("RAFT_TOKEN"); token != "" {
		// Servers that use tokens require one on every request.
		ctx = metadata.AppendToOutgoingContext(ctx, "authorization", "Bearer "+token)
	}
	if err := run(ctx, addresses); err != nil {
		log.Fatal(err)
	}
}
