// One process of the library benchmark, with hashicorp/raft and BoltDB. It has the state machine `bytes` of
// library-member.mjs and the load of closed-loop.mjs.
//
// Arguments: its directory, its address, and the addresses of all members. It reads one load per line as JSON, and
// writes one result per line. For `null`, the result is whether it is the leader. It exits when its input ends.
package main

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"os"
	"path/filepath"
	"sort"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb"
)

const keyBytes = len("bench/00000000")

var value = bytes.Repeat([]byte("raft"), 64)

type store struct{ entries map[string][]byte }

func (s *store) Apply(entry *raft.Log) interface{} {
	s.entries[string(entry.Data[:keyBytes])] = entry.Data
	return nil
}

func (s *store) Snapshot() (raft.FSMSnapshot, error) {
	var encoded bytes.Buffer
	err := gob.NewEncoder(&encoded).Encode(s.entries)
	return snapshot(encoded.Bytes()), err
}

func (s *store) Restore(source io.ReadCloser) error {
	s.entries = map[string][]byte{}
	return gob.NewDecoder(source).Decode(&s.entries)
}

type snapshot []byte

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	_, err := sink.Write(s)
	return err
}

func (snapshot) Release() {}

type load struct {
	Callers         int
	Keys, Calls     int64
	Seconds, WarmUp float64
}

func (l *load) run(node *raft.Raft) map[string]float64 {
	start := time.Now().Add(time.Duration(l.WarmUp * float64(time.Second)))
	end := start.Add(time.Duration(l.Seconds * float64(time.Second)))
	var requests int64
	var latencies []float64
	var mutex sync.Mutex
	var callers sync.WaitGroup
	callers.Add(l.Callers)
	for i := 0; i < l.Callers; i++ {
		go func() {
			defer callers.Done()
			var own []float64
			for sentAt := time.Now(); sentAt.Before(end) || atomic.LoadInt64(&requests) < l.Calls; {
				key := fmt.Sprintf("bench/%08d", atomic.AddInt64(&requests, 1)%l.Keys)
				check(node.Apply(append([]byte(key), value...), 0).Error())
				now := time.Now()
				if now.After(start) && now.Before(end) {
					own = append(own, 1000*now.Sub(sentAt).Seconds())
				}
				sentAt = now
			}
			mutex.Lock()
			defer mutex.Unlock()
			latencies = append(latencies, own...)
		}()
	}
	callers.Wait()
	count := len(latencies)
	if count == 0 {
		return map[string]float64{"perSecond": 0}
	}
	sort.Float64s(latencies)
	return map[string]float64{
		"perSecond": float64(count) / l.Seconds,
		"p50Ms":     latencies[count/2],
		"p99Ms":     latencies[count*99/100],
	}
}

func startNode(directory, address string, members []string) *raft.Raft {
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(address)
	config.LogOutput = io.Discard
	// The highest value that is allowed. The default of 64 would need four fsyncs for 256 callers.
	config.MaxAppendEntries = 1024
	snapshots, err := raft.NewFileSnapshotStore(directory, 1, io.Discard)
	check(err)
	database, err := raftboltdb.NewBoltStore(filepath.Join(directory, "raft.db"))
	check(err)
	cache, err := raft.NewLogCache(4096, database)
	check(err)
	transport, err := raft.NewTCPTransport(address, nil, 3, 10*time.Second, io.Discard)
	check(err)
	var servers []raft.Server
	for _, member := range members {
		servers = append(servers, raft.Server{ID: raft.ServerID(member), Address: raft.ServerAddress(member)})
	}
	check(raft.BootstrapCluster(config, cache, database, snapshots, transport, raft.Configuration{Servers: servers}))
	node, err := raft.NewRaft(config, &store{map[string][]byte{}}, cache, database, snapshots, transport)
	check(err)
	return node
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	node := startNode(os.Args[1], os.Args[2], os.Args[3:])
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for input.More() {
		var request *load
		check(input.Decode(&request))
		if request == nil {
			check(output.Encode(node.State() == raft.Leader))
		} else {
			check(output.Encode(request.run(node)))
		}
	}
}
