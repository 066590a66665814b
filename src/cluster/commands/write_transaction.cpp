#include "cluster/commands/write_transaction.h"

#include "cluster/state/state_names.h"
#include "common/short_bytes.h"

namespace aerolith {

void WriteTransaction::encode(ByteWriter& writer) const {
    writer.put(commit.value).put(static_cast<std::uint32_t>(dropped_indexes.size() / 4));
    writer.bytes().append(dropped_indexes).append(writes);
}

Result<WriteTransaction> WriteTransaction::decode(ByteReader& reader) {
    WriteTransaction command;
    command.commit = {TRY(reader.get<std::uint64_t>())};
    std::uint64_t dropped = TRY(reader.get<std::uint32_t>());
    command.writes = reader.rest();
    if (command.writes.size() < dropped * 4)
        return Error(SqlState::kDataCorrupted, "stored record is truncated");
    command.dropped_indexes = command.writes.substr(0, dropped * 4);
    command.writes.remove_prefix(dropped * 4);
    return command;
}

Error unknown_effect() {
    return Error(SqlState::kDataCorrupted, "log entry has a write of an unknown type")
        .hint("The entry may have been written by a newer version of AerolithDB.");
}

Status WriteTransaction::apply(ApplyContext& context) const {
    TRY(for_each_write(writes, [&](WriteEffect effect, std::string_view key, std::string_view row) {
        return context.write(effect, key, row, commit);
    }));
    // Older snapshots can still read a dropped index. Its rows are deleted once the GC horizon passes this commit.
    for (std::size_t at = 0; at < dropped_indexes.size(); at += 4) {
        context.put_state(state_names::dropped_index(
                              commit, load_little<std::uint32_t>(dropped_indexes.data() + at)),
                          {});
    }
    context.committed(commit);
    return {};
}

Result<EncodedWrite> read_write(ByteReader& reader, bool allows_shares) {
    const std::string_view rest = reader.rest();
    EncodedWrite write;
    const auto first = TRY(reader.get<std::uint8_t>());
    write.effect = static_cast<WriteEffect>(first & ~kNamesVersion);
    if (write.effect > (allows_shares ? WriteEffect::kShare : WriteEffect::kReplaceKeepingKeys))
        return unknown_effect();
    if (first & kNamesVersion) write.replaces = Timestamp{TRY(reader.get<std::uint64_t>())};
    write.key = TRY(reader.get_string());
    if (write.effect != WriteEffect::kDelete) write.row = TRY(reader.get_string());
    write.bytes = rest.substr(0, rest.size() - reader.rest().size());
    return write;
}

static Result<WriteTransaction> decode_transaction(std::string_view entry) {
    ByteReader reader(entry);
    if (TRY(reader.get<CommandKind>()) != WriteTransaction::kId)
        return Error(SqlState::kDataCorrupted, "log entry does not contain a transaction");
    return WriteTransaction::decode(reader);
}

Result<std::string_view> writes_of(std::string_view entry) {
    return TRY(decode_transaction(entry)).writes;
}

Result<Timestamp> commit_timestamp_of(std::string_view entry) {
    return TRY(decode_transaction(entry)).commit;
}

Status for_each_key(std::string_view entry, const std::function<void(std::string_view)>& then) {
    return for_each_write(TRY(writes_of(entry)), [&](WriteEffect, std::string_view key, auto) {
        then(key);
        return Status();
    });
}

WriteTransactionBuilder::WriteTransactionBuilder(
    const std::vector<std::uint32_t>& dropped_indexes) {
    append_little(entry_, WriteTransaction::kId);
    append_little(entry_, std::uint64_t{0});
    append_little(entry_, static_cast<std::uint32_t>(dropped_indexes.size()));
    for (std::uint32_t index : dropped_indexes) append_little(entry_, index);
}

void append_write(std::string& out, const EncodedWrite& write) {
    const auto& [effect, replaces, key, row, encoded] = write;
    const bool has_row = effect != WriteEffect::kDelete;
    // An index has millions of short writes, which are appended in one step.
    char whole[128];
    if (const std::size_t size = kWriteHeadBytes + key.size() + row.size();
        has_row && !replaces && size <= sizeof whole) {
        whole[0] = static_cast<char>(effect);
        store_little(whole + 1, static_cast<std::uint32_t>(key.size()));
        copy_short(whole + 5, key);
        store_little(whole + 5 + key.size(), static_cast<std::uint32_t>(row.size()));
        copy_short(whole + size - row.size(), row);
        out.append(whole, size);
        return;
    }
    out += static_cast<char>(static_cast<std::uint8_t>(effect) | (replaces ? kNamesVersion : 0));
    if (replaces) append_little(out, replaces->value);
    append_little(out, static_cast<std::uint32_t>(key.size()));
    out += key;
    if (!has_row) return;
    append_little(out, static_cast<std::uint32_t>(row.size()));
    out += row;
}

}  // namespace aerolith
