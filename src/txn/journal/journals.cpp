#include "txn/journal/journals.h"

#include "txn/gateway/commit_groups.h"
#include "txn/local_rows/execute_row_read.h"

namespace aerolith {

Result<Journals::Positions> Journals::positions(Timestamp after, bool skips_down) const {
    Positions all{{kSystemGroup, after}};
    // In byzantine mode, commit groups have only the records from before a change of mode.
    if (!groups_ ||
        (groups_->host().byzantine && groups_->host().find(kSystemGroup)->mode_changes() == 0))
        return all;
    const auto directory = TRY(GroupDirectory::cached(store_));
    for (GroupId group = kFirstCommitGroup; const GroupSpec* spec = directory->find(group); ++group)
        if (spec->has_journal() && !spec->has_ended() && !(skips_down && spec->is_down))
            all[group] = after;
    return all;
}

Result<Timestamp> Journals::lost_through() const {
    Timestamp newest;
    if (!groups_) return newest;
    const auto directory = TRY(GroupDirectory::cached(store_));
    for (const GroupSpec& spec : directory->groups)
        if (spec.has_journal()) newest = std::max(newest, spec.lost_at);
    return newest;
}

Result<std::map<GroupId, RowReadResponse>> Journals::ask(std::map<GroupId, KeySpan> spans,
                                                         Timestamp at, Deadline deadline,
                                                         CancelToken& cancel) {
    std::map<GroupId, RowReadResponse> replies;
    std::map<GroupId, RowReadRequest> open;
    for (auto& [group, span] : spans) {
        const RowReadRequest request{RowReadKind::kJournal, at, {}, std::move(span)};
        if (group == kSystemGroup)
            replies[group] = TRY(execute_row_read(store_, request));
        else
            open[group] = request;
    }
    if (open.empty()) return replies;
    LeaderClient& system = groups_->host().system;
    for (const Deadline slow = system.next_leader_deadline();; system.pause()) {
        replies.merge(TRY(groups_->rows().try_read_all(open, cancel)));
        std::erase_if(open, [&](const auto& each) { return replies.contains(each.first); });
        if (open.empty()) return replies;
        TRY(cancel.check());
        if (deadline.passed() || system.stopped() ||
            (slow.passed() && !groups_->routes().are_all_groups_up(cancel)))
            return GroupClient::unavailable(open.begin()->first);
        // A group that was deleted meanwhile had no records that are still needed.
        const auto directory = TRY(GroupDirectory::cached(store_));
        std::erase_if(open, [&](const auto& each) { return directory->has_ended(each.first); });
    }
}

Result<JournalPage> Journals::read(JournalKind kind, const Positions& positions, Timestamp until,
                                   Deadline deadline, CancelToken& cancel) {
    std::map<GroupId, KeySpan> spans;
    for (const auto& [group, after] : positions)
        if (after < until)
            spans[group] = {journal_key(group, kind, {after.value + 1}),
                            journal_key(group, kind, {until.value + 1})};
    JournalPage page{{}, until};
    for (auto& [group, reply] : TRY(ask(std::move(spans), until, deadline, cancel))) {
        if (reply.more && !reply.lines.empty())
            page.through = std::min(page.through, reply.lines.back().commit);
        for (RowReadEntry& line : reply.lines)
            page.records.push_back({line.commit, group, std::move(line.row)});
    }
    std::erase_if(page.records,
                  [&](const JournalRecord& each) { return each.commit > page.through; });
    std::ranges::sort(page.records, {}, &JournalRecord::commit);
    return page;
}

// Records that were discarded before they were read precede every valid slot, so no reader misses them here.
Status Journals::extend_recent(Timestamp after, Timestamp until, CancelToken& cancel) {
    constexpr std::size_t kMaxBytes = 4u << 20;
    const auto bytes_of = [](const JournalRecord& each) { return sizeof each + each.value.size(); };
    JournalPage page =
        TRY(read(JournalKind::kChanges, TRY(positions(after)), until, Deadline::never(), cancel));
    // Installing a snapshot erases the system group's journal first.
    if (store_.replacements() != recent_replacements_ || groups_->host().system.visible() < until)
        return Error(SqlState::kSerializationFailure,
                     "cannot continue the change stream: this node's data is "
                     "being replaced by a snapshot from another node");
    for (; !recent_.empty() && (recent_bytes_ > kMaxBytes || after > recent_through_);
         recent_.pop_front()) {
        recent_after_ = recent_.front().commit;
        recent_bytes_ -= bytes_of(recent_.front());
    }
    if (after > recent_through_) recent_after_ = after;
    for (JournalRecord& record : page.records)
        recent_bytes_ += bytes_of(recent_.emplace_back(std::move(record)));
    recent_through_ = page.through;
    return {};
}

Result<JournalPage> Journals::read_changes(Timestamp after, Timestamp until, CancelToken& cancel) {
    constexpr std::size_t kPageBytes = 512u << 10;
    DEBUG_ASSERT(after < until);
    if (groups_) {
        TRY(recent_mutex_.lock(cancel));
        const std::lock_guard lock(recent_mutex_, std::adopt_lock);
        if (const std::uint64_t now = store_.replacements();
            std::exchange(recent_replacements_, now) != now) {
            recent_.clear();
            recent_bytes_ = 0;
            recent_after_ = recent_through_ = after;
        }
        if (after >= recent_through_) TRY(extend_recent(after, until, cancel));
        if (after >= recent_after_) {
            JournalPage page{{}, std::min(until, recent_through_)};
            std::size_t bytes = 0;
            for (auto each = std::ranges::upper_bound(recent_, after, {}, &JournalRecord::commit);
                 each != recent_.end() && each->commit <= page.through; ++each)
                if ((bytes += page.records.emplace_back(*each).value.size()) > kPageBytes)
                    page.through = each->commit;
            return page;
        }
    }
    return read(JournalKind::kChanges, TRY(positions(after)), until, Deadline::never(), cancel);
}

Result<std::vector<RowReadEntry>> Journals::read_chunks(const JournalRecord& head,
                                                        std::string_view id, std::uint32_t first,
                                                        CancelToken& cancel) {
    const KeySpan span{change_chunk_key(head.group, id, first),
                       change_chunk_key(head.group, id, UINT32_MAX)};
    auto replies = TRY(ask({{head.group, span}}, head.commit, Deadline::never(), cancel));
    return std::move(replies[head.group].lines);
}

void Journals::note_changes(Timestamp commit) {
    std::uint64_t known = newest_changes_;
    while (known < commit.value && !newest_changes_.compare_exchange_weak(known, commit.value)) {
    }
}

// The interval bounds the delay after a lost announcement.
bool Journals::expects_changes_after(Timestamp position, Timestamp visible) const {
    constexpr std::chrono::milliseconds kInterval{200};
    if (!groups_ || visible <= position) return visible > position;
    return std::max(Timestamp{newest_changes_}, groups_->host().system.applied()) > position ||
           visible > timestamp_after(position, kInterval);
}

JournalBacklog& Journals::backlog(GroupId group, JournalKind kind) {
    const std::lock_guard lock(backlogs_mutex_);
    return backlogs_.try_emplace({group, kind}, store_, group, kind).first->second;
}

Result<JournalSize> Journals::serve(GroupId group, const MeasureJournal& request,
                                    CancelToken& cancel) {
    Timestamp until = request.until;
    if (group != kSystemGroup) {
        groups_->rows().catch_up(group, until, cancel);
        until = std::min(until, groups_->rows().applied_through(group).timestamp);
    }
    JournalBacklog& changes = backlog(group, JournalKind::kChanges);
    TRY(changes.count(until, cancel));
    return changes.measure(request.after);
}

Result<JournalSize> Journals::measure(Timestamp after, Timestamp until, CancelToken& cancel) {
    JournalSize size = TRY(serve(kSystemGroup, {after, until}, cancel));
    std::map<GroupId, MeasureJournal> requests;
    for (const auto& [group, position] : TRY(positions(after, true)))
        if (group != kSystemGroup && after < until) requests[group] = {after, until};
    if (requests.empty()) return size;
    for (const auto& [group, answer] : groups_->client().call_all(requests, cancel))
        if (answer.ok()) size.add(*answer);
    return size;
}

Result<JournalSize> Journals::measure_local(Timestamp after) {
    JournalSize size;
    for (const auto& [group, position] : TRY(positions(after)))
        if (group == kSystemGroup || groups_->rows().is_member(group))
            size.add(TRY(backlog(group, JournalKind::kChanges).measure(after)));
    return size;
}

Result<std::int64_t> Journals::count_local(Timestamp visible, CancelToken& cancel) {
    std::int64_t garbage = 0;
    for (const auto& [group, position] : TRY(positions({}))) {
        if (group != kSystemGroup && !groups_->rows().is_member(group)) continue;
        const Timestamp until =
            group == kSystemGroup ? visible : groups_->rows().applied_through(group).timestamp;
        for (const JournalKind kind :
             {JournalKind::kChanges, JournalKind::kNotifications, JournalKind::kXids}) {
            TRY(backlog(group, kind).count(until, cancel));
            garbage += backlog(group, kind).take_garbage();
        }
    }
    return garbage;
}

}  // namespace aerolith
