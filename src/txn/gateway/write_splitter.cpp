#include "txn/gateway/write_splitter.h"

#include "runtime/failpoint.h"

namespace aerolith {

Status WriteSplitter::extract(CommitRequest& request) {
    GroupRoutes& routes = groups_.routes();
    const std::string entry = std::move(request.entry);
    const std::string_view writes = TRY(writes_of(entry));
    request.entry = entry.substr(0, entry.size() - writes.size());
    for (ByteReader reader(writes); !reader.at_end();) {
        const EncodedWrite write = TRY(read_write(reader));
        if (const GroupId group = routes.group_of(write.key); group != kSystemGroup)
            TRY(add(group, write));
        else
            append_write(request.entry, write);
    }
    const auto all = std::exchange(request.large_writes, nullptr);
    if (!all) return {};

    std::string system_writes;
    TRY(all([&](const EncodedWrite& write) {
        const GroupId group = routes.group_of(write.key);
        if (group != kSystemGroup) return add(group, write);
        if (system_writes.size() <= part_bytes_) append_write(system_writes, write);
        return cancel_.check();
    }));
    if (system_writes.size() <= part_bytes_) {
        request.entry += system_writes;
        return {};
    }
    request.large_writes = [all, &routes, &cancel = cancel_](const WriteVisitor& visit) {
        return all([&](const EncodedWrite& write) {
            return routes.group_of(write.key) == kSystemGroup ? visit(write) : cancel.check();
        });
    };
    return {};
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
        const EncodedWrite write = TRY(read_write(reader));
        append_write(unstaged_[groups_.routes().group_of(write.key)], write);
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
