// The gateway's background work, which keeps the leader's record of its sessions' locks up to date.
#include <algorithm>

#include "txn/gateway/gateway_locks.h"

namespace aerolith {

// A transaction learns of the loss when it commits, but a session may hold an advisory lock without sending requests.
void GatewayLocks::detect_dropped_advisory_locks() {
    for (const GatewaySessionPtr& session : sessions()) {
        std::lock_guard lock(session->mutex);
        if (!session->detached && session->owner.advisory_.session_size() > 0 &&
            session->drops_before != origins_.drops())
            lose(*session);
    }
}

void GatewayLocks::on_recall(const RecallMessage& recall) {
    table_lease_.end(recall.table_lease);
    wake_maintenance_();
}

bool GatewayLocks::maintain() {
    detect_dropped_advisory_locks();
    const Leadership now = client_.source().leadership();
    if (now.leader == 0 || client_.stopped()) return true;  // woken when a leader is elected
    if (registering_ != now) {
        registering_ = now;
        registered_ = false;
        registration_ = gather(now);
    }
    const bool must_send = unanswered_ || client_.poll_probe();
    if (!unanswered_) unanswered_ = client_.watch_request();
    if (!registered_) {
        registered_ = register_sessions(now);
        if (!registered_) return false;
        registration_.clear();
    }
    if (client_.current() != now) client_.registered(now);
    if (!settle(now, must_send)) return false;
    unanswered_.reset();
    return true;
}

/// Builds the registration request and moves the sessions to the new term, so that replies from older leaders are
/// ignored.
std::string GatewayLocks::gather(const Leadership& leadership) {
    RegisterRequest request;
    request.head = client_.head(leadership);
    std::size_t locks = 0;
    for (const GatewaySessionPtr& session : sessions()) {
        std::lock_guard lock(session->mutex);
        if (session->detached || session->term >= leadership.term) continue;
        session->term = leadership.term;
        session->release_from = 0;
        session->leased_tables.locks.clear();
        session->end_unconfirmed = false;
        if (session->has_committed()) session->clear_locks();
        if (session->lost || session->holds_nothing()) continue;
        if (!session->knows_all_locks() || session->drops_before != origins_.drops() ||
            origins_.had_commits_between(session->known_in, leadership.term)) {
            lose(*session);
            continue;
        }
        RegisteredSession registration = session->registration();
        locks += registration.size();
        if (locks > kMaxRegistered) {
            lose(*session);
        } else {
            request.sessions.push_back(std::move(registration));
        }
    }
    return encode_request(request);
}

bool GatewayLocks::register_sessions(const Leadership& leadership) {
    CancelToken never;
    Result<Reply> reply =
        client_.call(leadership, registration_, Deadline::after(client_.timeouts().answer), never);
    if (!reply.ok() || reply->verdict != Verdict::kDone) return false;
    Result<RegisterAnswer> answer = reply->as<RegisterAnswer>();
    if (!answer.ok()) return false;
    for (const GatewaySessionPtr& session : sessions()) {
        std::lock_guard lock(session->mutex);
        if (session->detached || session->holds_nothing()) continue;
        if (std::ranges::find(answer->refused, session->id) != answer->refused.end())
            lose(*session);
        else if (session->term == leadership.term)
            session->known_in = leadership.term;
    }
    return true;
}

bool GatewayLocks::settle(const Leadership& leader, bool must_send) {
    SettleRequest request;
    request.head = client_.head(leader);
    request.table_lease = table_lease_.to_return(leader.term);
    std::vector<GatewaySessionPtr> releasing;
    for (const GatewaySessionPtr& session : sessions()) {
        std::lock_guard lock(session->mutex);
        if (session->detached || session->lost || session->term != leader.term) continue;
        const bool reports_tables =
            request.table_lease != 0 && !session->leased_tables.locks.empty();
        if (!reports_tables && session->release_from == 0 && !session->end_unconfirmed) continue;
        // Confirming a release would report the leased locks of the next transaction, whose release needs a
        // confirmation in turn. That can wait for the end of the lease, unless the leader tracks transaction IDs.
        if (client_.is_byzantine() && request.table_lease == 0 &&
            !session->leased_tables.locks.empty() &&
            session->leased_tables.through > session->tables_sent_through)
            continue;
        request.releases.push_back(
            {session->counts(), session->release_until, session->end_unconfirmed});
        releasing.push_back(session);
    }
    {
        std::lock_guard lock(sessions_mutex_);
        request.ended = ended_;
    }
    if (request.releases.empty() && request.ended.empty() && request.table_lease == 0 && !must_send)
        return true;
    CancelToken never;
    Result<Reply> reply = client_.call(leader, encode_request(request),
                                       Deadline::after(client_.timeouts().answer), never);
    if (!reply.ok() || reply->verdict != Verdict::kDone) return false;
    Result<SettleAnswer> answer = reply->as<SettleAnswer>();
    if (!answer.ok()) return false;
    if (answer->is_lease_returned) table_lease_.confirm_return({leader.term, request.table_lease});
    auto was_busy = [&](std::uint64_t id) {
        return std::ranges::find(answer->busy, id) != answer->busy.end();
    };
    for (std::size_t i = 0; i < releasing.size(); ++i) {
        const Release& release = request.releases[i];
        if (!was_busy(release.session.id)) settled(*releasing[i], release, leader);
    }
    std::lock_guard lock(sessions_mutex_);
    std::erase_if(ended_, [&](std::uint64_t id) {
        return !was_busy(id) && std::ranges::find(request.ended, id) != request.ended.end();
    });
    return true;
}

void GatewayLocks::settled(GatewaySession& session, const Release& release,
                           const Leadership& leader) {
    std::lock_guard lock(session.mutex);
    if (session.term != leader.term) return;
    if (session.release_from != release.session.release_from ||
        session.release_until != release.until)
        return;
    session.release_from = 0;
    if (release.transaction_ended) session.end_unconfirmed = false;
}

}  // namespace aerolith
