#include "txn/gateway/group_rows.h"

#include "common/tenant_registry.h"
#include "runtime/pacing.h"
#include "storage/mvcc/clone_store.h"
#include "txn/gateway/commit_groups.h"
#include "txn/gateway/key_owners.h"
#include "txn/gateway/member_reads.h"
#include "txn/local_rows/execute_row_read.h"

namespace aerolith {

/// Returns the tenant that the serving node charges for `read`. Small reads are not worth the accounting, and one
/// request can combine those of several sessions.
static TenantId tenant_to_charge(const RowReadRequest& read) {
    constexpr std::size_t kManyKeys = 128;
    const bool is_large =
        read.kind == RowReadKind::kScan || !read.scans.empty() || read.keys.size() >= kManyKeys;
    return is_large ? id_of_tenant(running_tenant()) : TenantId();
}

/// The serving node cannot delay its answer, so the I/O limit applies where the rows arrive.
static std::size_t bytes_of_rows(const RowReadResponse& response) {
    std::size_t bytes = 0;
    const auto add = [&](const std::vector<RowReadEntry>& rows) {
        for (const RowReadEntry& each : rows) bytes += each.key.size() + each.row.size();
    };
    add(response.lines);
    for (const ScanPage& page : response.pages) add(page.lines);
    return bytes;
}

GroupRows::GroupRows(CommitGroups& groups, MemberReads* byzantine)
    : groups_(groups),
      layout_(groups.host().layout),
      find_(groups.host().find),
      store_(groups.host().store),
      client_(groups.client()),
      routes_(groups.routes()),
      system_(groups.host().system),
      byzantine_(byzantine) {}

bool GroupRows::is_applied(GroupId group, const ResolvedTimestamp& resolved) const {
    const std::shared_ptr<RaftReplica> replica = find_(group);
    return replica && replica->has_rows() && replica->applied_index() >= resolved.index;
}

void GroupRows::note_resolved(GroupId group, ResolvedTimestamp resolved) {
    const std::lock_guard lock(mutex_);
    Progress& progress = progress_[group];
    if (resolved.timestamp <= progress.newest.timestamp) return;
    if (progress.applied.timestamp < progress.newest.timestamp &&
        is_applied(group, progress.newest))
        progress.applied = progress.newest;
    progress.newest = resolved;
}

ResolvedTimestamp GroupRows::applied_through(GroupId group) {
    const std::lock_guard lock(mutex_);
    Progress& progress = progress_[group];
    for (const ResolvedTimestamp& next : {progress.awaited, progress.newest})
        if (progress.applied.timestamp < next.timestamp && is_applied(group, next))
            progress.applied = next;
    if (progress.awaited.timestamp <= progress.applied.timestamp)
        progress.awaited = progress.newest;
    return progress.applied;
}

Timestamp GroupRows::resolved() {
    const std::lock_guard lock(mutex_);
    Timestamp lowest = system_.visible();  // unknown groups commit above it
    for (const GroupId group : layout_.groups())
        lowest = std::min(lowest, progress_[group].newest.timestamp);
    return lowest;
}

void GroupRows::require_visible() {
    const std::uint64_t visible = system_.visible().value;
    std::uint64_t known = required_.load();
    while (known < visible && !required_.compare_exchange_weak(known, visible)) {
    }
}

// visible() runs ahead of the resolved timestamps, so that only the leaders could answer at it.
Timestamp GroupRows::follower_snapshot(CancelToken& cancel) {
    const Timestamp lowest = std::max(Timestamp{required_.load()}, find_(kSystemGroup)->visible());
    Timestamp snapshot = system_.visible();
    for (const GroupId group : layout_.groups()) {
        const std::shared_ptr<RaftReplica> replica = find_(group);
        if (!replica || !replica->has_rows() || !is_member(group) ||
            replica->leadership().leader == 0)
            continue;
        if (applied_through(group).timestamp < lowest) catch_up(group, lowest, cancel);
        snapshot = std::min(snapshot, applied_through(group).timestamp);
    }
    return std::max(snapshot, lowest);
}

Status GroupRows::note_answer(GroupId group, const RowReadRequest& read,
                              const ReadGroupRows::Answer& answer, CancelToken& cancel) {
    if (answer.is_outdated) return read_restart();
    note_resolved(group, answer.resolved);
    // The reader then knows of every change of a slot that has let the leader discard records.
    if (read.kind == RowReadKind::kJournal)
        return system_.await_visible(answer.last_commit.system, cancel, true);
    if (read.ticket == 0 || answer.last_commit.timestamp == Timestamp()) return {};
    // Otherwise a pending commit can still get a higher timestamp from another group.
    if (answer.resolved.timestamp >= answer.last_commit.timestamp) {
        const std::lock_guard lock(mutex_);
        Progress& progress = progress_[group];
        if (progress.ticket < read.ticket) {
            progress.ticket = read.ticket;
            progress.last_commit = answer.last_commit.timestamp;
        }
    }
    // The next provisional snapshot is then less likely to be outdated.
    return answer.last_commit.timestamp > read.seen ? system_.reach(answer.last_commit, cancel)
                                                    : Status();
}

bool GroupRows::can_read_here(GroupId group, ReadTime time) {
    const auto covers = [&](const ResolvedTimestamp& resolved) {
        return time.at <= resolved.timestamp && is_applied(group, resolved);
    };
    if (has_all_commits(group)) return true;
    const std::lock_guard lock(mutex_);
    const Progress& progress = progress_[group];
    return progress.is_current_for(time) && (covers(progress.applied) || covers(progress.newest));
}

bool GroupRows::has_all_commits(GroupId group) {
    const std::optional<Timestamp> since = groups_.references().unchanged_since(group);
    return since && *since <= applied_through(group).timestamp;
}

bool GroupRows::is_member(GroupId group) const {
    const std::shared_ptr<RaftReplica> replica = find_(group);
    if (!replica || replica->is_dormant() || replica->is_witness()) return false;
    return replica->has_rows() || is_voter(replica->status().configuration, replica->self());
}

// If the replica still owns the keys after it has applied a resolved timestamp, their next owner commits above that.
std::optional<std::uint64_t> GroupRows::local_version(GroupId group, const RowReadRequest& read) {
    const std::uint64_t rewrites = store_.rewrites();
    if (!can_read_here(group, {newest_version_read(read), read.ticket})) return std::nullopt;
    return version_if_owned(group, read, rewrites);
}

std::optional<PrefetchedVersions::Version> GroupRows::read_leased(GroupId group, RaftIndex index,
                                                                  std::string_view key,
                                                                  Timestamp since,
                                                                  CancelToken& cancel) {
    const std::uint64_t rewrites = store_.rewrites();
    if (!await_applied(group, index, system_.timeouts().retry, cancel)) return std::nullopt;
    const RowReadRequest read{RowReadKind::kNewest, since, {}, KeySpan::of_key(key)};
    const std::optional<std::uint64_t> version = version_if_owned(group, read, rewrites);
    if (!version) return std::nullopt;
    auto newest = read_newest_version(store_, key, since);
    if (!newest.ok() || version_if_owned(group, read, store_.rewrites()) != version)
        return std::nullopt;
    return std::move(*newest);
}

bool GroupRows::await_applied(GroupId group, RaftIndex index, std::chrono::milliseconds timeout,
                              CancelToken& cancel) const {
    const std::shared_ptr<RaftReplica> replica = find_(group);
    return replica && replica->progress().await(index, Deadline::after(timeout), cancel) &&
           replica->has_rows();
}

std::optional<std::uint64_t> GroupRows::version_if_owned(GroupId group, const RowReadRequest& read,
                                                         std::uint64_t rewrites) {
    const auto clocks = cached_handover_clocks(store_);
    if (!clocks.ok() || is_overtaken(**clocks, group) || store_.clones().shares().has_lost())
        return std::nullopt;
    const RaftIndex index = (*clocks)->contains(group) ? (*clocks)->at(group).index : 0;
    const std::lock_guard lock(mutex_);
    // The store's caches follow an entry's write, and precede the applied index.
    if (!is_applied(group, {{}, index})) return std::nullopt;
    std::shared_ptr<const GroupOwnership>& ownership = progress_[group].ownership;
    if (std::exchange(progress_[group].rewrites, rewrites) != rewrites) ownership.reset();
    if (!ownership || ownership->clock.index != index) {
        Result<GroupOwnership> stored = GroupOwnership::read(store_, group);
        if (!stored.ok()) return std::nullopt;
        ownership = std::make_shared<const GroupOwnership>(std::move(*stored));
    }
    // The leader's reply does not cover the keys that have arrived since.
    if (read.ticket != 0 && ownership->adopted_at > read.at) return std::nullopt;
    if (!reads_within(read, ownership->owned) ||
        !check_group_horizon(store_, *ownership, read).ok())
        return std::nullopt;
    return index + rewrites;
}

Result<std::shared_ptr<const GroupOwnership>> GroupRows::ownership(GroupId group) {
    if (const std::lock_guard lock(mutex_); progress_[group].ownership)
        return progress_[group].ownership;
    return std::make_shared<const GroupOwnership>(TRY(GroupOwnership::read(store_, group)));
}

ReadGroupRows GroupRows::read_index_request(ReadTime time) const {
    ReadGroupRows request{{RowReadKind::kScan, time.at, system_.visible(), {}}, true};
    request.read.ticket = time.ticket;
    return request;
}

void GroupRows::catch_up(GroupId group, ReadTime time, CancelToken& cancel) {
    if (!can_read_here(group, time)) apply_read_index(group, time, cancel);
}

void GroupRows::apply_read_index(GroupId group, ReadTime time, CancelToken& cancel) {
    if (!is_member(group)) return;
    if (byzantine_) return (void)byzantine_->catch_up(group, time.at, cancel);
    const ReadGroupRows request = read_index_request(time);
    const auto answer =
        std::move(client_.call_all<ReadGroupRows>({{group, request}}, cancel).at(group));
    if (answer.ok()) await_read_index(group, request.read, *answer, cancel);
}

void GroupRows::await_read_index(GroupId group, const RowReadRequest& read,
                                 const ReadGroupRows::Answer& answer, CancelToken& cancel) {
    if (answer.resolved.timestamp < read.at) return;
    if (read.ticket != 0 && !note_answer(group, read, answer, cancel).ok()) return;
    if (!await_applied(group, answer.resolved.index, kGroupWaitSlice, cancel)) return;
    const std::lock_guard lock(mutex_);
    ResolvedTimestamp& applied = progress_[group].applied;
    if (applied.timestamp < answer.resolved.timestamp) applied = answer.resolved;
}

// If the leader has already reported the snapshot as resolved, it can name the index at once.
bool GroupRows::prefers_read_index(GroupId group, const RowReadRequest& read) {
    constexpr std::size_t kMinReads = 32;
    if (read.keys.size() + read.scans.size() < kMinReads || !is_member(group)) return false;
    const std::lock_guard lock(mutex_);
    const Progress& progress = progress_[group];
    return progress.is_current_for({read.at, read.ticket}) && read.at <= progress.newest.timestamp;
}

Result<std::optional<RowReadResponse>> GroupRows::read_here(GroupId group,
                                                            const RowReadRequest& read) {
    using Rows = std::optional<RowReadResponse>;
    if (read.kind == RowReadKind::kJournal) return Rows();  // the leader announces further records
    const std::optional<std::uint64_t> version = local_version(group, read);
    if (!version) return Rows();
    RowReadResponse rows = TRY(read_group_rows(store_, read));
    return local_version(group, read) == version ? Rows(std::move(rows)) : Rows();
}

Result<std::map<GroupId, RowReadResponse>> GroupRows::try_read_all(
    const std::map<GroupId, RowReadRequest>& requests, CancelToken& cancel) {
    std::map<GroupId, RowReadResponse> results;
    std::map<GroupId, ReadGroupRows> remote;
    const auto read_or_request = [&](GroupId group, bool may_request_index) {
        const RowReadRequest& read = requests.at(group);
        auto rows = byzantine_ ? byzantine_->read(group, read, cancel) : read_here(group, read);
        if (rows.ok() && *rows)
            results[group] = std::move(**rows);
        else if (!byzantine_ && may_request_index && prefers_read_index(group, read))
            remote[group] = read_index_request({read.at, read.ticket});
        else if (!byzantine_)
            (remote[group] = {read, false, tenant_to_charge(read)}).read.seen = system_.visible();
    };
    for (const auto& [group, read] : requests) read_or_request(group, true);
    while (!remote.empty()) {
        const std::map<GroupId, ReadGroupRows> sent = std::exchange(remote, {});
        for (auto& [group, answer] : client_.call_all(sent, cancel)) {
            if (!answer.ok()) continue;
            const ReadGroupRows& request = sent.at(group);
            if (request.only_index) {
                await_read_index(group, request.read, *answer, cancel);
                read_or_request(group, false);
                continue;
            }
            Status noted = note_answer(group, request.read, *answer, cancel);
            if (!noted.ok() && is_read_restart(noted.error())) return noted.take_error();
            if (noted.ok() && answer->rows) results[group] = std::move(*answer->rows);
        }
    }
    return results;
}

Result<std::map<GroupId, RowReadResponse>> GroupRows::read_all(
    std::map<GroupId, ReadGroupRows> requests, CancelToken& cancel) {
    std::map<GroupId, RowReadResponse> results;
    if (byzantine_) {
        for (const auto& [group, request] : requests) {
            // A member that has resolved the snapshot need not send itself a request.
            std::optional<RowReadResponse> rows;
            if (request.read.kind != RowReadKind::kChanges)
                rows = TRY(read_here(group, request.read));
            if (!rows) rows = TRY(byzantine_->read(group, request.read, cancel));
            if (rows) results[group] = std::move(*rows);
        }
        return results;
    }
    for (auto& [group, request] : requests) {
        if (request.read.kind == RowReadKind::kChanges)
            continue;  // only a leader's ChangeTracker is reliable
        request.read.seen = system_.visible();
        request.tenant = tenant_to_charge(request.read);
        if (auto rows = TRY(read_here(group, request.read))) results[group] = std::move(*rows);
    }
    for (Deadline deadline = system_.next_leader_deadline();;) {
        std::erase_if(requests, [&](const auto& each) { return results.contains(each.first); });
        if (requests.empty()) return results;
        TRY(cancel.check());
        if (deadline.passed() && !routes_.are_all_groups_up(cancel))
            return GroupClient::unavailable(requests.begin()->first)
                .detail("The outcome of a commit that writes the rows is not known.");
        auto answers = TRY(client_.ask_all(requests, cancel, [&] {
            return check_not_lost(groups_, requests.begin()->second.read.span.start, cancel);
        }));
        for (auto& [group, answer] : answers) {
            TRY(note_answer(group, requests.at(group).read, answer, cancel));
            if (answer.rows && requests.at(group).tenant != TenantId())
                charge_statement_io(bytes_of_rows(*answer.rows));
            if (answer.rows) results[group] = std::move(*answer.rows);
            if (answer.has_moved) requests.erase(group);
            if (answer.awaits_large_commit) deadline = system_.next_leader_deadline();
        }
    }
}

Result<RowReadResponse> GroupRows::read_piece(RowReadRequest& rest, CancelToken& cancel) {
    for (const Deadline deadline = system_.next_leader_deadline();;) {
        const auto [group, span] = routes_.first_piece(
            rest.span, rest.reverse ? Direction::kReverse : Direction::kForward);
        std::map<GroupId, ReadGroupRows> requests;
        (requests[group].read = rest).span = span;
        auto results = TRY(read_all(std::move(requests), cancel));
        if (!results.empty()) {
            if (rest.reverse)
                rest.span.end = span.start;
            else
                rest.span.start = span.end;
            return std::move(results.at(group));
        }
        TRY(check_not_lost(groups_, span.start, cancel));
        TRY(routes_.reroute(deadline, cancel));
    }
}

// An estimate waits neither for commits nor for an election.
Result<RowReadResponse> GroupRows::estimate(RowReadRequest request, CancelToken& cancel) {
    request.at = {};
    if (const GroupId group = routes_.group_of(request.span.start); !is_member(group)) {
        auto answer =
            std::move(client_.call_all<ReadGroupRows>({{group, {request}}}, cancel).at(group));
        if (answer.ok() && answer->rows) return std::move(*answer->rows);
        return GroupClient::unavailable(group);
    }
    return read_group_rows(store_, request);
}

Result<RowReadResponse> GroupRows::read(const RowReadRequest& request, CancelToken& cancel) {
    // Each replica has its own estimates, so a quorum cannot confirm them.
    if ((request.kind == RowReadKind::kDivide || request.kind == RowReadKind::kSize) &&
        (request.at == Timestamp() || byzantine_)) {
        if (request.at != Timestamp())
            catch_up(routes_.group_of(request.span.start), request.at, cancel);
        Result<RowReadResponse> answer = estimate(request, cancel);
        return answer.ok() ? std::move(*answer) : RowReadResponse();
    }
    for (RowReadRequest rest = request;;) {
        RowReadResponse answer = TRY(read_piece(rest, cancel));
        if (rest.span.start >= rest.span.end) return answer;
        answer.more = true;
        if (request.kind == RowReadKind::kScan ? !answer.lines.empty() : !answer.found)
            return answer;
    }
}

Status GroupRows::read_changes(const RowReadRequest& request,
                               const std::function<Status(const RowReadResponse&)>& visit,
                               CancelToken& cancel) {
    for (RowReadRequest rest = request; rest.span.start < rest.span.end;) {
        const RowReadResponse page = TRY(read_piece(rest, cancel));
        TRY(visit(page));
        if (page.more) rest.span.start = page.row;
    }
    return {};
}

Status GroupRows::read_newest(std::vector<std::string> keys, Timestamp since,
                              const RemoteKeyVisitor& visit, CancelToken& cancel) {
    std::map<GroupId, ReadGroupRows> requests;
    for (std::string& key : keys) {
        if (!GroupLayout::is_data(key)) continue;
        RowReadRequest& request = requests[routes_.group_of(key)].read;
        request.kind = RowReadKind::kNewestRows;
        request.at = since;
        request.keys.push_back(std::move(key));
    }
    const auto results = TRY(read_all(requests, cancel));
    for (const auto& [group, result] : results) {
        const std::vector<std::string>& asked = requests[group].read.keys;
        auto entry = result.lines.begin();
        for (std::size_t i = 0; i < result.size && i < asked.size(); ++i) {
            const bool has_entry = entry != result.lines.end() && entry->key == asked[i];
            if (!visit(asked[i], has_entry ? &*entry++ : nullptr)) return {};
        }
    }
    return {};
}

}  // namespace aerolith
