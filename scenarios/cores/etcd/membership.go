// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/json"
	"errors"
	"fmt"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

func everyone(members confState) []uint64 {
	all := append(append([]uint64{}, members.Voters...), members.Learners...)
	for _, id := range members.VotersOutgoing {
		if !contains(all, id) {
			all = append(all, id)
		}
	}
	return all
}

func (n *node) isVoter() bool {
	return contains(n.members.Voters, n.config.ID) || contains(n.members.VotersOutgoing, n.config.ID)
}

func (n *node) proposeChange(wanted *pb.ConfChangeV2) error {
	entries := []entry{wrap(pb.Entry{Type: wrap(pb.EntryConfChangeV2), Data: marshal(wanted)})}
	err := n.raw.Step(wrap(pb.Message{Type: wrap(pb.MsgProp), From: wrap(n.config.ID), Entries: entries}))
	if err == nil && value(entries[0].Type) == pb.EntryNormal {
		return errors.New("another change is pending") // The leader replaced it with a no-op.
	}
	return err
}

func (n *node) change(line []byte) {
	kinds := map[string]pb.ConfChangeType{
		"follower": pb.ConfChangeAddNode, "learner": pb.ConfChangeAddLearnerNode, "removed": pb.ConfChangeRemoveNode}
	request := number(line, "request")
	context := fmt.Sprintf("%d %d", n.config.Random, request)
	wanted := &pb.ConfChangeV2{Changes: changesOf(kinds[string(field(line, "role"))], number(line, "id")), Context: []byte(context)}
	if len(n.members.Voters) > 2 { // A smaller cluster could need the new member, which starts later, to leave again.
		wanted.Transition = wrap(n.variant.transition)
	}
	n.withLeader(func() { n.ask(context, request, n.proposeChange(wanted)) })
}

// leaveJoint ends a joint configuration that the library does not end by itself. A refusal adds an entry, so a leader
// tries at most once in a tick.
func (n *node) leaveJoint() {
	isDue := len(n.members.VotersOutgoing) > 0 && !value(n.members.AutoLeave) && n.leaveTick != n.ticks
	if isDue && n.raw.BasicStatus().RaftState == raft.StateLeader {
		n.leaveTick = n.ticks
		n.proposeChange(&pb.ConfChangeV2{})
	}
}

// applyChange returns the context of the request that is now complete, if there is one.
func (n *node) applyChange(data []byte) []byte {
	var c pb.ConfChangeV2
	unmarshal(data, &c)
	before := everyone(n.members)
	n.changed = &confChange{value(n.raw.BasicStatus().Commit)}
	n.members = wrap(*n.raw.ApplyConfChange(&c))

	for _, id := range before {
		if contains(everyone(n.members), id) || contains(n.gone, id) {
			continue
		}
		n.gone = append(n.gone, id)
		if id == n.config.ID {
			n.do("after").number("delay_ns", stayTicks*n.config.Tick).text(`,"done":"removed"`).end()
		}
	}

	if len(n.members.VotersOutgoing) > 0 {
		n.entering = c.Context
		return nil
	}
	if c.LeaveJoint() {
		return n.entering
	}
	return c.Context
}

// The library takes a snapshot's configuration at once, and would apply such a change on top of it; see README.md.
func (n *node) hasUnappliedChange() bool {
	return n.writing != nil && hasChange(n.writing.CommittedEntries)
}

// A leader appends a change only after the one before it has committed, so a log proves that much; see README.md.
func provenCommit(s *start) uint64 {
	commit, lastChange := s.Commit, s.Commit
	for _, e := range s.Entries {
		if e.Kind == change && e.Index > lastChange {
			commit, lastChange = lastChange, e.Index
		}
	}
	return commit
}

// reportConfiguration asks the library, because the adapter's own copy would hide a difference.
func (n *node) reportConfiguration() {
	if n.changed == nil || n.reported.role == "leader" && n.reported.commit < n.changed.commit {
		return
	}
	n.changed = nil

	voters := n.raw.Status().Config.Voters
	text, err := json.Marshal(map[string][]uint64{"voters": voters[0].Slice(), "outgoing": voters[1].Slice()})
	check(err)
	n.text(`,"configuration":`, string(text))
}
