#include "txn/coordinator/write_splitter.h"

#include "runtime/failpoint.h"
#include "storage/mvcc/shared_span.h"

namespace aerolith {

Status WriteSplitter::extract(CommitRequest& request, std::vector<GroupId> locked) {
    GroupRoutes& routes = groups_.routes();
    participants_ = std::move(locked);
    const std::string entry = std::move(request.entry);
    const std::string_view writes = TRY(writes_of(entry));
    request.entry = entry.substr(0, entry.size() - writes.size());
    std::vector<EncodedWrite> to_journal;
    for (ByteReader reader(writes); !reader.at_end();) {
        const EncodedWrite write = TRY(read_write(reader, true));
        if (write.effect == WriteEffect::kShare)
            shares_ += write.bytes;
        else if (is_journal_key(write.key))
            to_journal.push_back(write);
        else if (const GroupId group = routes.group_of(write.key); group != kSystemGroup)
            TRY(add(group, write));
        else
            append_write(request.entry, write);
    }
    const auto all = std::exchange(request.large_writes, nullptr);
    const bool uses_system_journal =
        groups_.host().byzantine ||
        (!all && request.entry.size() > WriteTransactionBuilder::kEmptyBytes);
    for (const EncodedWrite& write : to_journal) {
        if (uses_system_journal)
            append_write(request.entry, write);
        else
            TRY(add_to_journal(write));
    }
    if (!all) return {};

    const auto stays = [&routes, uses_system_journal](std::string_view key) {
        return is_journal_key(key) ? uses_system_journal : routes.group_of(key) == kSystemGroup;
    };
    std::string system_writes;
    TRY(all([&](const EncodedWrite& write) {
        if (is_journal_key(write.key) && !uses_system_journal) return add_to_journal(write);
        const GroupId group = routes.group_of(write.key);
        if (group != kSystemGroup) return add(group, write);
        if (system_writes.size() <= part_bytes_) append_write(system_writes, write);
        return cancel_.check();
    }));
    if (system_writes.size() <= part_bytes_) {
        request.entry += system_writes;
        return {};
    }
    request.large_writes = [all, stays, &cancel = cancel_](const WriteVisitor& visit) {
        return all([&](const EncodedWrite& write) {
            return stays(write.key) ? visit(write) : cancel.check();
        });
    };
    return {};
}

Result<GroupId> WriteSplitter::choose_journal() const {
    const auto directory = TRY(GroupDirectory::cached(groups_.host().store));
    std::vector<GroupId> candidates;
    for (const auto& [group, writes] : unstaged_) candidates.push_back(group);
    for (const auto& [group, parts] : parts_) candidates.push_back(group);
    // A group that has rejected an attempt may have no keys any more.
    if (attempts_ == 0) {
        candidates.insert(candidates.end(), participants_.begin(), participants_.end());
        candidates.push_back(groups_.routes().any_owner(id_.number));
    }
    for (const GroupId group : candidates)
        if (const GroupSpec* spec = directory->find(group);
            spec && spec->has_journal() && !spec->has_ended() && !spec->is_down)
            return group;
    return kFirstCommitGroup;
}

Result<bool> WriteSplitter::involves_other_policy() const {
    const auto directory = TRY(GroupDirectory::cached(groups_.host().store));
    const auto is_other = [&](GroupId group) {
        const GroupSpec* spec = directory->find(group);
        return !spec || !spec->has_journal();
    };
    const auto group_of = [](const auto& each) { return each.first; };
    return std::ranges::any_of(participants_, is_other) ||
           std::ranges::any_of(unstaged_, is_other, group_of) ||
           std::ranges::any_of(parts_, is_other, group_of);
}

void WriteSplitter::add_record(JournalKind kind, std::string_view value) {
    records_.emplace_back(kind, value);
}

Status WriteSplitter::add_to_journal(EncodedWrite write) {
    if (is_unstamped_journal_key(write.key)) {
        add_record(journal_kind_of(write.key), write.row);
        return {};
    }
    if (chunks_group_ == 0) chunks_group_ = TRY(choose_journal());
    std::string key = journal_prefix(chunks_group_);
    write.key = key.append(write.key.substr(key.size()));
    return add(chunks_group_, write);
}

Result<std::map<GroupId, std::string>> WriteSplitter::take_unstaged() {
    if (chunks_group_ > kFirstCommitGroup && attempts_ > 0 &&
        std::ranges::count(groups_.routes().pieces(data_keys()), chunks_group_,
                           &GroupRoutes::Piece::group) == 0)
        return Error(SqlState::kSerializationFailure,
                     "could not serialize access because a commit group was drained")
            .hint("The transaction might succeed if retried.");
    if (!records_.empty()) {
        const GroupId group = chunks_group_ != 0 ? chunks_group_ : TRY(choose_journal());
        for (const auto& [kind, value] : records_)
            append_write(unstaged_[group], {WriteEffect::kInsertNew,
                                            std::nullopt,
                                            unstamped_journal_key(group, kind),
                                            value,
                                            {}});
    }
    cloning_groups_.clear();
    for (ByteReader reader(shares_); !reader.at_end();) {
        const EncodedWrite write = TRY(read_write(reader, true));
        const SharedSpan span = TRY(SharedSpan::decode(write.key, write.row));
        const GroupId group = groups_.routes().group_of(write.key);
        for (const KeySpan& keys : {span.keys, span.source_keys()})
            if (const auto piece = groups_.routes().first_piece(keys);
                piece.group != group || piece.span.end != keys.end)
                return Error(SqlState::kSerializationFailure,
                             "could not clone a table because its rows have moved")
                    .hint("The transaction might succeed if retried.");
        unstaged_[group] += write.bytes;
        cloning_groups_.insert(group);
    }
    ++attempts_;
    return std::exchange(unstaged_, {});
}

Status WriteSplitter::add(GroupId group, const EncodedWrite& write) {
    // OverflowWriter keeps rows below this, except for their keys and the types that are always stored inline.
    constexpr std::size_t kMaxWriteBytes = 16u << 20;
    if (const std::size_t bytes = write.key.size() + write.row.size(); bytes > kMaxWriteBytes)
        return error(SqlState::kProgramLimitExceeded, "row is too big: size {}, maximum size {}",
                     bytes, kMaxWriteBytes)
            .hint(
                "Indexed values are not stored out of line. Consider an index on a hash of the "
                "value.");
    std::string& writes = unstaged_[group];
    append_write(writes, write);
    return writes.size() > part_bytes_ ? stage_full_parts() : cancel_.check();
}

Status WriteSplitter::add_again(std::string_view writes) {
    TRY(route(writes));
    return stage_full_parts();
}

Status WriteSplitter::route(std::string_view writes) {
    for (ByteReader reader(writes); !reader.at_end();) {
        const EncodedWrite write = TRY(read_write(reader, true));
        if (write.effect == WriteEffect::kShare) continue;  // take_unstaged() adds it again
        if (!is_journal_key(write.key))
            append_write(unstaged_[groups_.routes().group_of(write.key)], write);
        else if (!is_unstamped_journal_key(write.key))
            append_write(unstaged_[chunks_group_], write);
    }
    return {};
}

Status WriteSplitter::stage_full_parts() {
    const auto is_full = [&](const auto& each) { return each.second.size() > part_bytes_; };
    for (const Deadline deadline = groups_.host().system.next_leader_deadline();;) {
        const auto full = std::ranges::find_if(unstaged_, is_full);
        if (full == unstaged_.end()) return {};
        const auto part = unstaged_.extract(full);
        if (TRY(stage(part.key(), part.mapped()))) continue;
        TRY(groups_.routes().reroute(deadline, cancel_));
        TRY(route(part.mapped()));
    }
}

// The number of a rejected part is not used again, because a delayed duplicate of the request may still be logged.
Result<bool> WriteSplitter::stage(GroupId group, std::string_view writes) {
    const StageWrites request{id_, ++last_number_, writes};
    if (request.number > 4) TRY(failpoint("commit.partly_staged", cancel_));
    // An honest leader that answers is only slow.
    for (const Deadline deadline = groups_.host().system.next_leader_deadline();
         !groups_.host().system.stopped() && !(groups_.host().byzantine && deadline.passed());) {
        TRY(cancel_.check());
        const auto answers =
            TRY(groups_.client().ask_all<StageWrites>({{group, request}}, cancel_));
        if (answers.at(group) == StageWrites::Answer::kWaiting) continue;
        if (answers.at(group) == StageWrites::Answer::kMoved) return false;
        parts_[group].push_back(request.number);
        if (groups_.host().byzantine) {
            digests_[request.number] = LoggedWrites::hash(writes);
            TRY(assigned_[group].add_writes(groups_.host().map, writes));
        }
        return true;
    }
    return GroupClient::unavailable(group);
}

}  // namespace aerolith
