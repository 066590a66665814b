#include "cluster/digests/digest_service.h"

#include "cluster/commands/list.h"
#include "runtime/failpoint.h"

namespace aerolith {

DigestService::DigestService(DigestOptions options, MvccStore& store, Runtime& runtime)
    : options_(std::move(options)),
      store_(store),
      runtime_(runtime),
      planned_at_(runtime.clock.monotonic_nanos()) {}

DigestService::~DigestService() {
    stop();
}

DigestHooks DigestService::hooks() {
    return {[this](RaftIndex index, Timestamp commit) {
                const bool was_computing = is_computing_.load();
                taken(index, commit);
                const std::lock_guard lock(service_mutex_);
                if (service_ && !was_computing) service_->wake();
            },
            [this] { changed_.store(true); }};
}

void DigestService::start(Replica& replica) {
    replica_ = &replica;
    std::lock_guard lock(service_mutex_);
    const auto interval = [this] { return is_computing_.load() ? kEvery : 5 * kEvery; };
    service_ = runtime_.scheduler.start_service({"digests", {}, kEvery, interval},
                                                [this] { return step(); });
}

void DigestService::stop() {
    stopped_.store(true);
    stopping_.cancel(CancelReason::kShutdown);
    std::unique_ptr<Service> service;
    {
        std::lock_guard lock(service_mutex_);
        service = std::move(service_);
    }
    service.reset();
    current_.reset();
    std::lock_guard lock(mutex_);
    next_.reset();
}

void DigestService::on_snapshot_install() {
    std::lock_guard lock(mutex_);
    seen_.clear();
}

// A node that is slower than new rounds arrive finishes its current round, then skips to the newest.
void DigestService::taken(RaftIndex index, Timestamp commit) {
    planned_at_.store(runtime_.clock.monotonic_nanos());
    std::string bytes;
    const Result<bool> found = store_.get_state(state_names::digest_plan(index), bytes);
    Result<DigestPlan> plan = decode_plan(bytes);
    if (!found.ok() || !*found || !plan.ok() || plan->empty()) return;
    std::unique_ptr<DigestScan> walk;
    if (!has_groups()) {
        walk = std::make_unique<DigestScan>(
            std::move(*plan), store_.engine().iterate(Family::kRows, {}, {}, Caching::kNoFill));
    }
    std::lock_guard lock(mutex_);
    seen_.insert(index);
    is_computing_.store(true);
    if (!stopped_.load()) next_ = Asked{index, planned_at_.load(), commit, std::move(walk)};
}

void DigestService::report_corruption(const Error& damage) {
    if (damage.state() != SqlState::kDataCorrupted || !options_.network) return;
    std::lock_guard lock(mutex_);
    damage_ = damage.message();
}

bool DigestService::step() {
    compute();
    submit();
    const bool is_submitting = outgoing_ && options_.leadership().leader != 0;
    {
        std::lock_guard lock(mutex_);
        is_computing_.store(next_ || current_ || is_submitting);
    }
    ask_for_witnesses();
    compare_digests();
    plan_when_due();
    return false;
}

void DigestService::compute() {
    if (!current_) {
        std::lock_guard lock(mutex_);
        current_ = std::exchange(next_, std::nullopt);
    }
    if (!current_ || !failpoint("digests.computing", stopping_).ok()) return;
    const Result<bool> more = hash_some(*current_);
    if (!more.ok()) report_corruption(more.error());
    if (!more.ok())
        options_.report(Severity::kWarning,
                        fmt::format("could not compute row digests: {}", more.error().message()));
    else if (*more)
        return;
    else if (current_->walk)
        sign(*current_);
    current_.reset();
}

Result<bool> DigestService::hash_some(Asked& asked) {
    if (!asked.walk) {
        asked.walk = TRY(scan_with_groups(asked.index, stopping_));
        if (!asked.walk) return false;
        asked.commit = asked.walk->at();
    }
    return asked.walk->advance(kRowsAtOnce, kBytesAtOnce);
}

void DigestService::sign(Asked& asked) {
    outgoing_ = asked.walk->digests();
    outgoing_->index = asked.index;
    outgoing_->node = options_.self;
    outgoing_->commit = asked.commit;
    if (options_.signatures)
        outgoing_->signature =
            options_.signatures->sign(signed_digests(options_.cluster, *outgoing_));
    sent_at_ = INT64_MIN / 2;
    took_ = runtime_.clock.monotonic_nanos() - asked.at;
}

void DigestService::submit() {
    if (!outgoing_) return;
    std::string known;
    const auto has = [&](const std::string& name) {
        const Result<bool> found = store_.get_state(name, known);
        return found.ok() && *found;
    };
    const std::string bytes = encode_digests(*outgoing_);
    const bool is_there =
        has(state_names::digests(outgoing_->index, options_.self)) && known == bytes;
    if (is_there || !has(state_names::digest_plan(outgoing_->index))) return outgoing_.reset();
    const std::int64_t now = runtime_.clock.monotonic_nanos();
    const RaftNode leader = options_.leadership().leader;
    if (now < sent_at_ + kAgainNanos || leader == 0) return;
    sent_at_ = now;
    if (leader == options_.self)
        put_into_log(options_.self, bytes);
    else if (options_.network)
        options_.network->send(leader, PeerService::kDigests, bytes);
}

Status DigestService::check(const NodeDigests& digests, RaftNode from) const {
    const Error refused(SqlState::kProtocolViolation,
                        "received row digests with an invalid sender, plan or signature");
    std::string bytes;
    if (digests.node != from ||
        !TRY(store_.get_state(state_names::digest_plan(digests.index), bytes)))
        return refused.clone();
    const DigestPlan plan = TRY(decode_plan(bytes));
    if (digests.buckets.size() != plan.size() || digests.shards.size() != shards_of(plan).size())
        return refused.clone();
    if (options_.signatures &&
        !options_.signatures->is_of(from, signed_digests(options_.cluster, digests),
                                    digests.signature))
        return refused.clone();
    return {};
}

void DigestService::put_into_log(RaftNode from, std::string_view bytes) {
    const Result<NodeDigests> digests = decode_digests(bytes);
    if (stopped_.load() || !digests.ok() || !check(*digests, from).ok()) return;
    replica_->propose(encode_entry(SetDigests{digests->index, from, bytes}), {},
                      [](const Status&) {});
}

void DigestService::received(RaftNode from, std::string_view message) {
    if (options_.leadership().leader == options_.self) put_into_log(from, message);
}

bool DigestService::is_computing(RaftNode node, CancelToken& cancel) {
    if (node == options_.self || !options_.network) return is_computing_.load();
    const Result<std::string> answer = options_.network->call(
        node, PeerService::kDigests, "?", Deadline::after(std::chrono::seconds(5)), &cancel);
    return answer.ok() && *answer == "\1";
}

Result<std::string> DigestService::called(RaftNode, std::string_view request, CancelToken& cancel) {
    if (!request.empty()) return std::string(1, static_cast<char>(is_computing_.load()));
    if (options_.leadership().leader != options_.self)
        return Error(SqlState::kCannotConnectNow,
                     "cannot start a digest round: this node is not the leader");
    ByteWriter answer;
    answer.put(TRY(begin_round(cancel)));
    return answer.take();
}

}  // namespace aerolith
