// SPDX-License-Identifier: Apache-2.0

package main

import (
	"math/rand"
	"sync"
	_ "unsafe" // For go:linkname.

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

const countsUnsyncedCopy, hasAsyncStorage = true, false

var transitions = []pb.ConfChangeTransition{pb.ConfChangeTransitionAuto, pb.ConfChangeTransitionJointExplicit}

// The library's generator of election timeouts, which it offers no way to seed.
type lockedRand struct {
	mu   sync.Mutex
	rand *rand.Rand
}

//go:linkname globalRand go.etcd.io/etcd/raft.globalRand
var globalRand *lockedRand

// Without a method, the linker finds no debugging information for the type.
func (r *lockedRand) seed(random *rand.Rand) { r.rand = random }

func seedLibrary(random *rand.Rand) { globalRand.seed(random) }

func attachable(s snapshot) pb.Snapshot { return s }

// These releases have neither the settings nor the call.
func varyNewerSettings(*raft.Config, *rand.Rand) {}
func forgetLeader(*raft.RawNode)                 {}

// Storage is always synchronous in these releases.
func setAsyncStorage(*raft.Config, bool) {}
func isForStorage(message) bool          { return false }
func (n *node) advance(rd *raft.Ready)   { n.raw.Advance(*rd) }
