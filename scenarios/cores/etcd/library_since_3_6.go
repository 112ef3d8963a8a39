// SPDX-License-Identifier: Apache-2.0

package main

import (
	cryptorand "crypto/rand"
	"math/rand"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

const countsUnsyncedCopy, hasAsyncStorage = false, true

var transitions = []pb.ConfChangeTransition{
	pb.ConfChangeTransitionAuto, pb.ConfChangeTransitionJointExplicit, pb.ConfChangeTransitionJointImplicit}

// The library draws its election timeouts from crypto/rand.
func seedLibrary(random *rand.Rand) { cryptorand.Reader = random }

func attachable(s snapshot) *pb.Snapshot { return pointer(s) }

func varyNewerSettings(c *raft.Config, shared *rand.Rand) {
	c.MaxInflightBytes = pick(shared, 0, max(c.MaxSizePerMsg, 600))
	c.StepDownOnRemoval = pick(shared, false, true)
}

func forgetLeader(raw *raft.RawNode) { check(raw.ForgetLeader()) }

func setAsyncStorage(c *raft.Config, isAsync bool) { c.AsyncStorageWrites = isAsync }

func isForStorage(m message) bool { return raft.IsLocalMsgTarget(value(m.To)) }

// advance tells the library that a Ready is written and applied. With asynchronous storage, the responses that its
// requests carry do that.
func (n *node) advance(rd *raft.Ready) {
	if !n.config.IsAsync {
		n.raw.Advance(*rd)
		return
	}

	for _, request := range rd.Messages {
		for _, response := range request.Responses {
			if value(response.To) == n.config.ID {
				n.raw.Step(response)
			} else {
				n.send([]message{response})
			}
		}
	}
}
