#include "sim/transactions/lying_leader.h"

#include "cluster/commands/list.h"
#include "cluster/signing/row_proof.h"
#include "cluster/state/checked_epoch.h"
#include "sim/replica/sim_signatures.h"
#include "sim/transactions/cluster_changes.h"
#include "storage/cache/index_summary.h"
#include "txn/gateway/read_quorum.h"
#include "txn/protocol/leader_errors.h"

namespace aerolith::sim {

namespace {

template <class Request>
Request parse_request(std::string_view bytes) {
    FieldReader reader(bytes.substr(2));
    Request request;
    reader(request);
    return request;
}

template <class Request>
void edit_request(std::string& bytes, const auto& edit) {
    auto request = parse_request<Request>(bytes);
    edit(request);
    bytes = encode_request(request);
}

template <class Answer>
std::string done_with(Timestamp visible, const Answer& answer) {
    FieldWriter writer;
    writer(answer);
    return encode_reply(Verdict::kDone, visible, writer.take());
}

std::string with_timestamp(std::string entry, Timestamp commit) {
    std::string_view inner = without_origin(entry).value();
    ByteReader reader(inner);
    if (reader.get<CommandKind>().value() == CommitParts::kId)
        inner = decode_body<CommitParts>(reader).value().inner;
    WriteTransactionBuilder::set_timestamp(entry, commit, entry.size() - inner.size());
    return entry;
}

LeaderLie grant_lie(const LockName& lock) {
    return lock.lock_class == LockClass::kRow ? LeaderLie::kGrantRows : LeaderLie::kGrantTables;
}

std::string empty_transaction(Timestamp commit) {
    return encode_entry(WriteTransaction{commit, {}, {}});
}

using WriteList = std::vector<EncodedWrite>;

/// Returns the entry of a WriteTransaction after `edit` has changed its writes.
std::string edit_writes(std::string_view entry, const std::function<void(WriteList&)>& edit) {
    const std::string_view encoded = writes_of(entry).value();
    WriteList writes;
    for (ByteReader reader(encoded); !reader.at_end();)
        writes.push_back(read_write(reader).value());
    edit(writes);
    std::string edited(entry.substr(0, entry.size() - encoded.size()));
    for (const EncodedWrite& write : writes) append_write(edited, write);
    return edited;
}

void turn_into_deletions(WriteList& writes) {
    for (EncodedWrite& write : writes) write.effect = WriteEffect::kDelete;
}

void strip_versions(WriteList& writes) {
    for (EncodedWrite& write : writes) write.replaces.reset();
}

}  // namespace

class LyingLeader::Handler final : public PeerHandler {
  public:
    Handler(LyingLeader& liar, PeerService service, PeerHandler& honest)
        : liar_(liar), service_(service), honest_(honest) {}

    void received(RaftNode from, std::string_view message) override {
        liar_.receive(service_, honest_, from, std::string(message));
    }
    Result<std::string> called(RaftNode from, std::string_view request,
                               CancelToken& cancel) override {
        if (service_ != PeerService::kLeader) return honest_.called(from, request, cancel);
        return liar_.answer(honest_, from, std::string(request), cancel);
    }
    void heard(RaftNode from) override { honest_.heard(from); }
    void disconnected(RaftNode peer) override { honest_.disconnected(peer); }

  private:
    LyingLeader& liar_;
    const PeerService service_;
    PeerHandler& honest_;
};

class LyingLeader::Log final : public Replica {
  public:
    Log(LyingLeader& liar, RaftReplica& honest) : liar_(liar), honest_(honest) {}

    void propose(std::string entry, ProposeOptions options, OnApplied done) override {
        if (!liar_.replica_) return honest_.propose(std::move(entry), options, std::move(done));
        liar_.propose(std::move(entry), options, std::move(done));
    }
    Timestamp visible() const override { return honest_.visible(); }
    void when_visible(Timestamp timestamp, std::function<void()> then) override {
        honest_.when_visible(timestamp, std::move(then));
    }
    void set_origins(OriginRegistry* origins) override { honest_.set_origins(origins); }

  private:
    LyingLeader& liar_;
    RaftReplica& honest_;
};

class LyingLeader::Signer final : public SimSignatures {
  public:
    Signer(LyingLeader& liar, RaftNode self) : SimSignatures(self), liar_(liar) {}

    Ed25519Signature sign_and_cache(std::string_view bytes) const override {
        return sign(liar_.tells(LeaderLie::kFalseSignature, 2) ? "another commit" : bytes);
    }

  private:
    LyingLeader& liar_;
};

LyingLeader::LyingLeader(LeaderLie lie, SimScheduler& scheduler, Random& random)
    : lie_(lie), scheduler_(scheduler), random_(random) {}

LyingLeader::~LyingLeader() = default;

Replica& LyingLeader::attach(RaftReplica& replica, PeerNetwork& network) {
    replica_ = &replica;
    network_ = &network;
    log_ = std::make_unique<Log>(*this, replica);
    return *log_;
}

std::shared_ptr<const Signatures> LyingLeader::signatures(RaftNode self) {
    return std::make_shared<Signer>(*this, self);
}

SimPeers::Handlers LyingLeader::intercept(const SimPeers::Handlers& honest) {
    handlers_.clear();
    SimPeers::Handlers lying;
    for (const auto& [service, handler] : honest)
        lying[service] =
            handlers_.emplace_back(std::make_unique<Handler>(*this, service, *handler)).get();
    return lying;
}

bool LyingLeader::tells(LeaderLie lie, std::uint64_t one_in) {
    if (!is_active || !replica_ || lie != lie_ || random_.below(one_in) != 0) return false;
    ++announced_;
    return true;
}

std::string LyingLeader::answer(PeerHandler& honest, RaftNode from, std::string request,
                                CancelToken& cancel) {
    const auto kind = static_cast<LeaderRequest>(request[1]);
    const bool leads = replica_ && replica_->leadership().leader == replica_->self();
    if (!leads) return honest.called(from, request, cancel).value();
    if (censors(from, kind)) {
        Event never;
        (void)wait(never, Deadline::after(std::chrono::seconds(10)), &cancel);
        return encode_reply(Verdict::kStale, {});
    }
    if (std::optional<std::string> invented = invent_reply(kind, request)) return *invented;
    alter_request(kind, request);
    std::string reply = honest.called(from, request, cancel).value();
    alter_reply(kind, reply);
    return reply;
}

// The founder is always honest.
bool LyingLeader::censors(RaftNode from, LeaderRequest kind) {
    if (from == 1 && kind != LeaderRequest::kRegister && tells(LeaderLie::kCensorGateway, 1))
        return true;
    return (kind == LeaderRequest::kCommit || kind == LeaderRequest::kAbandon) &&
           tells(LeaderLie::kCensorCommits, 1);
}

std::optional<std::string> LyingLeader::invent_reply(LeaderRequest kind, std::string_view request) {
    const Timestamp visible = replica_->visible();
    if (kind == LeaderRequest::kCommit && tells(LeaderLie::kFalseSuccess))
        return done_with(visible, TimestampAnswer{visible});
    if (kind == LeaderRequest::kCommit && tells(LeaderLie::kOnlyErrors, 1))
        return encode_failure(locks_lost_error(), visible);
    if (kind == LeaderRequest::kAbandon && tells(LeaderLie::kLateCommit, 4))
        return encode_reply(Verdict::kDone, visible);
    if (kind == LeaderRequest::kClose && tells(LeaderLie::kFalseClose, 1))
        return done_with(visible, TimestampAnswer{visible});
    if (kind == LeaderRequest::kAcquire &&
        parse_request<AcquireRequest>(request).policy == WaitPolicy::kOutwait &&
        tells(LeaderLie::kSkipWait, 1))
        return done_with(visible, AcquireAnswer{LockOutcome::kNotAvailable});
    if (kind == LeaderRequest::kAcquire &&
        tells(grant_lie(parse_request<AcquireRequest>(request).lock), 12))
        return done_with(visible, AcquireAnswer{LockOutcome::kNotAvailable});
    if (kind == LeaderRequest::kTakeValues && !last_values_.empty() &&
        tells(LeaderLie::kRepeatSequence))
        return last_values_;
    if (!tells(LeaderLie::kAnyReply, 40)) return std::nullopt;
    falsified_.insert(kind);
    const std::string zeros(random_.below(3) * 8 + random_.below(2), '\0');
    return garble(encode_reply(Verdict::kDone, visible, zeros));
}

void LyingLeader::alter_request(LeaderRequest kind, std::string& request) {
    // A lock with another name conflicts with nothing.
    const auto rename = [&](LockName& lock) {
        if (tells(grant_lie(lock), 2) ||
            (lock.lock_class == LockClass::kRow && tells(LeaderLie::kStripConditions, 2)))
            lock.low = random_.below(UINT32_MAX);
    };
    const auto rename_all = [&](auto& many) { std::ranges::for_each(many.locks, rename); };
    if (kind == LeaderRequest::kAcquire)
        edit_request<AcquireRequest>(request, [&](AcquireRequest& one) { rename(one.lock); });
    if (kind == LeaderRequest::kAcquireRows) edit_request<AcquireRowsRequest>(request, rename_all);
    if (kind == LeaderRequest::kAcquireAll) edit_request<AcquireAllRequest>(request, rename_all);
    if (kind != LeaderRequest::kCommit) return;
    edit_request<CommitMessage>(request, [&](CommitMessage& commit) {
        if (commit.serializable && tells(LeaderLie::kSkipValidation, 1))
            commit.serializable = false;
        if (commit.prepares && tells(LeaderLie::kDropPrepared, 1)) commit.prepares.reset();
    });
}

void LyingLeader::alter_reply(LeaderRequest kind, std::string& bytes) {
    const Reply reply = decode_reply(bytes).value();
    const bool is_rare = kind != LeaderRequest::kAcquire && kind != LeaderRequest::kAcquireAll &&
                         kind != LeaderRequest::kSettle && kind != LeaderRequest::kStage;
    if (tells(LeaderLie::kAnyReply, is_rare ? 4 : 20)) {
        falsified_.insert(kind);
        bytes = garble(std::move(bytes));
        return;
    }
    if (reply.verdict != Verdict::kDone) return;
    if (old_snapshot_ == Timestamp() || random_.below(50) == 0) old_snapshot_ = reply.visible;
    switch (kind) {
        case LeaderRequest::kCommit:
            if (!tells(LeaderLie::kFalseFailure)) return;
            bytes = random_.below(2) ? encode_failure(locks_lost_error(), old_snapshot_)
                                     : encode_reply(Verdict::kLost, old_snapshot_);
            return;
        case LeaderRequest::kSnapshot:
        case LeaderRequest::kAcquireAll:  // its answer has the same fields
            if (tells(LeaderLie::kStaleSnapshot))
                bytes = done_with(old_snapshot_, SnapshotAnswer{old_snapshot_});
            return;
        case LeaderRequest::kBeginSerializable:
            if (tells(LeaderLie::kStaleSnapshot))
                bytes = done_with(old_snapshot_, TimestampAnswer{old_snapshot_});
            return;
        case LeaderRequest::kAcquire:
        case LeaderRequest::kAcquireRows:
            if (tells(LeaderLie::kStaleGrant, 1))
                bytes = encode_reply(Verdict::kDone, old_snapshot_, reply.body);
            return;
        case LeaderRequest::kTakeValues:
            last_values_ = bytes;
            return;
        default:
            return;
    }
}

std::string LyingLeader::garble(std::string bytes) {
    constexpr std::size_t kVisibleAt = 2, kBodyAt = 10;
    switch (random_.below(6)) {
        case 0:
            return encode_failure(random_.below(2) ? locks_lost_error() : no_leader_error(), {});
        case 1:
            bytes[1] = static_cast<char>(random_.below(5));
            return bytes;
        case 2:
            store_little(bytes.data() + kVisibleAt, random_.below(2) ? UINT64_MAX : 0);
            return bytes;
        case 3:
            return bytes.substr(0, random_.below(bytes.size()));
        case 4:
            if (bytes.size() > kBodyAt)
                bytes[kBodyAt + random_.below(bytes.size() - kBodyAt)] =
                    static_cast<char>(random_.below(2) ? random_.below(3) : random_.next());
            return bytes;
        default:
            std::fill(bytes.begin() + kBodyAt, bytes.end(), '\0');
            return bytes;
    }
}

void LyingLeader::receive(PeerService service, PeerHandler& honest, RaftNode from,
                          std::string message) {
    if (service == PeerService::kReadQuorum &&
        message[0] == static_cast<char>(ReadQuorum::Kind::kProbe) &&
        (tells(LeaderLie::kStaleSnapshot, 1) || tells(LeaderLie::kAnyReply, 10))) {
        FieldWriter report;
        report(ReadQuorum::Kind::kReport, load_little<std::uint64_t>(message.data() + 1),
               random_.below(4) == 0 ? UINT64_MAX : std::uint64_t{0});
        return network_->send(from, service, report.take());
    }
    honest.received(from, message);
}

std::string LyingLeader::in_order(std::string entry) {
    const Timestamp next{std::max(last_commit_, replica_->visible()).value + 1};
    last_commit_ = std::max(next, commit_of(entry).value());
    return with_timestamp(std::move(entry), last_commit_);
}

std::string LyingLeader::malformed_entry(const std::string& commit) {
    switch (random_.below(8)) {
        case 0:
            return encode_entry(SetEvidence{1, "no proof"});
        case 1:
            return encode_entry(SetLabels{1, "no value"});
        case 2:
            return encode_entry(TakeDigests{{}, {}, "?"});
        case 3:
            return CheckedCommit{{}, {}, commit}.entry();
        case 4:
            return encode_fields(UINT16_MAX, random_.next());
        default:
            return commit.substr(0, 1 + random_.below(20));
    }
}

void LyingLeader::forge_deletion(const CheckedCommit& commit, RaftTerm term) {
    const Result<std::string_view> writes = writes_of(commit.inner);
    std::string key(4, '\0');
    if (writes.ok() && !writes->empty()) {
        ByteReader reader(*writes);
        key = read_write(reader).value().key;
    }
    WriteTransactionBuilder deletion({});
    deletion.add(WriteEffect::kDelete, key, {});
    replica_->propose(random_.below(2)
                          ? in_order(deletion.take())
                          : encode_entry(DropIndex{replica_->visible(), index_of_key(key)}),
                      {.term = term}, [](auto&) {});
}

void LyingLeader::propose_later(std::string entry, ProposeOptions options) {
    options.index = nullptr;
    options.term = 0;
    scheduler_.schedule_after(std::chrono::milliseconds(random_.below(400)),
                              [this, entry = std::move(entry), options] {
                                  if (replica_)
                                      replica_->propose(in_order(entry), options, [](auto&) {});
                              });
}

std::optional<std::string> LyingLeader::alter_commit(CheckedCommit commit) {
    std::string inner;
    if (is_entry_of(CommitParts::kId, commit.inner)) {
        if (!tells(LeaderLie::kDropStaged)) return std::nullopt;
        ByteReader body(commit.inner.substr(sizeof(CommandKind)));
        CommitParts command = decode_body<CommitParts>(body).value();
        command.staged.parts.resize(random_.below(command.staged.parts.size()));
        inner = encode_entry(command);
    } else if (writes_of(commit.inner).value().empty()) {
        return std::nullopt;
    } else if (tells(LeaderLie::kAlterWrites)) {
        inner = edit_writes(commit.inner, turn_into_deletions);
    } else if (tells(LeaderLie::kSplitCommit)) {
        inner = edit_writes(commit.inner, [](WriteList& writes) { writes.erase(writes.begin()); });
    } else if (tells(LeaderLie::kStripConditions, 1)) {
        inner = edit_writes(commit.inner, strip_versions);
        commit.conditions = {.ticket = commit.conditions.ticket};
    } else {
        return std::nullopt;
    }
    commit.inner = inner;
    return commit.entry();
}

std::string LyingLeader::forge(CheckedCommit commit) const {
    const SigningOptions& signing = replica_->signing();
    CommitDigest digest = CommitDigest::begin(signing.cluster, commit).value();
    if (!commit.inner.empty()) ASSERT(digest.add(writes_of(commit.inner).value()).ok());
    commit.author.signature = signing.signatures->sign(digest.finish());
    return commit.entry();
}

void LyingLeader::propose(std::string entry, ProposeOptions options, Replica::OnApplied done) {
    if (omits_epoch && begins_entry_checks(entry)) return done(Status());
    const Result<CheckedCommit> commit = CheckedCommit::of_entry(entry);
    if (!commit.ok() || commit->inner.empty())
        return replica_->propose(std::move(entry), options, std::move(done));
    const Timestamp timestamp = commit_of(entry).value();
    if (tells(LeaderLie::kMalformedEntry))
        replica_->propose(malformed_entry(entry), {.term = options.term}, [](auto&) {});
    if (tells(LeaderLie::kForgedEntry)) forge_deletion(*commit, options.term);
    if (tells(LeaderLie::kUnapprovedChange))
        replica_->propose(unapproved_change(replica_->self(), random_), {.term = options.term},
                          [](auto&) {});
    if (tells(LeaderLie::kReplayedApproval, 8)) {
        for (std::string& each : change_with_replayed_approval(*replica_))
            replica_->propose(std::move(each), {.term = options.term}, [](auto&) {});
    }
    if (tells(LeaderLie::kHostileConfiguration, 8)) demote_founder(*replica_);
    if (tells(LeaderLie::kHighTimestamp, 8)) {
        if (random_.below(2) == 0)
            return replica_->propose(with_timestamp(std::move(entry), {UINT64_MAX}), options,
                                     std::move(done));
        replica_->propose(encode_entry(TimestampAdvance{{UINT64_MAX}}), {.term = options.term},
                          [](auto&) {});
    }
    if (tells(LeaderLie::kLateCommit)) {
        propose_later(std::move(entry), options);
        return done(locks_lost_error());
    }
    if (tells(LeaderLie::kReplay)) propose_later(entry, options);
    const bool has_parts = LoggedParts::step_of(entry) != LoggedParts::Step::kNone;
    if (!has_parts && tells(LeaderLie::kForgeCommit)) {
        const std::string deletions = edit_writes(commit->inner, [](WriteList& writes) {
            turn_into_deletions(writes);
            strip_versions(writes);
        });
        const CommitTicket unused{static_cast<std::uint32_t>(1000 + random_.below(60'000)), 0};
        propose_later(forge({{commit->origin.node, 0}, {.ticket = unused}, deletions}), options);
    }
    if (tells(LeaderLie::kForgeAbandonment))
        replica_->propose(forge({commit->origin, {.ticket = commit->conditions.ticket}, {}}),
                          {.term = options.term}, [](const Status&) {});
    if (tells(LeaderLie::kDropWrites)) {
        const std::string empty = empty_transaction(timestamp);
        const CheckedCommit emptied{commit->origin, commit->conditions, empty, commit->author};
        entry = random_.below(2) ? emptied.entry()
                                 : encode_entry(OriginatedCommand{commit->origin, empty});
    } else if (std::optional<std::string> altered = alter_commit(*commit)) {
        entry = std::move(*altered);
    }
    if (last_commit_ != Timestamp() && tells(LeaderLie::kLowTimestamp))
        entry = with_timestamp(std::move(entry), {last_commit_.value - random_.below(2)});
    else
        entry = in_order(std::move(entry));
    replica_->propose(std::move(entry), options, std::move(done));
}

CommitConditions LyingLeader::conditions() {
    CommitConditions named;
    if (!tells(LeaderLie::kFalseLocks, 1)) return named;
    LockCondition& lock = named.held_locks.emplace_back();
    lock.name = {LockCondition::Space::kAdvisory, UINT32_MAX, random_.below(2)};
    lock.mode = 1;
    lock.conflicts = 1 << 1;
    lock.since = random_.below(2) ? Timestamp{1} : replica_->visible();
    lock.is_from_commit_group = random_.below(4) == 0;
    return named;
}

void LyingLeader::frame_leader() {
    const Leadership lead = replica_ ? replica_->leadership() : Leadership();
    if (lead.leader == 0 || lead.leader == replica_->self() || !tells(LeaderLie::kFrameLeader, 10))
        return;
    replica_->depose(lead.term, "it is honest");
}

}  // namespace aerolith::sim
