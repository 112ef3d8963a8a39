// SPDX-License-Identifier: Apache-2.0

// A process adapter for etcd's unmodified Raft library. It drives a RawNode as etcd's server does.
package main

import (
	"encoding/json"
	"fmt"
	"math/rand"
	"regexp"
	"strconv"
	"strings"
	"time"

	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/quorum"
	pb "go.etcd.io/etcd/raft/raftpb"
	"go.etcd.io/etcd/raft/tracker"
)

// Kinds of entries.
const (
	command = iota // A client command.
	noop           // A new leader's first entry.
	change         // A configuration change.
)

// Transport messages: a notice to a removed member, and an idle member's attempt to reconnect.
const (
	removalNotice = "removed"
	hello         = "hello"
)

// The values of etcd's server.
const (
	stayTicks = 10 // A removed member keeps running this long, so that its peers learn of the commit.
	readTicks = 5  // The retry interval of a ReadIndex request.
)

// The adapter's metadata in a snapshot.
type own struct {
	Members confState
	Gone    []uint64 // Removed members.
}

type start struct {
	ID          uint64
	Peers       []uint64
	Options     string
	Random      int64
	Tick        uint64 `json:"tick_ns"`
	Heart       uint64 `json:"heartbeat_ns"`
	Election    uint64 `json:"election_ns"`
	Count       uint64 `json:"snapshot_entries"`
	Kept        uint64 `json:"kept_entries"`
	PreVote     bool   `json:"pre_vote"`
	Shared      int64  `json:"shared_random"`
	Inflight    int    `json:"max_inflight"`
	Message     uint64 `json:"max_message"`
	CheckQuorum bool   `json:"check_quorum"`
	IsAsync     bool   `json:"async_storage"`
	LeaseReads  bool   `json:"lease_reads"`
	Term        uint64
	Vote        uint64
	Commit      uint64
	Snapshot    *struct {
		Index, Term uint64
		Own         own
		State       string
	}
	Entries []struct {
		Index, Term uint64
		Kind        int
		Bytes       string
	}
}

// storage adds an initial configuration, which MemoryStorage cannot express.
type storage struct {
	*raft.MemoryStorage
	initial confState
}

func (s *storage) InitialState() (hardState, confState, error) {
	state, members, err := s.MemoryStorage.InitialState()
	if len(value(members).Voters) == 0 {
		members = s.initial
	}
	return state, members, err
}

// Reads are batched as in etcd's server, because each ReadIndex request costs a round of heartbeats.
type reads struct {
	next, asked []uint64 // Request numbers.
	round       uint64
	index       uint64 // The read index, or 0 until it is known.
	askedTicks  uint64
}

// A request that waits for the entry with this data.
type proposal struct {
	data    string
	request uint64
	until   uint64 // Ticks.
}

// A new configuration is reported once everything that the old one committed has been.
type confChange struct{ commit uint64 }

type handover struct{ request, to uint64 }

type state struct {
	role                                            string
	term, vote, leader, last, stored, commit, index uint64
}

type node struct {
	answer
	raw       *raft.RawNode
	config    start
	variant   variant
	random    *rand.Rand
	store     *storage
	members   confState
	kept      hardState   // As last written.
	latest    hardState   // As last handed out.
	writing   *raft.Ready // Until this is durable, messages are stepped but no other Ready starts.
	leads     bool        // The node was leader when the write started.
	reported  state
	applied   uint64
	snapshot  uint64 // The snapshot's last index.
	heard     uint64 // The tick of the last received message.
	ticks     uint64
	removed   bool
	gone      []uint64
	waiting   []message         // These need a fresh snapshot, because an old one may lack a new member.
	held      []func()          // Proposals that wait for a leader.
	proposals map[string]uint64 // Pending requests by entry data.
	asked     []proposal        // In order of expiry, including finished ones.
	reads     reads
	handovers []handover
	changed   *confChange // Not reported yet.
	sentEarly bool        // The messages of `writing` are already sent.
	leaving   bool
	leaveTick uint64          // When it last proposed to leave a joint configuration.
	entering  []byte          // The context of the change that began the joint configuration.
	forwarded map[string]bool // The proposals that peers have sent.
	throttled []func()        // Proposals that wait for room among the uncommitted entries.
	isDue     bool            // A tick is pending. In etcd's server, one loop handles both ticks and writes.
}

func kindOf(e entry) uint64 {
	if value(e.Type) != pb.EntryNormal {
		return change
	}
	if len(e.Data) == 0 {
		return noop
	}
	return command
}

// restored rebuilds the storage. The library needs the index and term of the entry before the first.
func restored(s *start) *storage {
	store := &storage{raft.NewMemoryStorage(), wrap(pb.ConfState{Voters: s.Peers, AutoLeave: wrap(false)})}
	entries := make([]entry, len(s.Entries))
	for i, e := range s.Entries {
		entries[i] = wrap(pb.Entry{Index: wrap(e.Index), Term: wrap(e.Term), Data: []byte(e.Bytes)})
		if e.Kind != command {
			entries[i].Data = decode([]byte(e.Bytes))
		}
		if e.Kind == change {
			entries[i].Type = wrap(pb.EntryConfChangeV2)
		}
	}
	commit := s.Commit
	if s.Snapshot != nil {
		kept := s.Snapshot
		metadata := wrap(pb.SnapshotMetadata{ConfState: kept.Own.Members, Index: wrap(kept.Index), Term: wrap(kept.Term)})
		whole := wrap(pb.Snapshot{Data: []byte(kept.State), Metadata: metadata})
		if len(entries) == 0 || value(entries[0].Index) >= kept.Index {
			check(store.ApplySnapshot(whole))
		} else if value(entries[0].Index) > 1 {
			check(store.ApplySnapshot(wrap(pb.Snapshot{Metadata: wrap(pb.SnapshotMetadata{Index: entries[0].Index, Term: entries[0].Term})})))
		}
		check(store.Append(entries))
		if had, _ := store.Snapshot(); value(had.Metadata.Index) < kept.Index {
			_, err := store.CreateSnapshot(kept.Index, pointer(kept.Own.Members), whole.Data)
			check(err)
		}
		if commit < kept.Index {
			commit = kept.Index
		}
	} else {
		check(store.Append(entries))
	}
	check(store.SetHardState(wrap(pb.HardState{Term: wrap(s.Term), Vote: wrap(s.Vote), Commit: wrap(commit)})))
	return store
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func (n *node) begin(line []byte) {
	check(json.Unmarshal(line, &n.config))
	n.random = rand.New(rand.NewSource(n.config.Random))
	seedLibrary(n.random)
	stored := n.config.Commit
	if n.hasOption("proven-commit") {
		n.config.Commit = provenCommit(&n.config)
	}
	n.store = restored(&n.config)
	n.latest, n.members, _ = n.store.InitialState()
	n.kept = withCommit(n.latest, stored)
	n.text(`{"name":"etcd's Raft `, version, `","again":true,`)
	n.text(`"offers":["read","change","transfer","leave","configuration","unordered","stable_leader"],"effects":[`)
	if n.config.Snapshot != nil {
		n.snapshot, n.gone = n.config.Snapshot.Index, n.config.Snapshot.Own.Gone
		had, _ := n.store.Snapshot()
		n.writeSnapshot("restore", had)
		n.end()
	}
	n.applied, n.changed = n.snapshot, &confChange{}
	raw, err := raft.NewRawNode(n.configure())
	check(err)
	n.raw = raw
	// Stagger the members' ticks.
	n.do("after").number("delay_ns", uint64(n.random.Int63n(int64(n.config.Tick)))).text(`,"done":"tick"`).end()
}

// step handles one input line.
func (n *node) step(line []byte) {
	switch event := string(field(line, "event")); event {
	case "receive":
		from, text := number(line, "from"), field(line, "message")
		if string(text) == removalNotice {
			n.removed = true
			return
		}
		if contains(n.gone, from) { // As etcd's transport does.
			n.do("send").number("to", from).text(`,"message":"`, removalNotice, `","label":"removed"`).end()
			return
		}
		n.heard = n.ticks
		if string(text) == hello {
			return
		}
		n.receive(text)
	case "propose":
		data, request := append([]byte(nil), field(line, "command")...), number(line, "request")
		n.withLeader(func() {
			n.propose(func() error { return n.raw.Propose(data) }, func(err error) { n.ask(string(data), request, err) })
		})
	case "done":
		n.done(line, string(field(line, "done")))
	case "read":
		n.reads.next = append(n.reads.next, number(line, "request"))
		n.askNext()
	case "change":
		n.change(line)
	case "transfer":
		n.handovers = append(n.handovers, handover{number(line, "request"), number(line, "to")})
		n.raw.TransferLeader(number(line, "to"))
	case "leave":
		n.leave()
	default:
		panic("found the event " + event + ", which was not offered")
	}
}

func (n *node) done(line []byte, mark string) {
	if status := field(line, "status"); string(status) != "ok" && mark != "tick" && mark != "late" {
		panic("disk: a write ended as " + string(status))
	}
	switch {
	case mark == "written":
		n.finishReady()
		if n.isDue { // Report the commit index before the tick can depose the leader.
			n.isDue = false
			n.do("after").number("delay_ns", 0).text(`,"done":"late"`).end()
		}
	case mark == "late":
		n.isDue = true
	case mark == "tick":
		n.ticks++
		n.do("after").number("delay_ns", n.config.Tick).text(`,"done":"tick"`).end()
		n.expire()
		n.isDue = true
	case mark == "taken":
		n.save(append([]byte(nil), field(line, "state")...))
	case mark == "removed":
		n.removed = true
	case mark == "left":
		n.stop("stopped")
	case strings.HasPrefix(mark, "snapshot "):
		to, err := strconv.ParseUint(mark[len("snapshot "):], 10, 64)
		check(err)
		n.raw.ReportSnapshot(to, n.variant.snapshotStatus)
	}
}

func (n *node) dial() {
	n.heard = n.ticks
	for _, id := range everyone(n.members) {
		if id != n.config.ID {
			n.do("send").number("to", id).text(`,"message":"`, hello, `","label":"hello"`).end()
		}
	}
}

func (n *node) tick() {
	n.raw.Tick()
	n.makeOptionalCalls()
	n.leaveJoint()
	n.retryThrottled()
	if (n.ticks-n.heard)*n.config.Tick >= 2*n.config.Election {
		n.dial()
	}
	if r := &n.reads; len(r.asked) > 0 && r.index == 0 && n.ticks-r.askedTicks >= readTicks {
		n.askRead()
	}
}

// Requests.

func (n *node) reply(request uint64, status string) {
	n.do("answer").number("request", request).text(`,"status":"`, status, `"`).end()
}

// As in raft.Node, a proposal waits until there is a leader.
func (n *node) withLeader(propose func()) {
	if n.raw.BasicStatus().Lead == raft.None {
		n.held = append(n.held, propose)
		return
	}
	propose()
}

// The request timeout of etcd's server.
func (n *node) waitTime() uint64 { return uint64(5*time.Second) + 2*n.config.Election }

func (n *node) ask(data string, request uint64, err error) {
	if err != nil {
		n.reply(request, "refused")
		return
	}
	n.proposals[data] = request
	// Keep the request until well after the client has timed out.
	n.asked = append(n.asked, proposal{data, request, n.ticks + 2*n.waitTime()/n.config.Tick})
}

func (n *node) expire() {
	for ; len(n.asked) > 0 && n.asked[0].until <= n.ticks; n.asked = n.asked[1:] {
		if old := n.asked[0]; n.proposals[old.data] == old.request {
			delete(n.proposals, old.data)
			n.reply(old.request, "lost")
		}
	}
}

func (n *node) readContext() string { return fmt.Sprintf("%d %d", n.config.Random, n.reads.round) }

func (n *node) askRead() {
	n.reads.askedTicks = n.ticks
	if !n.refusesReads() {
		n.raw.ReadIndex([]byte(n.readContext()))
	}
}

func (n *node) askNext() {
	if r := &n.reads; len(r.asked) == 0 && len(r.next) > 0 {
		*r = reads{asked: r.next, round: r.round + 1}
		n.askRead()
	}
}

func (n *node) answerHandovers() {
	lead := n.raw.BasicStatus().Lead
	if lead == raft.None || lead == n.config.ID {
		return
	}
	for _, h := range n.handovers {
		if h.to == lead {
			n.reply(h.request, "ok")
		} else {
			n.reply(h.request, "lost")
		}
	}
	n.handovers = nil
}

// As in etcd's server, a stopping leader transfers leadership to the most up-to-date voter, and exits
// when there is a new leader or after a timeout.
func (n *node) leave() {
	to, most := raft.None, uint64(0)
	if n.raw.BasicStatus().RaftState == raft.StateLeader {
		n.raw.WithProgress(func(id uint64, kind raft.ProgressType, p tracker.Progress) {
			if id != n.config.ID && kind == raft.ProgressTypePeer && p.RecentActive && (to == raft.None || p.Match > most) {
				to, most = id, p.Match
			}
		})
	}
	if to == raft.None {
		n.stop("stopped")
		return
	}
	n.leaving = true
	n.raw.TransferLeader(to)
	n.do("after").number("delay_ns", n.waitTime()).text(`,"done":"left"`).end()
}

func (n *node) stop(reason string) { n.do("stop").text(`,"reason":"`, plain(reason), `"`).end() }

func (n *node) answerReads() {
	if r := &n.reads; r.index != 0 && r.index <= n.applied {
		for _, request := range r.asked {
			n.reply(request, "ok")
		}
		r.asked, r.index = nil, 0
		n.askNext()
	}
}

// Ready handling.

// Write, then send, then apply. A leader may send while it writes, unless its term is not yet durable,
// which happens to a sole voter.
func (n *node) startReady(rd *raft.Ready) {
	isNew := !raft.IsEmptyHardState(rd.HardState) && value(rd.HardState.Term) != value(n.kept.Term)
	n.writing, n.leads = rd, n.raw.BasicStatus().RaftState == raft.StateLeader && !isNew
	n.sentEarly = (n.leads || n.campaignsWhileWriting()) && !n.mustSyncFirst(rd)
	if n.sentEarly {
		n.send(rd.Messages)
	}
	if !n.write(rd) {
		n.finishReady()
	}
}

// With asynchronous storage, the library lets a candidate ask for votes before its term is durable; see README.md.
func (n *node) campaignsWhileWriting() bool {
	isCandidate := n.raw.BasicStatus().RaftState == raft.StateCandidate
	return isCandidate && hasAsyncStorage && n.config.IsAsync && !n.hasOption("wait-wal-sync")
}

// The shouldWaitWALSync rule of etcd's server: a Ready that commits its own entries is written first.
func (n *node) mustSyncFirst(rd *raft.Ready) bool {
	return n.hasOption("wait-wal-sync") && len(rd.Entries) > 0 && value(value(rd.HardState).Commit) >= value(rd.Entries[0].Index)
}

func (n *node) finishReady() {
	rd := n.writing
	n.writing = nil
	check(n.store.Append(rd.Entries))
	if !n.sentEarly {
		n.send(rd.Messages)
	}
	for i := range rd.CommittedEntries {
		n.apply(rd.CommittedEntries[i])
	}
	for _, s := range rd.ReadStates {
		if len(n.reads.asked) > 0 && n.readContext() == string(s.RequestCtx) {
			n.reads.index = s.Index
		}
	}
	n.advance(rd)
	if len(rd.CommittedEntries) > 0 {
		n.leaveJoint()
		n.retryThrottled()
	}
	n.answerReads()
}

func (n *node) send(messages []message) {
	for _, m := range messages {
		if isForStorage(m) {
			continue
		}
		if value(m.Type) == pb.MsgSnap && value(m.Snapshot.Metadata.Index) < n.applied {
			n.waiting = append(n.waiting, m)
			continue
		}
		if value(m.Type) == pb.MsgProp {
			m.LogTerm = n.raw.BasicStatus().Term // The library leaves this field of a proposal unused; see isDuplicate.
		}
		data := marshal(pointer(m))
		n.do("send").number("to", value(m.To)).number("term", value(m.Term)).number("index", value(m.Index)+uint64(len(m.Entries)))
		n.text(`,"label":"`, m.Type.String(), `"`).bytes("message", data).end()
		if value(m.Type) == pb.MsgSnap { // The report has no effect if a response arrives by then.
			n.do("after").number("delay_ns", n.config.Election).text(`,"done":"snapshot `, strconv.FormatUint(value(m.To), 10), `"`).end()
		}
	}
}

func (n *node) writeSnapshot(effect string, s snapshot) {
	text, err := json.Marshal(own{s.Metadata.ConfState, n.gone})
	check(err)
	n.do(effect).text(`,"snapshot":{"index":`, strconv.FormatUint(value(s.Metadata.Index), 10))
	n.number("term", value(s.Metadata.Term)).text(`,"own":`, string(text), `,"state":"`, string(s.Data), `"}`)
}

func hasChange(entries []entry) bool {
	for i := range entries {
		if kindOf(entries[i]) == change {
			return true
		}
	}
	return false
}

func withCommit(state hardState, commit uint64) hardState {
	return wrap(pb.HardState{Term: state.Term, Vote: state.Vote, Commit: wrap(commit)})
}

// write reports whether it started a write. A stale commit index is harmless after a restart unless it undoes a
// configuration change, so a new one is written only with a term, a vote or such a change. Writes complete in order:
// a term precedes its entries, and a commit index follows the entries that it covers.
func (n *node) write(rd *raft.Ready) bool {
	if !raft.IsEmptySnap(rd.Snapshot) {
		n.install(rd.Snapshot)
	}
	early := n.latest
	if !raft.IsEmptyHardState(rd.HardState) {
		n.latest, early = rd.HardState, withCommit(rd.HardState, value(early.Commit))
	}
	hasEntries := len(rd.Entries) > 0
	if !hasEntries || value(n.latest.Commit) < value(rd.Entries[0].Index) {
		early = n.latest
	}

	isChanging := hasChange(rd.Entries) || hasChange(rd.CommittedEntries)
	hasNewVote := value(early.Term) != value(n.kept.Term) || value(early.Vote) != value(n.kept.Vote)
	writesAfter := isChanging && value(n.latest.Commit) > value(early.Commit)
	writesBefore := hasNewVote || isChanging && !writesAfter && value(early.Commit) > value(n.kept.Commit)
	if writesBefore {
		n.writeState(early, !hasEntries)
	}
	if hasEntries {
		n.writeEntries(n.unwritten(rd.Entries), !writesAfter)
	}
	if writesAfter {
		n.writeState(n.latest, true)
	}
	return writesBefore || hasEntries
}

func (n *node) endWrite(isLast bool) {
	if isLast {
		n.text(`,"done":"written"`).end()
	} else {
		n.text(`,"done":""`).end()
	}
}

func (n *node) writeState(state hardState, isLast bool) {
	n.kept = state
	n.do("set_vote").number("term", value(state.Term)).number("vote", value(state.Vote)).number("commit", value(state.Commit))
	n.endWrite(isLast)
}

func (n *node) writeEntries(entries []entry, isLast bool) {
	last, _ := n.store.LastIndex()
	if from := value(entries[0].Index); from <= last {
		n.do("truncate").number("from", from)
		n.endWrite(false)
	}

	n.do("append").text(`,"entries":[`)
	for i := range entries {
		if i > 0 {
			n.text(",")
		}
		n.entry(entries[i])
	}
	n.text("]")
	n.endWrite(isLast)
}

// unwritten leaves out the first entries if the log already has them. If a new leader replaces the end of a write in
// flight, the library's 3.4 hands out that whole write again, and its first entries may be committed by then.
func (n *node) unwritten(entries []entry) []entry {
	for len(entries) > 1 {
		term, err := n.store.Term(value(entries[0].Index))
		if err != nil || term != value(entries[0].Term) {
			break
		}
		entries = entries[1:]
	}
	return entries
}

func (n *node) install(s snapshot) {
	n.writeSnapshot("save", s)
	n.end()
	n.writeSnapshot("restore", s)
	n.end()
	check(n.store.ApplySnapshot(s))
	n.members, n.changed = s.Metadata.ConfState, &confChange{}
	n.applied, n.snapshot = value(s.Metadata.Index), value(s.Metadata.Index)
}

func (n *node) apply(e entry) {
	n.applied = value(e.Index)
	data := e.Data
	switch kindOf(e) {
	case noop:
		return
	case command:
		n.do("apply").text(`,"entry":`)
		n.entry(e)
		n.end()
	case change:
		data = n.applyChange(data)
	}
	if request, ours := n.proposals[string(data)]; ours {
		delete(n.proposals, string(data))
		n.reply(request, "ok")
	}
}

// save stores a snapshot of the state at n.applied.
func (n *node) save(data []byte) {
	s, err := n.store.CreateSnapshot(n.applied, pointer(n.members), data)
	check(err)
	n.snapshot = n.applied
	first, _ := n.store.FirstIndex()
	if n.snapshot > n.config.Kept && n.snapshot-n.config.Kept >= first {
		check(n.store.Compact(n.snapshot - n.config.Kept))
		first = n.snapshot - n.config.Kept + 1
	}
	n.writeSnapshot("save", s)
	n.number("first_kept", first).text(`,"done":"saved"`).end()
	messages := n.waiting
	n.waiting = nil
	for i := range messages {
		messages[i].Snapshot = attachable(s)
	}
	n.send(messages)
}

// State reports.

func contains(list []uint64, id uint64) bool {
	for _, other := range list {
		if other == id {
			return true
		}
	}
	return false
}

func (n *node) role(now raft.StateType) string {
	switch {
	case n.removed:
		return "removed"
	case now == raft.StateLeader:
		return "leader"
	case now == raft.StateCandidate:
		return "candidate"
	case contains(n.members.Learners, n.config.ID):
		return "learner"
	}
	return "follower" // Includes pre-candidates.
}

// acknowledged has the last index that each member has stored.
type acknowledged map[uint64]uint64

func (a acknowledged) AckedIndex(id uint64) (quorum.Index, bool) { return quorum.Index(a[id]), true }

// Before 3.6, the library counts the leader's copy before it is durable, but does not act on that until it is.
// committed returns the index that the durable copies alone justify.
func (n *node) committed(s *raft.BasicStatus, stored uint64) uint64 {
	commit := stored
	if s.RaftState == raft.StateLeader {
		matches := acknowledged{}
		n.raw.WithProgress(func(id uint64, _ raft.ProgressType, p tracker.Progress) { matches[id] = p.Match })
		matches[n.config.ID] = stored
		commit = uint64(n.raw.Status().Config.Voters.CommittedIndex(matches))
		if term, err := n.store.Term(commit); err == nil && term < value(s.Term) {
			commit = 0 // Only an entry of the current term commits earlier ones.
		}
	}
	if commit > value(s.Commit) {
		commit = value(s.Commit)
	}
	if commit < n.reported.commit {
		commit = n.reported.commit
	}
	return commit
}

func (n *node) report() {
	s := n.raw.BasicStatus()
	stored, _ := n.store.LastIndex()
	last := stored
	if n.writing != nil && len(n.writing.Entries) > 0 {
		last = value(n.writing.Entries[len(n.writing.Entries)-1].Index)
	}
	commit := value(s.Commit)
	if commit > stored && (countsUnsyncedCopy || s.RaftState != raft.StateLeader) {
		commit = n.committed(&s, stored)
	}
	if s.RaftState != raft.StateLeader && commit > value(n.latest.Commit) && n.reported.role != "leader" {
		commit = n.reported.commit // The next Ready may yet replace the entries that the new index covers.
	}
	role := s.RaftState
	if role == raft.StateLeader && n.writing != nil && !n.leads {
		role = raft.StateCandidate // It does not act as leader until its term is durable.
	}
	now := state{n.role(role), value(s.Term), value(s.Vote), s.Lead, last, stored, commit, n.applied}
	if now == n.reported {
		return
	}
	n.reported = now
	n.text(`,"state":{"role":"`, now.role, `"`).number("term", now.term).number("vote", now.vote)
	n.number("leader", now.leader).number("last", now.last).number("stored", now.stored)
	n.number("commit", now.commit).number("applied", now.index).end()
}

// finish processes Ready batches until none is left or one waits for the disk.
func (n *node) finish() []byte {
	for n.writing == nil && (n.isDue || n.raw.HasReady() || n.isHeldBack()) {
		if n.isDue {
			n.isDue = false
			n.tick()
		}
		if n.isHeldBack() {
			held := n.held
			n.held = nil
			for _, propose := range held {
				propose()
			}
			continue
		}
		if n.raw.HasReady() {
			rd := n.raw.Ready()
			n.startReady(&rd)
		}
	}
	n.answerHandovers()
	if n.leaving && n.raw.BasicStatus().RaftState != raft.StateLeader && n.raw.BasicStatus().Lead != raft.None {
		n.stop("stopped")
	}
	if n.applied-n.snapshot >= n.config.Count || len(n.waiting) > 0 {
		n.do("take").text(`,"done":"taken"`).end()
	}
	n.text("]")
	n.report()
	n.reportConfiguration()
	n.text("}\n")
	return n.out
}

func (n *node) isHeldBack() bool { return len(n.held) > 0 && n.raw.BasicStatus().Lead != raft.None }

// The text of a panic may have pointers, which differ between two runs of a seed.
var addresses = regexp.MustCompile(`0x[0-9a-f]{9,12}\b`)

// A panic ends the incarnation. The process survives, because it is reused.
func (n *node) died(out *[]byte) {
	if reason := recover(); reason != nil {
		n.out = append(n.out[:0], `{"effects":[`...)
		n.stop(addresses.ReplaceAllString(fmt.Sprint(reason), "ADDRESS"))
		n.text("]}\n")
		*out = n.out
	}
}

func main() {
	var n *node
	serve(func(line []byte) (out []byte) {
		if string(field(line, "event")) == "start" {
			n = &node{proposals: map[string]uint64{}, forwarded: map[string]bool{}}
			defer n.died(&out)
			n.begin(line)
		} else {
			defer n.died(&out)
			n.out = n.out[:0]
			n.text(`{"effects":[`)
			n.step(line)
		}
		return n.finish()
	})
}
