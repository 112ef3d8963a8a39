// SPDX-License-Identifier: Apache-2.0

// Package node has the part of a consensus library that queues proposals. It has a race, which the manual's tutorial finds.
package node

import (
	"errors"
	"sync"
)

// ErrStopped answers the proposals that a stopped node has not applied.
var ErrStopped = errors.New("the node has stopped")

// Node answers each proposal once.
type Node struct {
	mutex   sync.Mutex
	stopped bool
	pending []chan error
}

func (n *Node) isStopped() bool {
	n.mutex.Lock()
	stopped := n.stopped
	n.mutex.Unlock()
	return stopped
}

// Propose returns the channel on which the answer arrives.
func (n *Node) Propose() <-chan error {
	answer := make(chan error, 1)
	stopped := n.isStopped()

	n.mutex.Lock()
	defer n.mutex.Unlock()
	if stopped {
		answer <- ErrStopped
	} else {
		n.pending = append(n.pending, answer)
	}
	return answer
}

// Stop answers all pending proposals.
func (n *Node) Stop() {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.stopped = true
	for _, answer := range n.pending {
		answer <- ErrStopped
	}
	n.pending = nil
}
