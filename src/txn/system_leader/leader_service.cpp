#include "txn/system_leader/leader_service.h"

#include "storage/log/log_store.h"
#include "txn/protocol/messages.h"

namespace aerolith {

std::shared_ptr<LeaderTerm> LeaderService::current() {
    std::lock_guard lock(mutex_);
    return term_;
}

void LeaderService::changed(const Leadership& leadership) {
    std::lock_guard one_at_a_time(change_mutex_);
    // While no leader is known, the old term can stay: it cannot commit anything without a quorum.
    if (stopped_ || leadership.leader == 0 || leadership.term <= newest_) return;
    newest_ = leadership.term;
    std::shared_ptr<LeaderTerm> next;
    if (leadership.leader == parts_.source.self()) {
        Result<std::shared_ptr<LeaderTerm>> begun = LeaderTerm::begin(leadership.term, parts_);
        // The store is unreadable. This node would stay the leader and serve nothing.
        if (!begun.ok()) stop_node(begun.error());
        next = std::move(*begun);
    }
    replace(std::move(next));
}

void LeaderService::stop() {
    std::lock_guard one_at_a_time(change_mutex_);
    stopped_ = true;
    replace(nullptr);
}

void LeaderService::replace(std::shared_ptr<LeaderTerm> next) {
    {
        std::lock_guard lock(mutex_);
        term_.swap(next);
        began_ = parts_.clock.monotonic_nanos();
    }
    if (next) next->end();
}

bool LeaderService::all_registered(LeaderTerm& term) {
    if (!term.has_registered(parts_.source.self())) return false;
    for (RaftNode node : members_()) {
        if (node != parts_.source.self() && network_.connected(node) && !term.has_registered(node))
            return false;
    }
    return true;
}

void LeaderService::maintain() {
    std::shared_ptr<LeaderTerm> term;
    std::int64_t began;
    {
        std::lock_guard lock(mutex_);
        term = term_;
        began = began_;
    }
    if (!term) return absent_since_.clear();
    const std::int64_t waited = parts_.clock.monotonic_nanos() - began;
    if (!term->is_open() &&
        (waited >= std::chrono::nanoseconds(times_.registration).count() || all_registered(*term)))
        term->open();
    term->maintain();
    drop_absent_nodes(term);
    if (times_.silence.count() > 0) drop_silent_blockers(term);
}

void LeaderService::maintain_shards() {
    if (const auto term = current()) term->maintain_shards();
}

/// This polls the current state instead of reacting to events, because a node's two connections close at different
/// times and a DropLocks entry may fail to reach the log.
void LeaderService::drop_absent_nodes(const std::shared_ptr<LeaderTerm>& term) {
    const std::int64_t now = parts_.clock.monotonic_nanos();
    const std::map<RaftNode, std::int64_t> before = std::exchange(absent_since_, {});
    for (const RaftNode node : term->nodes_with_locks()) {
        if (is_present(node)) continue;
        const std::int64_t since = before.contains(node) ? before.at(node) : now;
        if (std::chrono::nanoseconds(now - since) < times_.disconnection)
            absent_since_[node] = since;
        else
            LeaderTerm::propose_drop_locks(term, node);
    }
}

void LeaderService::drop_silent_blockers(const std::shared_ptr<LeaderTerm>& term) {
    // A longer interval means that this node has stalled, and may not have read the other nodes' messages yet.
    constexpr std::chrono::nanoseconds kMaxInterval = std::chrono::milliseconds(200);
    const std::int64_t now = parts_.clock.monotonic_nanos();
    const std::chrono::nanoseconds interval(now - std::exchange(silence_checked_at_, now));
    for (const RaftNode node : term->nodes_with_locks()) {
        if (node == parts_.source.self()) continue;
        std::unique_lock lock(mutex_);
        const std::chrono::nanoseconds silent = silent_for_[node] +=
            std::min(interval, kMaxInterval);
        lock.unlock();
        if (silent < times_.silence / 4) continue;
        const bool blocks = term->blocks_other_nodes(node);
        const bool drops = blocks && silent >= times_.silence;
        // An idle node sends nothing, so its silence counts only while it is pinged.
        const bool is_idle = !blocks && network_.is_responsive(node);
        if (blocks) network_.probe(node);
        if (drops) LeaderTerm::propose_drop_locks(term, node);
        lock.lock();
        if (drops || is_idle) silent_for_.erase(node);
    }
}

bool LeaderService::is_present(RaftNode node) {
    if (node == parts_.source.self()) return true;
    if (!network_.connected(node)) return false;
    std::lock_guard lock(mutex_);
    return !silent_.contains(node);
}

void LeaderService::heard(RaftNode from) {
    std::lock_guard lock(mutex_);
    silent_.erase(from);
    silent_for_.erase(from);
}

void LeaderService::disconnected(RaftNode peer) {
    std::lock_guard lock(mutex_);
    silent_.insert(peer);
}

void LeaderService::received(RaftNode from, std::string_view message) {
    FieldReader reader(message);
    std::uint8_t version = 0;
    LeaderRequest kind{};
    ReleaseRequest request;
    reader(version, kind);
    if (version == kLeaderVersion && kind == LeaderRequest::kRecall) {
        RecallMessage recall;
        reader(recall);
        // Another node could end leases that do not exist yet, and which this node would then never return.
        const bool is_from_leader =
            parts_.source.leadership() == Leadership{recall.table_lease.term, from};
        if (reader.finish().ok() && (is_from_leader || !parts_.byzantine)) on_recall_(recall);
        return;
    }
    if (version != kLeaderVersion || kind != LeaderRequest::kRelease) return;
    reader(request);
    std::shared_ptr<LeaderTerm> term = current();
    if (reader.finish().ok() && term && term->term() == request.head.term)
        term->release(from, request);
}

Result<std::string> LeaderService::called(RaftNode from, std::string_view request,
                                          CancelToken& cancel) {
    FieldReader reader(request);
    std::uint8_t version = 0;
    LeaderRequest kind{};
    reader(version, kind);
    if (!reader.status().ok() || version != kLeaderVersion ||
        (parts_.byzantine && request.size() > kMaxCheckedRequestBytes))
        return encode_failure(FieldReader::corrupt(), parts_.replica.visible());
    FieldReader ahead = reader;  // every request begins with its head
    RequestHead head;
    ahead(head);
    std::shared_ptr<LeaderTerm> term = current();
    if (!term || term->term() != head.term)
        return encode_reply(Verdict::kStale, parts_.replica.visible());
    std::string answer = term->answer(from, kind, reader, cancel);
    if (kind == LeaderRequest::kRegister && !term->is_open() && all_registered(*term)) term->open();
    return answer;
}

}  // namespace aerolith
