// What library-node.ts does, on hashicorp/raft: a key-value map whose program calls its own node.
// Arguments: the id, the data directory, and the addresses of all nodes. It takes the orders of load/orders.ts.
package main

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb"
)

const timeout = 30 * time.Second

var value = strings.Repeat("v", 100)

func must[T any](result T, err error) T {
	if err != nil {
		panic(err)
	}
	return result
}

type store struct {
	lock   sync.RWMutex
	values map[string]string
}

// An entry has one line "key=value" for each write.
func (s *store) Apply(entry *raft.Log) any {
	s.lock.Lock()
	defer s.lock.Unlock()
	for rest := entry.Data; len(rest) > 0; {
		var line []byte
		line, rest, _ = bytes.Cut(rest, []byte{'\n'})
		key, value, _ := bytes.Cut(line, []byte{'='})
		s.values[string(key)] = string(value)
	}
	return nil
}

type snapshot struct{ bytes.Buffer }

func (s *store) Snapshot() (raft.FSMSnapshot, error) {
	made := &snapshot{}
	return made, gob.NewEncoder(made).Encode(s.values)
}

func (s *store) Restore(from io.ReadCloser) error {
	s.lock.Lock()
	defer s.lock.Unlock()
	clear(s.values)
	return gob.NewDecoder(from).Decode(&s.values)
}

func (s *snapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := s.WriteTo(sink); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

func (*snapshot) Release() {}

type serve func(data []byte) error

// As in votelab/raft, the calls that come while one batch is under way form the next one.
func batching(inner serve) serve {
	type call struct {
		data   []byte
		answer chan error
	}
	waiting := make(chan call, 4096)
	go func() {
		for {
			batch := []call{<-waiting}
			for range len(waiting) {
				batch = append(batch, <-waiting)
			}
			var data []byte
			for _, each := range batch {
				data = append(data, each.data...)
			}
			err := inner(data)
			for _, each := range batch {
				each.answer <- err
			}
		}
	}()
	return func(data []byte) error {
		answer := make(chan error, 1)
		waiting <- call{data, answer}
		return <-answer
	}
}

func open(id, directory string, addresses []string, state *store) *raft.Raft {
	config := raft.DefaultConfig()
	config.LocalID, config.LogOutput, config.LogLevel = raft.ServerID(id), io.Discard, "ERROR"
	config.MaxAppendEntries, config.BatchApplyCh = 1024, true // its quickest settings
	must(0, os.MkdirAll(directory, 0o700))
	disk := must(boltdb.NewBoltStore(filepath.Join(directory, "raft.db"))) // syncs every transaction
	snapshots := must(raft.NewFileSnapshotStore(directory, 1, io.Discard))
	own := addresses[must(strconv.Atoi(id))-1]
	transport := must(raft.NewTCPTransport(own, nil, 3, timeout, io.Discard))
	node := must(raft.NewRaft(config, state, must(raft.NewLogCache(4096, disk)), disk, snapshots, transport))
	var servers []raft.Server
	for at, address := range addresses {
		servers = append(servers, raft.Server{ID: raft.ServerID(strconv.Itoa(at + 1)), Address: raft.ServerAddress(address)})
	}
	node.BootstrapCluster(raft.Configuration{Servers: servers})
	return node
}

// Waits for a leader. If that is this node, it has committed an entry, so that VerifyLeader makes a read linearizable.
func leaderOf(node *raft.Raft) int {
	for ; ; time.Sleep(2 * time.Millisecond) {
		_, id := node.LeaderWithID()
		if id != "" && (node.State() != raft.Leader || node.Barrier(timeout).Error() == nil) {
			return must(strconv.Atoi(string(id)))
		}
	}
}

type order struct {
	Operation    string
	Slots, Names int
	Length       struct {
		WarmMs, Ms float64
		Calls      int64
	}
}

// The closed loop of load/closed-loop.ts. A call counts if it ends within the measurement.
func carryOut(given order, call func(at int) error) map[string]any {
	isTimed := given.Length.Calls == 0
	begin := time.Now().Add(time.Duration(given.Length.WarmMs * 1e6))
	end := begin.Add(time.Duration(given.Length.Ms * 1e6))
	var next atomic.Int64
	var all sync.WaitGroup
	var lock sync.Mutex
	latencies, answered, failed, failure := []int64{}, 0, 0, ""
	for range given.Slots {
		all.Add(1)
		go func() {
			defer all.Done()
			var own []int64
			var err error
			count := 0
			for began := time.Now(); err == nil; count++ {
				at := next.Add(1)
				if (isTimed && began.After(end)) || (!isTimed && at > given.Length.Calls) {
					break
				}
				err = call(int(at - 1))
				now := time.Now()
				if !isTimed || (now.After(begin) && now.Before(end)) {
					own = append(own, max(1, now.Sub(began).Microseconds()))
				}
				began = now
			}
			lock.Lock()
			defer lock.Unlock()
			latencies, answered = append(latencies, own...), answered+count
			if err != nil {
				failed, failure = failed+1, err.Error()
			}
		}()
	}
	all.Wait()
	if !isTimed {
		end = time.Now()
	}
	return map[string]any{"calls": len(latencies), "answered": answered, "failed": failed, "failure": failure,
		"seconds": end.Sub(begin).Seconds(), "cpuMicros": 0, "latencies": latencies}
}

func main() {
	state := &store{values: map[string]string{}}
	node := open(os.Args[1], os.Args[2], os.Args[3:], state)
	alone := map[string]serve{
		"write": func(data []byte) error { return node.Apply(data, timeout).Error() },
		"read":  func([]byte) error { return node.VerifyLeader().Error() },
	}
	together := map[string]serve{"write": batching(alone["write"]), "read": batching(alone["read"])}

	// The channel of a child process of Node.js carries one line of JSON for each message.
	channel := os.NewFile(uintptr(must(strconv.Atoi(os.Getenv("NODE_CHANNEL_FD")))), "parent")
	for messages, answers := json.NewDecoder(channel), json.NewEncoder(channel); ; {
		var message json.RawMessage
		var given order
		if messages.Decode(&message) != nil {
			return
		}
		if string(message) == `"leader?"` {
			must(0, answers.Encode(leaderOf(node)))
			continue
		}
		must(0, json.Unmarshal(message, &given))
		send := together[given.Operation]
		if given.Slots == 1 {
			send = alone[given.Operation]
		}
		must(0, answers.Encode(carryOut(given, func(at int) error {
			if given.Operation == "write" {
				return send([]byte("first-" + strconv.Itoa(at%given.Names) + "=" + value + "\n"))
			}
			err := send(nil)
			state.lock.RLock()
			defer state.lock.RUnlock()
			if err == nil && state.values["first-0"] != value {
				return fmt.Errorf("the key to be read is not there")
			}
			return err
		})))
	}
}
