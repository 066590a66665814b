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
    return std::ranges::all_of(locks, is_mode) && std::ranges::all_of(reads, is_range);
}

std::string CheckedCommit::entry() const {
    ByteWriter writer;
    writer.put(kId).put(origin.node).put(origin.number);
    writer.put(std::string_view(encode_fields(conditions)));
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
    fields(command.conditions);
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

Result<CommitDigest> CommitDigest::begin(const Origin& origin, const CommitConditions& conditions,
                                         std::string_view transaction) {
    const std::string_view writes = TRY(writes_of(transaction));
    std::string head(transaction.substr(0, transaction.size() - writes.size()));
    WriteTransactionBuilder::set_timestamp(head, {});
    CommitDigest digest;
    digest.head_ = CheckedCommit{origin, conditions, head}.entry();
    return digest;
}

Status CommitDigest::add(std::string_view writes) {
    for (ByteReader reader(writes); !reader.at_end();)
        writes_.add(TRY(read_write(reader)).bytes, {});
    return {};
}

Digest CommitDigest::finish() const {
    return digest_of(std::string(bytes_of(writes_.checksum())) + head_);
}

}  // namespace aerolith
