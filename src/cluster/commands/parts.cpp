#include "cluster/commands/parts.h"

#include "cluster/commands/checked_commit.h"
#include "cluster/commands/list.h"
#include "cluster/commands/write_transaction.h"
#include "cluster/state/state_names.h"

namespace aerolith {

namespace {

constexpr std::size_t kNameBytes = 8 + 4 + sizeof(Digest);

constexpr std::uint32_t kWithSorted = std::uint32_t{1} << 30;

void encode_names(const std::vector<PartRef>& parts, ByteWriter& writer, std::uint32_t flag = 0) {
    writer.put(static_cast<std::uint32_t>(parts.size()) | flag);
    for (const PartRef& part : parts) {
        writer.put(part.index).put(part.bytes);
        writer.bytes().append(bytes_of(part.digest));
    }
}

Result<std::vector<PartRef>> decode_names(ByteReader& reader, std::uint32_t count) {
    if (reader.rest().size() / kNameBytes < count)
        return Error(SqlState::kDataCorrupted, "stored record is truncated");
    std::vector<PartRef> parts(count);
    for (PartRef& part : parts) {
        part.index = TRY(reader.get<std::uint64_t>());
        part.bytes = TRY(reader.get<std::uint32_t>());
        for (std::uint8_t& byte : part.digest) byte = TRY(reader.get<std::uint8_t>());
    }
    return parts;
}

Result<std::string_view> writes_of(const PartRef& part, ApplyContext& context) {
    const std::optional<std::string_view> body =
        TRY(context.read_state(state_names::part(part.index)));
    if (!body)
        return error(SqlState::kDataCorrupted,
                     "cannot apply a commit: transaction part {} is missing", part.index);
    return part.stored().writes_in(*body);
}

std::vector<StoredPart> stored(std::span<const PartRef> parts) {
    std::vector<StoredPart> all;
    for (const PartRef& part : parts) all.push_back(part.stored());
    return all;
}

/// Returns the writes that end in this part. `rest` carries an incomplete write over to the next part.
Result<std::string_view> next_writes(std::string_view part, std::string& rest,
                                     ApplyContext& context) {
    if (rest.empty()) {
        const std::string_view whole = TRY(whole_writes(part));
        rest = part.substr(whole.size());
        return whole;
    }
    rest.append(part);
    const std::size_t whole = TRY(whole_writes(rest)).size();
    if (whole == 0) return std::string_view();
    return context.keep(std::exchange(rest, rest.substr(whole))).substr(0, whole);
}

}  // namespace

StoredPart PartRef::stored() const {
    return {state_names::part(index), sizeof(StagePart::epoch) + sizeof(StagePart::number), digest};
}

Status StagePart::apply(ApplyContext& context) const {
    ByteWriter body;
    encode(body);
    context.put_state(state_names::part(context.index()), body.bytes());
    return {};
}

void CommitParts::encode(ByteWriter& writer) const {
    encode_names(parts, writer, sorted == 0 ? 0 : kWithSorted);
    if (sorted > 0) writer.put(sorted);
    writer.bytes().append(inner);
}

Result<CommitParts> CommitParts::decode(ByteReader& reader) {
    CommitParts command;
    const auto count = TRY(reader.get<std::uint32_t>());
    command.parts = TRY(decode_names(reader, count & ~kWithSorted));
    if (count & kWithSorted) command.sorted = TRY(reader.get<std::uint32_t>());
    if (command.sorted > command.parts.size())
        return Error(
            SqlState::kDataCorrupted,
            "commit log entry is corrupt: its count of sorted parts exceeds its count of parts");
    command.inner = reader.rest();
    return command;
}

Status CommitParts::for_each_part(ApplyContext& context,
                                  const std::function<Status(std::string_view)>& then,
                                  std::size_t first) const {
    std::string begun;  // an incomplete write
    for (const PartRef& name : std::span(parts).subspan(first)) {
        TRY(then(TRY(next_writes(TRY(writes_of(name, context)), begun, context))));
        TRY(context.write_so_far());
    }
    if (!begun.empty())
        return Error(SqlState::kDataCorrupted,
                     "the last transaction part ends with an incomplete write");
    return {};
}

Status CommitParts::apply(ApplyContext& context) const {
    const Timestamp commit = TRY(commit_timestamp_of(inner));
    const auto apply_writes = [&](std::string_view writes) {
        return WriteTransaction{commit, {}, writes}.apply(context);
    };
    const bool has_ingested =
        sorted > 0 && TRY(ingest_parts(stored(std::span(parts).first(sorted)), commit, context));
    TRY(for_each_part(context, apply_writes, has_ingested ? sorted : 0));
    context.reclaim_erased_states();
    for (const PartRef& name : parts) context.erase_state(state_names::part(name.index));
    return apply_entry(inner, context);
}

Result<std::vector<PendingPart>> pending_parts(MvccStore& store) {
    constexpr std::string_view prefix = state_names::kPartPrefix;
    std::vector<PendingPart> kept;
    auto each = store.iterate_state(prefix);
    for (each->seek(prefix); each->valid(); each->next()) {
        const char* name = each->key().data() + state_names::kPartPrefix.size();
        ByteReader body(each->value());
        const StagePart part = TRY(StagePart::decode(body));
        kept.push_back({load_big<std::uint64_t>(name), part.epoch, part.number});
    }
    TRY(each->status());
    return kept;
}

std::uint64_t total_bytes(const std::vector<PartRef>& parts) {
    std::uint64_t total = 0;
    for (const PartRef& part : parts) total += part.bytes;
    return total;
}

void PrepareParts::encode(ByteWriter& writer) const {
    encode_names({first}, writer);
    writer.put(std::uint8_t{is_last});
    encode_names(parts, writer);
}

Result<PrepareParts> PrepareParts::decode(ByteReader& reader) {
    PrepareParts command;
    TRY(reader.get<std::uint32_t>());
    command.first = TRY(decode_names(reader, 1)).front();
    command.is_last = TRY(reader.get<std::uint8_t>()) != 0;
    const auto count = TRY(reader.get<std::uint32_t>());
    command.parts = TRY(decode_names(reader, count));
    return command;
}

Status PrepareParts::apply(ApplyContext& context) const {
    if (context.ingester()) context.ingester()->prepare(first.stored().name, stored(parts), is_last);
    return {};
}

bool prepares_parts(std::string_view entry) {
    return entry.size() >= sizeof(CommandKind) &&
           load_little<CommandKind>(entry.data()) == CommandKind::kPrepareParts;
}

bool ingests_files(std::string_view entry) {
    const Result<std::string_view> inner = without_origin(entry);
    if (!inner.ok() || inner->size() < sizeof(CommandKind) + sizeof(std::uint32_t)) return false;
    const auto kind = load_little<CommandKind>(inner->data());
    return kind == CommandKind::kCommitStaged ||
           (kind == CommandKind::kCommitParts &&
            (load_little<std::uint32_t>(inner->data() + sizeof kind) & kWithSorted));
}

void DropParts::encode(ByteWriter& writer) const {
    encode_names(parts, writer);
}

Result<DropParts> DropParts::decode(ByteReader& reader) {
    const auto count = TRY(reader.get<std::uint32_t>());
    return DropParts{TRY(decode_names(reader, count))};
}

Status DropParts::apply(ApplyContext& context) const {
    context.reclaim_erased_states();
    for (const StoredPart& part : stored(parts)) {
        if (context.ingester()) context.ingester()->discard(part.name);
        context.erase_state(part.name);
    }
    return {};
}

Result<std::vector<PartRef>> referenced_parts(std::string_view entry) {
    ByteReader reader(TRY(without_origin(entry)));
    if (is_checked_commit(entry) && reader.at_end()) return std::vector<PartRef>();
    const auto kind = TRY(reader.get<CommandKind>());
    if (kind == CommandKind::kDropParts) return TRY(DropParts::decode(reader)).parts;
    if (kind != CommandKind::kCommitParts) return std::vector<PartRef>();
    return TRY(CommitParts::decode(reader)).parts;
}

}  // namespace aerolith
