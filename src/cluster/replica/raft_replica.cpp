#include "cluster/replica/raft_replica.h"

#include "cluster/commands/group_commit.h"
#include "cluster/shards/group_directory.h"
#include "cluster/shards/shard_map.h"
#include "cluster/state/system_entry_checker.h"
#include "common/assert.h"
#include "common/bytes.h"
#include "common/mutex_held.h"
#include "runtime/timeout_scale.h"

namespace aerolith {

namespace {

bool is_system_standby(std::uint64_t group, const RaftStatus& status, RaftNode node) {
    if (group != kSystemGroup) return false;
    const RaftMember* member = find_member(status.configuration, node);
    return member && member->role == RaftRole::kStandby;
}

/// Returns the accusation for a verdict that an honest leader of the system group rules out before it logs an entry.
std::optional<AttestationKind> provable_offence(const CommitDecision& rejection,
                                                std::span<const LogRecord> applied) {
    const CommitVerdict verdict = rejection.verdict;
    if (verdict == CommitVerdict::kRejectedEntry) {
        const auto entry = std::ranges::find(applied, rejection.index, &LogRecord::index);
        if (entry != applied.end() && !is_well_formed_system_entry(entry->data))
            return AttestationKind::kInvalidEntry;
    }
    if (verdict == CommitVerdict::kNotSigned) return AttestationKind::kUnsignedCommit;
    if (verdict == CommitVerdict::kLockConflict) return AttestationKind::kConflictingLocks;
    return std::nullopt;
}

}  // namespace

RaftReplica::RaftReplica(RaftReplicaOptions options, MvccStore& store, LogStore& log,
                         Runtime& runtime, Send send)
    : options_(std::move(options)),
      store_(store),
      runtime_(runtime),
      send_(std::move(send)),
      machine_(options_.raft.group, store, options_.signing, &runtime.scheduler),
      storage_(options_.raft.group, log),
      gate_(options_.signing, options_.raft.group, options_.raft.self),
      elections_(options_.raft, options_.signing, gate_, runtime.clock, send_,
                 options_.on_deposition,
                 [this] {
                     if (is_dormant()) look_again();
                 }),
      lease_(options_.raft.self, options_.raft.election_timeout) {
    // A large transaction takes long to apply. Nested turns keep heartbeats and leadership alive meanwhile.
    machine_.set_on_progress([this] {
        if (take_turn_) take_turn_();
    });
}

void RaftReplica::start(std::function<void()> wake, std::function<void()> take_turn) {
    std::scoped_lock lock(mutex_, wake_mutex_);
    is_stepped_ = true;
    wake_ = std::move(wake);
    take_turn_ = std::move(take_turn);
}

void RaftReplica::detach() {
    std::scoped_lock lock(mutex_, wake_mutex_);
    stopping_ = true;
    is_stepped_ = false;
    wake_ = nullptr;
}

void RaftReplica::look_again() {
    std::lock_guard lock(wake_mutex_);
    if (wake_) wake_();
}

void RaftReplica::stop() {
    detach();
    machine_.stop();
    const Error error(SqlState::kAdminShutdown, "the node is stopping");
    proposals_.give_up(UINT64_MAX, error);
    waiting_.fail_all(error);
    for (Proposal& proposal : std::exchange(inbox_.proposals, {}))
        proposal.done(Status(error.clone()));
}

void RaftReplica::propose(std::string entry, ProposeOptions options, OnApplied on_applied) {
    if (retention_.is_full())
        return on_applied(Error(SqlState::kInsufficientResources,
                                "cannot write: the Raft log has reached its retention limit")
                              .hint("Check that the store of this node can flush to its disk."));
    Proposal proposal{options.term, std::make_shared<const std::string>(std::move(entry)),
                      std::move(on_applied), options.index, options.quiet};
    {
        std::unique_lock lock(mutex_);
        if (stopping_) {
            lock.unlock();
            return proposal.done(Status(Error(SqlState::kAdminShutdown, "the node is stopping")));
        }
        proposed_.fetch_add(1, std::memory_order_relaxed);
        if (proposal.term == 0 && leadership_.leader == self()) proposal.term = leadership_.term;
        inbox_.proposals.push_back(std::move(proposal));
    }
    look_again();
}

void RaftReplica::announce_commits() {
    if (announcer_.request()) look_again();
}

void RaftReplica::receive(RaftNode from, std::string_view bytes) {
    Result<RaftFrame> frame = decode_frame(bytes);
    if (!frame.ok()) return;
    {
        std::lock_guard lock(mutex_);
        if (!is_stepped_) return;
        if (can_wait(*frame)) {
            inbox_.late[from] = std::move(frame).value();
            return;
        }
        inbox_.late.erase(from);
        if (!gate_.is_byzantine_mode())
            inbox_.frames.push(from, std::move(frame).value());
        else if (!inbox_.frames.push_limited(from, std::move(frame).value(), bytes.size()))
            return;  // as if it had been lost
    }
    look_again();
}

bool RaftReplica::can_wait(const RaftFrame& frame) const {
    DEBUG_ASSERT(is_held(mutex_));
    if (!announcer_.is_delaying() || gate_.is_byzantine_mode() || frame.messages.size() != 1 ||
        !frame.evidence.empty())
        return false;
    const RaftMessage& message = frame.messages[0];
    const auto* result = std::get_if<AppendEntriesResult>(&message.body);
    return result && result->rejected == 0 && result->last_index <= applied_index_.load() &&
           leadership_ == Leadership{message.term, self()};
}

void RaftReplica::request(Request request, std::function<void(RaftOutcome)> done) {
    enqueue([this, request = std::move(request), done = std::move(done)] {
        RaftUpdate update = request(*core_);
        const RaftOutcome outcome = update.outcome;
        take(std::move(update));
        done(outcome);
    });
}

void RaftReplica::enqueue(std::function<void()> task) {
    {
        std::lock_guard lock(mutex_);
        if (stopping_) return;
        inbox_.requests.push_back(std::move(task));
    }
    look_again();
}

void RaftReplica::transfer_leadership(RaftNode to, std::function<void(RaftOutcome)> done) {
    request([this, to](RaftCore&) { return begin_handover(to); }, std::move(done));
}

/// The messages of the update are sent later, when the lease is already released.
RaftUpdate RaftReplica::begin_handover(RaftNode to) {
    const std::optional<RaftNode> successor =
        gate_.is_byzantine_mode() && core_->leads() ? elections_.successor(to, *core_) : to;
    RaftUpdate update = successor ? core_->transfer_leadership(*successor) : core_->tick();
    if (!successor) update.outcome = RaftOutcome::kNotNow;
    if (update.outcome != RaftOutcome::kOk) return update;
    const std::int64_t now = runtime_.clock.monotonic_nanos();
    published_lease_.revoke();
    lease_.release();
    handover_until_ = now + nanos(2 * options_.raft.election_timeout);
    // The followers vote for the successor only if they have heard of the release.
    std::unique_lock lock(mutex_);
    heartbeats_.set_lease_released(true);
    const HeartbeatRepeater heartbeats = heartbeats_;
    lock.unlock();
    const RaftConfiguration members = core_->status().configuration;
    heartbeats.repeat(now, [&](RaftNode node, std::string frame) {
        if (is_voter(members, node)) send_(node, std::move(frame));
    });
    return update;
}

/// The core receives the configuration as if from a leader of that term, and elects itself when that leader stays silent.
void RaftReplica::force_sole_voter(RaftTerm term) {
    enqueue([this, term] {
        const RaftStatus status = core_->status();
        if (status.last_term >= term || !has_rows() || lacks_state()) return;
        const auto silent =
            std::ranges::find_if(status.configuration, [this](const RaftMember& member) {
                return member.role == RaftRole::kVoter && !is_in_contact(member.id);
            });
        if (silent == status.configuration.end()) return;
        const RaftTerm next = std::max(term, status.term);
        const auto members =
            std::make_shared<const std::string>(encode_configuration({{self(), RaftRole::kVoter}}));
        take(core_->receive({group(), silent->id, self(), next,
                             AppendEntries{status.last_index,
                                           status.last_term,
                                           0,
                                           {{next, RaftEntryKind::kConfiguration, members}}}}));
    });
}

RaftStatus RaftReplica::status() const {
    std::lock_guard lock(mutex_);
    return status_;
}

AppliedPosition RaftReplica::applied_position() const {
    std::lock_guard lock(mutex_);
    return {is_suspended() ? 0 : published_index_, status_.configuration};
}

CertificateStatus RaftReplica::certificate() const {
    std::lock_guard lock(mutex_);
    return certificate_;
}

std::map<RaftNode, Evidence> RaftReplica::evidence() const {
    std::lock_guard lock(mutex_);
    return convicted_;
}

Leadership RaftReplica::leadership() const {
    std::lock_guard lock(mutex_);
    return leadership_;
}

bool RaftReplica::holds_lease(RaftTerm term) const {
    return published_lease_.is_for(term) && has_rows() &&
           runtime_.clock.monotonic_nanos() < published_lease_.until();
}

bool RaftReplica::is_followed_since(RaftTerm term, std::int64_t instant) const {
    std::lock_guard lock(mutex_);
    return leadership_ == Leadership{term, self()} && followed_at_ >= instant && !is_suspended();
}

bool RaftReplica::has_quorum() const {
    const RaftTerm term = leadership().term;
    return holds_lease(term) || is_followed_since(term, runtime_.clock.monotonic_nanos() -
                                                            kBusyNanos * failure_timeout_scale);
}

bool RaftReplica::leader_is_sending() const {
    const RaftStatus status = core_->status();
    if (status.state != RaftState::kFollower || status.leader == 0) return false;
    const std::int64_t now = runtime_.clock.monotonic_nanos();
    return now - timers_.leader_contact_at() < kBusyNanos &&
           now - options_.last_contact(status.leader) <= nanos(options_.raft.election_timeout);
}

void RaftReplica::disconnected(RaftNode node) {
    if (const RaftNode leader = status().leader; leader != node && leader != self()) return;
    enqueue([this, node] {
        idle_heartbeats_.invalidate(node);
        if (core_->status().leader == node) timers_.clear_leader_contact();
    });
}

/// Busy followers respond late. For a while that is no reason to step down, because another leader would not get faster
/// responses.
bool RaftReplica::majority_is_alive() const {
    const std::int64_t now = runtime_.clock.monotonic_nanos();
    const bool is_new = led_term_ == hard_state_.term && timers_.is_new_leader(now);
    if (!is_new && (published_lease_.until() == 0 || now > published_lease_.until() + kBusyNanos))
        return false;
    const RaftConfiguration members = core_->status().configuration;
    std::size_t there = 0;
    for (const RaftMember& member : members) {
        if (member.role != RaftRole::kVoter) continue;
        there += member.id == self() ||
                 now - options_.last_contact(member.id) <= nanos(options_.raft.election_timeout);
    }
    return there > count_voters(members) / 2;
}

/// A replica that needs a snapshot would be useless as leader.
bool RaftReplica::may_campaign() const {
    return !lacks_state() || core_->leads();
}

void RaftReplica::take_inbox() {
    const bool is_quiet = announcer_.is_delaying_at(runtime_.clock.monotonic_nanos());
    Inbox inbox;
    {
        std::lock_guard lock(mutex_);
        std::swap(inbox, inbox_);
        if (is_quiet && inbox.requests.empty()) inbox_.late.swap(inbox.late);
    }
    for (Proposal& proposal : inbox.proposals) waiting_.push_back(std::move(proposal));
    for (auto& [from, frame] : admission_.release(*core_)) take_frame(from, std::move(frame));
    for (auto& [from, frame] : inbox.late) take_frame(from, std::move(frame));
    inbox.frames.drain(runtime_.clock, std::bind_front(&RaftReplica::take_frame, this));
    if (!inbox.frames.empty()) {
        {
            const std::lock_guard lock(mutex_);
            inbox.frames.append(std::move(inbox_.frames));
            inbox_.frames = std::move(inbox.frames);
        }
        look_again();
    }
    for (const std::function<void()>& request : inbox.requests) request();
}

/// Returns no voters if the group directory names none for the group, or cannot be read.
static RaftConfiguration read_planned_voters(MvccStore& store, std::uint64_t group) {
    RaftConfiguration voters;
    const Result<GroupDirectory> directory = GroupDirectory::read(store);
    if (const GroupSpec* spec = directory.ok() ? directory->find(group) : nullptr)
        for (const RaftNode node : spec->planned_voters())
            voters.push_back({node, RaftRole::kVoter});
    return voters;
}

void RaftReplica::take_frame(RaftNode from, RaftFrame frame) {
    if (gate_.convicted().contains(from)) return;
    if (frame.echo_term != 0) lease_.echoed(from, frame.echo_term, frame.echo);
    if (gate_.signs()) {
        for (const std::string& bytes : frame.evidence) {
            Result<Evidence> evidence = decode_evidence(bytes);
            if (evidence.ok()) gate_.attestations().accuse(std::move(evidence).value());
        }
        gate_.sender().certified_at(from, frame.certified);
        gate_.take(frame.statements);
        gate_.take_backing(from, frame.backing);
    }
    const bool guards_elections = gate_.is_byzantine_mode();
    if (frame.report && guards_elections) elections_.receive(from, *frame.report);
    // A vote request from the leader means that it has stepped down, although its node keeps sending.
    if (!frame.messages.empty() &&
        std::holds_alternative<RequestVote>(frame.messages.back().body) &&
        core_->status().leader == from)
        timers_.clear_leader_contact();
    if (lacks_group_rows() && !frame.messages.empty()) {
        ask_for_state();
        if (is_dormant()) return;  // it must not be promoted before it has the rows
    }
    for (RaftMessage& message : frame.messages) {
        if (guards_elections && std::holds_alternative<InstallSnapshot>(message.body))
            gate_.appends().set_planned_voters(read_planned_voters(store_, group()));
        if (message.from == from && admission_.hold(frame, message, *core_)) break;
        if (message.from != from || too_early_to_vote(message) ||
            (guards_elections &&
             !elections_.admits(message, lease_.is_transferring(core_->leads()))) ||
            !gate_.admit(message))
            continue;
        for (RaftMessage& before : gate_.appends().take_truncation_messages())
            take(core_->receive(std::move(before)));
        const bool of_leader = std::holds_alternative<AppendEntries>(message.body) ||
                               std::holds_alternative<InstallSnapshot>(message.body);
        const RaftTerm term = message.term;
        pacing_.answered(message);
        idle_heartbeats_.note_received(message, frame.echo,
                                       gate_.signs() ? frame.certified : UINT64_MAX);
        const auto* result = std::get_if<AppendEntriesResult>(&message.body);
        // Only this thread writes status_, so reading it needs no lock.
        if (result && result->rejected == 0 && result->last_index > machine_.applied().index &&
            !is_system_standby(group(), status_, from))
            thrifty_.answered_in_time(from);
        take(core_->receive(std::move(message)));
        if (!of_leader || core_->status().term != term) continue;
        lease_.heard(from, term, frame.sent_at, frame.released);
        timers_.record_leader_contact(runtime_.clock.monotonic_nanos());
        if (guards_elections) elections_.note_leader({term, from});
    }
    for (RaftMessage& reply : gate_.appends().replies())
        outbox_[reply.to].push_back(std::move(reply));
    take_released();
}

/// A follower does not vote until the lease of its last leader has expired. The same holds after a restart, because the
/// node may have acknowledged a leader just before it stopped.
bool RaftReplica::too_early_to_vote(const RaftMessage& message) const {
    const auto* vote = std::get_if<RequestVote>(&message.body);
    // The only member with the rows of a commit group may need this vote to catch up.
    if (is_suspended() && !(vote && lacks_group_rows()))
        return vote || std::holds_alternative<TimeoutNow>(message.body);
    if (!vote || timers_.may_vote(runtime_.clock.monotonic_nanos())) return false;
    return !vote->disrupt_leader || !lease_.is_transferring(core_->leads());
}

/// Ends a leadership transfer that has succeeded or timed out. The replica may soon lead again, and then needs a lease.
void RaftReplica::end_handover() {
    const std::int64_t now = runtime_.clock.monotonic_nanos();
    if (!lease_.released()) return;
    const RaftStatus status = core_->status();
    const bool has_stepped_down = status.state == RaftState::kCandidate ||
                                  (status.state == RaftState::kFollower && status.leader != 0);
    if (!has_stepped_down && now < handover_until_) return;
    std::lock_guard lock(mutex_);  // keep_alive() must not send a stale flag
    lease_.resume(now);
    heartbeats_.set_lease_released(false);
}

void RaftReplica::propose_waiting() {
    while (std::optional<RaftUpdate> update = waiting_.submit_batch(*core_))
        take(std::move(*update));
}

void RaftReplica::take(RaftUpdate update) {
    if (update.fatal) {
        failed_ = true;
        return options_.on_fatal(*update.fatal);
    }
    if (update.hard_state) {
        hard_state_ = *update.hard_state;
        store_hard_state();
        write_first_ = true;
    }
    gate_.set_term(hard_state_.term, core_->leads());
    if (update.install) begin_install(std::move(*update.install));
    for (RaftAppend& append : update.appends) {
        // If a leader lost the demotion of the only other voter in a crash, neither could win an election.
        if (append.entries.back().kind == RaftEntryKind::kConfiguration &&
            group() != kSystemGroup && count_voters(core_->status().configuration) < 3)
            write_first_ = true;
        gate_.appended(append);
        if (gate_.is_byzantine_mode()) elections_.note_appended(append);
        retention_.append(append.first, append.entries);
        written_.emplace_back(retention_.last_index(), append.entries.back().term);
        storage_.put(std::move(append));
    }
    const std::int64_t now = runtime_.clock.monotonic_nanos();
    for (RaftMessage& message : update.messages) {
        const RaftNode to = message.to;
        for (RaftMessage& part : split_by_bytes(std::move(message), kMessageBytes)) {
            if (pacing_.pace(part, now)) outbox_[to].push_back(std::move(part));
        }
    }
    for (RaftCommitted& committed : update.committed) {
        delivered_ = committed.index;
        if (!is_suspended()) committed_.push_back(std::move(committed));
    }
    timers_.set_core_deadline(update.timer);
}

void RaftReplica::store_hard_state() {
    storage_.put(hard_state_, gate_.log().anchor(), gate_.certificates().certificates_to_store());
}

void RaftReplica::take_released() {
    for (RaftMessage& message : gate_.held().released()) take(core_->receive(std::move(message)));
}

/// An entry must wait until it is on disk, or a crash could leave effects that contradict the log. It also waits for
/// its certificate and for the transaction parts that it names.
std::size_t RaftReplica::certified_entries() const {
    if (is_suspended() || is_applying_ || awaits_files_) return 0;
    const RaftIndex last =
        std::min({storage_.first_unwritten() - 1, gate_.certified(), applied_index_.next_stop()});
    std::size_t ready = 0;
    for (const RaftCommitted& each : committed_) {
        const bool is_here = each.index <= machine_.applied().index;  // covered by a snapshot
        if (each.index > last && !is_here) break;
        // The files contain the replaced versions, so their preparation needs the effects of all earlier entries.
        if (ready > 0 && LoggedParts::step_of(*each.entry.data) == LoggedParts::Step::kIngest)
            break;
        ++ready;
    }
    return ready;
}

std::size_t RaftReplica::appliable() const {
    return must_check_entries() ? 0 : certified_entries();
}

void RaftReplica::apply_committed() {
    if (is_applying_) return;
    std::lock_guard lock(applying_);
    if (appliable() > 0 && !is_witness() && committed_.front().index > machine_.applied().index)
        awaits_files_ = !machine_.prepare_files(*committed_.front().entry.data);
    const auto end = committed_.begin() + static_cast<std::ptrdiff_t>(appliable());
    std::vector<RaftCommitted> committed(std::make_move_iterator(committed_.begin()),
                                         std::make_move_iterator(end));
    committed_.erase(committed_.begin(), end);
    // An installed snapshot may be newer than the one that the leader announced.
    std::erase_if(committed, [this](const RaftCommitted& each) {
        return each.index <= machine_.applied().index;
    });
    std::vector<LogRecord> entries;
    std::size_t next = 0;
    while (next < committed.size()) {
        entries.clear();
        const std::size_t begin = next;
        std::size_t bytes = 0;
        for (; next < committed.size(); ++next) {
            const auto& [index, entry] = committed[next];
            if (!entries.empty() && bytes + entry.data->size() > kApplyBytes) break;
            bytes += entry.data->size();
            entries.push_back(
                {record_kind(entry.kind), options_.raft.group, index, entry.term, *entry.data});
            if (is_witness() && entry.kind == RaftEntryKind::kCommand) entries.back().data = {};
        }
        announcer_.begin_apply();
        is_applying_ = true;
        machine_.apply_or_stop(entries, heads());
        is_applying_ = false;
        applied_index_.store(machine_.applied().index);
        const std::vector<CommitDecision> rejections = machine_.take_rejections();
        for (std::size_t i = begin; i < next; ++i) {
            const bool has_failed = std::ranges::binary_search(rejections, committed[i].index, {},
                                                               &CommitDecision::index);
            if (committed[i].entry.kind == RaftEntryKind::kCommand && !has_failed)
                evidence_.note_applied(*committed[i].entry.data);
            proposals_.applied(committed[i].index, committed[i].entry.term, has_failed);
        }
        for (const CommitDecision& rejection : rejections) {
            if (rejection.verdict == CommitVerdict::kTimestampTooLow)
                enqueue([this, rejection] { dispute_timestamp(rejection); });
            if (rejection.verdict == CommitVerdict::kNotSigned)
                depose(rejection.term, "it logged a commit that its gateway has not signed");
            if (rejection.verdict == CommitVerdict::kRejectedEntry)
                depose(rejection.term, "it logged an entry that the members rejected");
            if (const std::optional<AttestationKind> offence = provable_offence(rejection, entries))
                gate_.attestations().accuse_entry(rejection.index, *offence);
        }
    }
}

void RaftReplica::publish() {
    RaftStatus status = core_->status();
    const bool is_dormant = apply_leader_announcement(status);
    is_dormant_.store(is_dormant);
    const std::int64_t now = runtime_.clock.monotonic_nanos();
    // A voter drops a silent leader by starting an election, which a standby never does.
    if (is_system_standby(group(), status, self()) &&
        timers_.leader_contact_at() < now - nanos(options_.raft.election_timeout) -
                                          idle_heartbeats_.standby_interval(status.configuration) &&
        !leader_is_sending())
        status.leader = 0;
    const RaftTerm term = status.term;
    const bool caught_up = lacks_group_rows() || is_witness()
                               ? status.leader != self()
                               : (is_dormant || machine_.applied().term == term) && !is_suspended();
    const Leadership next{term, caught_up ? status.leader : 0};
    const bool leads = next.leader == self();
    const ReplicationMode mode = options_.signing.replication.mode;
    const std::int64_t until = leads ? lease_.until(status.configuration, term, now, mode) : 0;
    const std::int64_t followed =
        leads ? lease_.followed_at(status.configuration, term, now, mode) : 0;
    published_lease_.publish(term, until);
    bool changed;
    std::vector<Evidence> new_convictions;
    {
        std::lock_guard lock(mutex_);
        heartbeats_.set_leads(status.state == RaftState::kLeader);
        heartbeats_.set_lease_released(lease_.released());
        changed = !(next == leadership_);
        leadership_ = next;
        followed_at_ = followed;
        status_ = std::move(status);
        published_index_ = machine_.applied().index;
        if (gate_.signs()) certificate_ = gate_.certificates().status();
        if (gate_.is_byzantine_mode()) certificate_.elections = elections_.status();
        if (convicted_.size() != gate_.convicted().size()) {
            for (const auto& [node, evidence] : gate_.convicted()) {
                if (!convicted_.contains(node)) new_convictions.push_back(evidence);
            }
            convicted_ = gate_.convicted();
        }
    }
    if (options_.on_conviction) std::ranges::for_each(new_convictions, options_.on_conviction);
    applied_index_.wake_waiters();
    if (on_position_) on_position_();
    if (!changed) return;
    for (const auto& listener : listeners_) listener(next);
}

}  // namespace aerolith
