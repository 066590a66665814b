// Starting digest rounds and evaluating their results.
#include "cluster/commands/list.h"
#include "cluster/digests/digest_round_monitor.h"
#include "cluster/digests/digest_service.h"
#include "cluster/replica/pending_proposal.h"
#include "cluster/state/snapshot_transfer.h"
#include "cluster/state/system_entry_checker.h"
#include "storage/local_corruption.h"

namespace aerolith {

namespace {

constexpr std::chrono::seconds kAnswerWithin{10};
constexpr std::chrono::milliseconds kRoundPollInterval{20};

std::string shards_of(const DigestPlan& plan, const std::vector<std::size_t>& buckets) {
    std::set<std::uint64_t> shards;
    for (const std::size_t bucket : buckets) shards.insert(plan[bucket].shard.value);
    return fmt::format("{}", fmt::join(shards, ", "));
}

std::string keys_of(const DigestPlan& plan, const std::vector<std::size_t>& buckets) {
    std::string text;
    for (const std::size_t bucket : buckets)
        text += (text.empty() ? "keys from \\x" : ", from \\x") + to_hex(plan[bucket].start);
    return text;
}

/// Returns whether the node has installed a snapshot since `index`, or is installing one.
bool has_other_rows_since(RaftIndex index, MvccStore& store) {
    std::string value;
    if (const Result<bool> is_without = is_installing_snapshot(store);
        !is_without.ok() || *is_without)
        return true;
    const Result<bool> found = store.get_state(state_names::kSnapshotInstalled, value);
    return found.ok() && *found && load_little<RaftIndex>(value.data()) >= index;
}

}  // namespace

Result<std::string> DigestService::plan_entry(CancelToken& cancel) const {
    const std::vector<DigestRound> rounds = TRY(stored_rounds(store_));
    const DigestQuorum jury = options_.jury();
    std::string plan =
        encode_plan(TRY(plan_digests(options_.shards(), store_, options_.bucket_bytes)));
    if (has_groups()) append_little(plan, TRY(groups_->now(cancel)).value);
    std::set<RaftNode> nodes{options_.self};
    for (const RaftMember& member : jury.members) nodes.insert(member.id);
    for (const DigestRound& round : rounds) {
        for (const auto& [node, answer] : round.answers) nodes.insert(node);
    }
    TakeDigests command;
    command.forgotten = obsolete_rounds(rounds, jury);
    command.nodes.assign(nodes.begin(), nodes.end());
    command.plan = plan;
    std::string entry = encode_entry(command);
    if (!is_well_formed_system_entry(entry)) return malformed_proposal();
    return entry;
}

void DigestService::plan_when_due() {
    const std::int64_t now = runtime_.clock.monotonic_nanos();
    const std::int64_t pause = std::max<std::int64_t>(
        std::chrono::nanoseconds(options_.interval).count(), kRestPerWork * took_);
    const bool asked_for = asked_for_.exchange(false);
    const bool is_due = options_.interval.count() != 0 && now >= planned_at_.load() + pause;
    if (!(asked_for || is_due) || options_.leadership().leader != options_.self) return;
    planned_at_.store(now);
    if (!asked_for && !has_changed()) return;
    Result<std::string> entry = plan_entry(stopping_);
    if (entry.ok()) replica_->propose(std::move(*entry), {}, [](const Status&) {});
}

bool DigestService::has_changed() const {
    const Result<std::vector<DigestRound>> rounds = stored_rounds(store_);
    if (!rounds.ok() || rounds->empty()) return true;
    const auto& answers = rounds->back().answers;
    const auto own = answers.find(options_.self);
    const bool all = answers.size() >= options_.jury().members.size();
    return !all || own == answers.end() || own->second.commit != replica_->visible();
}

Result<RaftIndex> DigestService::begin_round(CancelToken& cancel) {
    const RaftNode leader = options_.leadership().leader;
    if (leader != options_.self) {
        if (leader == 0 || !options_.network)
            return Error(SqlState::kCannotConnectNow, "the cluster has no leader");
        const std::string answer = TRY(options_.network->call(
            leader, PeerService::kDigests, {}, Deadline::after(kAnswerWithin), &cancel));
        return ByteReader(answer).get<RaftIndex>();
    }
    PendingProposal proposal(*replica_, TRY(plan_entry(cancel)));
    TRY(proposal.await_or_fail(cancel));
    return proposal.index();
}

Result<RaftIndex> DigestService::take(CancelToken& cancel) {
    const RaftIndex index = TRY(begin_round(cancel));
    DigestRoundMonitor watch(*this, store_, index);
    for (;;) {
        const DigestQuorum jury = options_.jury();
        for (const DigestRound& round : TRY(stored_rounds(store_))) {
            if (round.index > index && round.answers.contains(options_.self)) return index;
            if (round.index != index || !round.answers.contains(options_.self)) continue;
            if (!covers_own_groups(round)) continue;
            if (round.is_agreed(jury) || round.answers.size() >= jury.members.size()) return index;
        }
        TRY(watch.check(cancel));
        TRY(pause_for(kRoundPollInterval, &cancel));
        if (stopped_.load()) return Error(SqlState::kCannotConnectNow, "the node is stopping");
    }
}

Result<std::optional<DigestRound>> DigestService::comparable_round() const {
    std::vector<DigestRound> rounds = TRY(stored_rounds(store_));
    {
        std::lock_guard lock(mutex_);
        std::erase_if(rounds, [this](const DigestRound& round) {
            return !seen_.contains(round.index) || !covers_own_groups(round);
        });
    }
    const DigestRound* found = last_agreed(rounds, options_.jury());
    return found ? std::optional<DigestRound>(*found) : std::nullopt;
}

/// A corrupt store is abandoned only after a digest round has shown that the other nodes can read theirs.
void DigestService::ask_for_witnesses() {
    constexpr std::int64_t kTimeoutNanos = 600'000'000'000;
    if (const Status health = store_.engine().health(); !health.ok())
        report_corruption(health.error());
    if (const std::optional<Error> met = LocalCorruption::take()) report_corruption(*met);
    const std::int64_t now = runtime_.clock.monotonic_nanos();
    {
        std::lock_guard lock(mutex_);
        if (damage_.empty() || now < ask_witnesses_at_) return;
    }
    const Result<RaftIndex> begun = begin_round(stopping_);
    ask_witnesses_at_ = now + (begun.ok() ? kTimeoutNanos : kAgainNanos);
    if (begun.ok() && witnessed_from_ == 0) witnessed_from_ = *begun;
}

/// Answers that cannot be verified are retried, because the signer's key may become known later.
void DigestService::compare_digests() {
    const std::int64_t now = runtime_.clock.monotonic_nanos();
    if (unproven_ && now >= compared_at_ + kAgainNanos) changed_.store(true);
    if (!changed_.exchange(false)) return;
    compared_at_ = now;
    Result<std::vector<DigestRound>> rounds = stored_rounds(store_);
    if (!rounds.ok()) return options_.report(Severity::kWarning, rounds.error().message());
    unproven_ = false;
    const DigestQuorum jury = options_.jury();
    for (DigestRound& round : *rounds) {
        unproven_ |= std::erase_if(round.answers, [this](const auto& answer) {
                         return !has_valid_signature(answer.second);
                     }) > 0;
        compare_digests(round, jury);
        round.answers.erase(options_.self);
        if (witnessed_from_ == 0 || round.index < witnessed_from_ || !round.is_agreed(jury))
            continue;
        std::unique_lock lock(mutex_);
        const Error damage =
            Error(SqlState::kDataCorrupted, "the store of this node is corrupt").detail(damage_);
        lock.unlock();
        options_.on_differs(damage);
    }
}

bool DigestService::has_valid_signature(const NodeDigests& answer) {
    if (!options_.signatures) return true;
    const Digest digest = digest_of(encode_digests(answer));
    if (genuine_.contains(digest)) return true;
    if (!options_.signatures->is_of(answer.node, signed_digests(options_.cluster, answer),
                                    answer.signature))
        return false;
    genuine_.insert(digest);
    return true;
}

void DigestService::compare_digests(const DigestRound& round, const DigestQuorum& jury) {
    bool anybody = false;
    for (const auto& [node, answer] : round.answers) {
        const std::vector<std::size_t> buckets = round.differing_buckets(jury, node);
        if (buckets.empty()) continue;
        anybody = true;
        const std::string where =
            fmt::format("shard {} at entry {} of the log, {}", shards_of(round.plan, buckets),
                        round.index, keys_of(round.plan, buckets));
        report_once(
            round.index, node,
            fmt::format("the rows of node {} differ from those of the others: {}", node, where));
        if (node == options_.self && !has_other_rows_since(round.index, store_))
            options_.on_differs(Error(SqlState::kDataCorrupted,
                                      "the rows of this node differ from those of the other nodes")
                                    .detail(fmt::format("The difference is in {}.", where)));
    }
    if (!anybody && round.has_differences() && round.answers.size() >= jury.members.size())
        report_once(
            round.index, 0,
            fmt::format(
                "the rows of the nodes differ at entry {} of the log, and no quorum agrees on them",
                round.index));
}

void DigestService::report_once(RaftIndex index, RaftNode node, const std::string& text) {
    if (reported_.insert({index, node}).second) options_.report(Severity::kWarning, text);
}

}  // namespace aerolith
