#include "cluster/commands/checked_commit.h"

#include "cluster/commands/originated.h"
#include "cluster/commands/write_transaction.h"
#include "storage/encoding/fields.h"

namespace aerolith {

namespace {

Error malformed_checked_commit() {
    return Error(SqlState::kDataCorrupted, "log entry is not a valid checked commit");
}

}  // namespace

bool CommitConditions::valid() const {
    const auto is_mode = [](const TableLockCondition& lock) {
        return lock.mode <= TableLockCondition::kModes;
    };
    const auto is_range = [](const ReadCondition& read) { return read.start < read.end; };
    return ticket.slot < CommitTicket::kSlots && std::ranges::all_of(locks, is_mode) &&
           std::ranges::all_of(reads, is_range);
}

std::string CheckedCommit::entry() const {
    ByteWriter writer;
    writer.put(kId).put(origin.node).put(origin.number);
    writer.put(std::string_view(encode_fields(conditions, author)));
    writer.bytes().append(inner);
    return writer.take();
}

Result<CheckedCommit> CheckedCommit::of_entry(std::string_view entry) {
    ByteReader reader(entry);
    if (TRY(reader.get<CommandKind>()) != kId) return malformed_checked_commit();
    CheckedCommit command;
    command.origin.node = TRY(reader.get<std::uint64_t>());
    command.origin.number = TRY(reader.get<std::uint64_t>());
    FieldReader fields(TRY(reader.get_string()));
    fields(command.conditions, command.author);
    if (!fields.finish().ok() || !command.conditions.valid()) return malformed_checked_commit();
    command.inner = reader.rest();
    return command;
}

Result<std::string_view> without_origin(std::string_view entry) {
    ByteReader reader(entry);
    const auto kind = TRY(reader.get<CommandKind>());
    if (kind == OriginatedCommand::kId) return TRY(OriginatedCommand::decode(reader)).inner;
    if (kind != CheckedCommit::kId) return entry;
    TRY(reader.get<std::uint64_t>());
    TRY(reader.get<std::uint64_t>());
    TRY(reader.get_string());
    return reader.rest();
}

Result<CommitDigest> CommitDigest::begin(std::string_view cluster, CheckedCommit commit) {
    std::string head;
    if (!commit.inner.empty()) {
        commit.inner.remove_suffix(TRY(writes_of(commit.inner)).size());
        head = commit.inner;
        WriteTransactionBuilder::set_timestamp(head, {});
    }
    commit.inner = head;
    commit.author.signature = {};
    CommitDigest digest;
    digest.stream_.add(encode_fields(cluster, commit.entry()));
    return digest;
}

// The hash would not reveal a write that is cut in two at the end of a part.
Status CommitDigest::add(std::string_view writes) {
    for (ByteReader reader(writes); !reader.at_end();) TRY(read_write(reader));
    stream_.add(writes);
    return {};
}

std::string CommitDigest::finish() {
    return std::string("aerolith commit ").append(bytes_of(stream_.finish()));
}

}  // namespace aerolith
