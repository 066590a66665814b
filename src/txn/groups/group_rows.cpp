#include "txn/groups/group_rows.h"

#include "txn/rows/execute_row_read.h"

namespace aerolith {

/// Merges one page of each group, up to the first key at which a page ends.
static RowReadResponse merge_group_pages(std::map<GroupId, RowReadResponse> pages,
                                         const RowReadRequest& scan) {
    const auto precedes = [&](const std::string& a, const std::string& b) {
        return scan.reverse ? a > b : a < b;
    };
    RowReadResponse merged;
    for (auto& [group, page] : pages) {
        if (page.more && (!std::exchange(merged.more, true) || precedes(page.row, merged.row)))
            merged.row = page.row;
        std::ranges::move(page.lines, std::back_inserter(merged.lines));
    }
    if (merged.more)
        std::erase_if(merged.lines,
                      [&](const RowReadEntry& line) { return precedes(merged.row, line.key); });
    std::ranges::sort(merged.lines, precedes, &RowReadEntry::key);
    if (merged.lines.size() > scan.count) {
        merged.lines.resize(scan.count);
        merged.more = true;
        merged.row = merged.lines.back().key;
    }
    return merged;
}

Timestamp newest_version_read(const RowReadRequest& read) {
    return read.must_have_applied({UINT64_MAX});
}

Result<RowReadResponse> read_group_rows(MvccStore& store, GroupLayout layout, GroupId group,
                                        const RowReadRequest& read) {
    RowReadResponse answer = TRY(execute_row_read(store, read));
    if (is_below_horizon(read, store)) return Error(SqlState::kSnapshotTooOld, "snapshot too old");
    if (read.has_keys() || answer.lines.empty()) return answer;
    if (read.kind == RowReadKind::kScan) answer.row = answer.lines.back().key;
    if (group != 0)
        std::erase_if(answer.lines,
                      [&](const RowReadEntry& line) { return layout.group_of(line.key) != group; });
    return answer;
}

bool GroupRows::is_applied(GroupId group, const ResolvedTimestamp& resolved) const {
    const std::shared_ptr<RaftReplica> replica = find_(group);
    return replica && !replica->is_suspended() && replica->applied_index() >= resolved.index;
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

Timestamp GroupRows::resolved() {
    const std::lock_guard lock(mutex_);
    Timestamp lowest{UINT64_MAX};
    for (const GroupId group : layout_.groups())
        lowest = std::min(lowest, progress_[group].newest.timestamp);
    return lowest;
}

bool GroupRows::can_read_here(GroupId group, Timestamp snapshot) {
    const auto covers = [&](const ResolvedTimestamp& resolved) {
        return snapshot <= resolved.timestamp && is_applied(group, resolved);
    };
    const std::lock_guard lock(mutex_);
    return covers(progress_[group].applied) || covers(progress_[group].newest);
}

bool GroupRows::has_all_groups() const {
    return std::ranges::all_of(layout_.groups(), [&](GroupId group) {
        const std::shared_ptr<RaftReplica> replica = find_(group);
        return replica && !replica->is_spare();
    });
}

bool GroupRows::is_complete_at(Timestamp snapshot) {
    return std::ranges::all_of(layout_.groups(),
                               [&](GroupId group) { return can_read_here(group, snapshot); });
}

bool GroupRows::catch_up(Timestamp snapshot, CancelToken& cancel) {
    if (!has_all_groups()) return false;
    std::map<GroupId, ReadGroupRows> requests;
    for (const GroupId group : layout_.groups())
        if (!can_read_here(group, snapshot))
            requests[group] = {{RowReadKind::kScan, snapshot, system_.visible(), {}}, true};
    const auto answers = client_.call_all(requests, cancel);
    const Deadline deadline = Deadline::after(kGroupWaitSlice);
    for (const auto& [group, answer] : answers) {
        if (!answer.ok() || answer->resolved.timestamp < snapshot) return false;
        for (; !is_applied(group, answer->resolved); system_.pause())
            if (deadline.passed() || cancel.is_cancelled()) return false;
        const std::lock_guard lock(mutex_);
        ResolvedTimestamp& applied = progress_[group].applied;
        if (applied.timestamp < answer->resolved.timestamp) applied = answer->resolved;
    }
    return true;
}

Result<std::map<GroupId, RowReadResponse>> GroupRows::read_all(
    std::map<GroupId, ReadGroupRows> requests, CancelToken& cancel) {
    std::map<GroupId, RowReadResponse> results;
    for (auto& [group, request] : requests) {
        if (request.read.kind == RowReadKind::kChanges)
            continue;  // only a leader's ChangeTracker is reliable
        request.read.seen = system_.visible();
        if (can_read_here(group, newest_version_read(request.read)))
            results[group] = TRY(read_group_rows(store_, layout_, group, request.read));
    }
    for (const Deadline deadline = system_.next_leader_deadline();;) {
        std::erase_if(requests, [&](const auto& each) { return results.contains(each.first); });
        if (requests.empty()) return results;
        TRY(cancel.check());
        if (deadline.passed())
            return GroupClient::unavailable(requests.begin()->first)
                .detail("The outcome of a commit that writes the rows is not known.");
        auto answers = TRY(client_.ask_all(requests, cancel));
        for (auto& [group, answer] : answers) {
            note_resolved(group, answer.resolved);
            if (answer.rows) results[group] = std::move(*answer.rows);
        }
    }
}

Result<RowReadResponse> GroupRows::read(const RowReadRequest& request, CancelToken& cancel) {
    // Keys are hashed, so the local rows are a sample that suffices for estimates.
    if (request.kind == RowReadKind::kDivide || request.kind == RowReadKind::kSize)
        return execute_row_read(store_, request);
    const std::vector<GroupId> groups = layout_.groups_of(request.span);
    if (std::ranges::all_of(groups, [&](GroupId group) {
            return can_read_here(group, newest_version_read(request));
        }))
        return read_group_rows(store_, layout_, 0, request);
    std::map<GroupId, ReadGroupRows> requests;
    for (const GroupId group : groups) requests[group] = {request};
    auto results = TRY(read_all(std::move(requests), cancel));
    if (request.kind == RowReadKind::kScan) return merge_group_pages(std::move(results), request);
    RowReadResponse& first = results.begin()->second;
    for (const auto& [group, result] : results) first.found = first.found && result.found;
    return std::move(first);
}

Status GroupRows::read_changes(const RowReadRequest& request,
                               const std::function<Status(const RowReadResponse&)>& visit,
                               CancelToken& cancel) {
    for (const GroupId group : layout_.groups()) {
        for (ReadGroupRows rest{request};;) {
            const auto pages = TRY(read_all({{group, rest}}, cancel));
            const RowReadResponse& page = pages.at(group);
            TRY(visit(page));
            if (!page.more) break;
            rest.read.span.start = page.row;
        }
    }
    return {};
}

Status GroupRows::read_keys(RowReadKind kind, std::vector<std::string> keys, Timestamp at,
                            const RemoteKeyVisitor& visit, CancelToken& cancel) {
    std::map<GroupId, ReadGroupRows> requests;
    for (std::string& key : keys) {
        if (!GroupLayout::is_data(key)) continue;
        RowReadRequest& request = requests[layout_.group_of(key)].read;
        request.kind = kind;
        request.at = at;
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
