// SPDX-License-Identifier: Apache-2.0

// A key-value server on hashicorp/raft and raft-boltdb, with one request per line on port 7000.
// It uses only what versions 1.1 to 1.5 of the library have in common. Reads go through the log.
package main

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb"
)

const clientPort, peerPort = ":7000", ":7001"

var version = "unknown" // Of the library; set by the linker.

// Keys and values are base64, so that they can hold any bytes.
type request struct {
	Op       string
	Key      string  `json:",omitempty"` // Or the name of a member.
	Value    *string `json:",omitempty"` // nil stands for an absent key.
	Expected *string `json:",omitempty"`
}

type store struct {
	sync.Mutex
	values map[string]string
}

func newStore() *store { return &store{values: map[string]string{}} }

// Apply returns the value that the key had before.
func (s *store) Apply(entry *raft.Log) any {
	var r request
	check(json.Unmarshal(entry.Data, &r))
	s.Lock()
	defer s.Unlock()
	old, found := s.values[r.Key]
	matches := found == (r.Expected != nil) && (!found || old == *r.Expected)
	if r.Op == "put" || r.Op == "cas" && matches {
		if r.Value == nil {
			delete(s.values, r.Key)
		} else {
			s.values[r.Key] = *r.Value
		}
	}
	if !found {
		return nil
	}
	return old
}

func (s *store) lookUp(key string) any {
	s.Lock()
	defer s.Unlock()
	if value, found := s.values[key]; found {
		return value
	}
	return nil
}

func (s *store) encode() []byte {
	s.Lock()
	defer s.Unlock()
	return must(json.Marshal(s.values))
}

func (s *store) Snapshot() (raft.FSMSnapshot, error) { return snapshot(s.encode()), nil }

func (s *store) Restore(source io.ReadCloser) error {
	s.Lock()
	defer s.Unlock()
	s.values = map[string]string{}
	return json.NewDecoder(source).Decode(&s.values)
}

type snapshot []byte

func (s snapshot) Release() {}

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(s); err != nil {
		sink.Cancel()
		return err
	}
	return sink.Close()
}

// The library has no cluster id, so each connection between peers begins with a digest of the token.
type peerLayer struct {
	net.Listener
	address net.Addr
	token   [sha256.Size]byte
}

func (l peerLayer) Addr() net.Addr { return l.address }

func (l peerLayer) Dial(address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	conn, err := net.DialTimeout("tcp", string(address), timeout)
	if err != nil {
		return nil, err
	}
	if _, err = conn.Write(l.token[:]); err != nil {
		conn.Close()
		return nil, err
	}
	return conn, nil
}

func (l peerLayer) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	return &acceptedPeer{Conn: conn, awaited: l.token[:]}, err
}

// The first read checks the token, so that a silent peer cannot block Accept.
type acceptedPeer struct {
	net.Conn
	awaited []byte
}

func (p *acceptedPeer) Read(buffer []byte) (int, error) {
	token := make([]byte, len(p.awaited))
	if _, err := io.ReadFull(p.Conn, token); err != nil {
		return 0, err
	}
	if !bytes.Equal(token, p.awaited) {
		return 0, errors.New("the peer has another token")
	}
	p.awaited = nil
	return p.Conn.Read(buffer)
}

func check(err error) {
	if err != nil {
		log.Fatal("fatal: ", err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func handle(node *raft.Raft, s *store, line []byte) (any, error) {
	var r request
	if err := json.Unmarshal(line, &r); err != nil {
		return nil, err
	}
	switch r.Op {
	case "status":
		stats := node.Stats()
		return map[string]any{"leader": node.Leader(), "term": stats["term"], "commit": stats["commit_index"]}, nil
	case "add":
		return nil, node.AddVoter(raft.ServerID(r.Key), raft.ServerAddress(r.Key+peerPort), 0, 0).Error()
	case "remove":
		return nil, node.RemoveServer(raft.ServerID(r.Key), 0, 0).Error()
	case "transfer":
		return nil, node.LeadershipTransferToServer(raft.ServerID(r.Key), raft.ServerAddress(r.Key+peerPort)).Error()
	case "compact":
		return true, node.Snapshot().Error()
	case "own":
		return s.lookUp(r.Key), nil
	case "backup":
		return string(s.encode()), nil
	case "restore":
		if r.Value == nil || json.Unmarshal([]byte(*r.Value), &newStore().values) != nil {
			return nil, errors.New("the backup is damaged")
		}
		meta := raft.SnapshotMeta{Version: raft.SnapshotVersionMax, Size: int64(len(*r.Value))}
		return nil, node.Restore(&meta, strings.NewReader(*r.Value), 0)
	}
	future := node.Apply(line, time.Second)
	if err := future.Error(); err != nil {
		return nil, err
	}
	return future.Response(), nil
}

func serve(node *raft.Raft, s *store, conn net.Conn) {
	defer conn.Close()
	for lines := bufio.NewReader(conn); ; {
		line, err := lines.ReadBytes('\n')
		if err != nil {
			return
		}
		reply := map[string]any{}
		if result, err := handle(node, s, line); err != nil {
			reply["error"] = err.Error()
		} else if result != nil {
			reply["result"] = result
		}
		if json.NewEncoder(conn).Encode(reply) != nil {
			return
		}
	}
}

// Clients are served until the library has stopped, so that their requests meet its shutdown.
func stopOnSignal(node *raft.Raft) {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM)
	<-signals
	check(node.Shutdown().Error())
	os.Exit(0)
}

func main() {
	name := flag.String("name", "", "this member's host name")
	peers := flag.String("peers", "", "the members for -bootstrap or -force, separated by commas")
	token := flag.String("token", "", "the name of the cluster")
	entries := flag.Uint64("snapshot-entries", 8192, "entries between snapshots")
	timeout := flag.Duration("timeout", time.Second, "the heartbeat and election timeouts")
	bootstrap := flag.Bool("bootstrap", false, "begin a cluster, unless there is state already")
	force := flag.Bool("force", false, "keep the log, but replace the membership")
	printVersion := flag.Bool("version", false, "print the library's version")
	flag.Parse()
	if *printVersion {
		fmt.Println("hashicorp/raft", version)
		return
	}

	config := raft.DefaultConfig()
	config.LocalID, config.LogLevel = raft.ServerID(*name), "INFO"
	config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = *timeout, *timeout, *timeout/2
	config.SnapshotThreshold, config.TrailingLogs, config.SnapshotInterval = *entries, *entries/2, time.Second
	db := must(raftboltdb.NewBoltStore("raft.db"))
	snapshots := must(raft.NewFileSnapshotStore(".", 2, os.Stderr))
	check(must(os.Open(".")).Sync()) // Neither store syncs the directory in which it creates itself.
	address := must(net.ResolveTCPAddr("tcp4", *name+peerPort))
	layer := peerLayer{must(net.Listen("tcp", peerPort)), address, sha256.Sum256([]byte(*token))}
	transport := raft.NewNetworkTransport(layer, 3, 5*time.Second, os.Stderr)

	var members raft.Configuration
	for _, peer := range strings.Split(*peers, ",") {
		server := raft.Server{ID: raft.ServerID(peer), Address: raft.ServerAddress(peer + peerPort)}
		members.Servers = append(members.Servers, server)
	}
	if *force {
		check(raft.RecoverCluster(config, newStore(), db, db, snapshots, transport, members))
	} else if *bootstrap && !must(raft.HasExistingState(db, db, snapshots)) {
		check(raft.BootstrapCluster(config, db, db, snapshots, transport, members))
	}
	s := newStore()
	node := must(raft.NewRaft(config, s, db, db, snapshots, transport))
	go stopOnSignal(node)
	listener := must(net.Listen("tcp", clientPort))
	for {
		go serve(node, s, must(listener.Accept()))
	}
}
