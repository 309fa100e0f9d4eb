// Takes a lock and increments a counter in the key-value store, using etcd's Go client.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"time"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
)

func increment(ctx context.Context, client *clientv3.Client) (int, error) {
	// The session renews a lease. If this process dies, the lease expires and the lock is released.
	session, err := concurrency.NewSession(client, concurrency.WithTTL(10), concurrency.WithContext(ctx))
	if err != nil {
		return 0, err
	}
	// Closing the session revokes the lease, which releases the lock.
	defer session.Close()
	mutex := concurrency.NewMutex(session, "locks/visits")
	if err := mutex.Lock(ctx); err != nil {
		return 0, err
	}

	found, err := client.Get(ctx, "visits")
	if err != nil {
		return 0, err
	}
	visits := 0
	if len(found.Kvs) > 0 {
		if visits, err = strconv.Atoi(string(found.Kvs[0].Value)); err != nil {
			return 0, err
		}
	}
	visits++

	// The lease can expire while this process is paused, so write only if it still holds the lock.
	written, err := client.Txn(ctx).If(mutex.IsOwner()).Then(clientv3.OpPut("visits", strconv.Itoa(visits))).Commit()
	if err != nil {
		return 0, err
	}
	if !written.Succeeded {
		return 0, fmt.Errorf("lost the lock %s", mutex.Key())
	}
	return visits, nil
}

func main() {
	if len(os.Args) < 2 {
		log.Fatal("usage: go-client HOST:PORT...")
	}
	config := clientv3.Config{Endpoints: os.Args[1:], DialTimeout: 10 * time.Second}
	if token := os.Getenv("RAFT_TOKEN"); token != "" {
		config.Username, config.Password = "example", token
	}
	client, err := clientv3.New(config)
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()

	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	visits, err := increment(ctx, client)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("visits:", visits)
}
