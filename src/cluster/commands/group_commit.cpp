#include "cluster/commands/group_commit.h"

#include "cluster/commands/checked_commit.h"
#include "cluster/commands/write_transaction.h"
#include "cluster/shards/group_directory.h"
#include "cluster/shards/group_ownership.h"
#include "cluster/state/state_names.h"
#include "storage/cache/index_summary.h"
#include "storage/encoding/fields.h"
#include "storage/mvcc/shared_span.h"

namespace aerolith {

// A later owner has adopted the rows with the effects of these writes.
static Result<SpanSet> find_skipped_keys(MvccStore& store, std::uint64_t group) {
    if (!is_overtaken(*TRY(cached_handover_clocks(store)), group)) return SpanSet();
    return keys_of_later_owners(store, group, TRY(GroupOwnership::read(store, group)));
}

std::string LoggedWrites::hash(std::string_view writes) {
    return std::string(bytes_of(digest_of(writes)));
}

std::vector<StoredPart> LoggedParts::stored(std::uint64_t group) const {
    std::vector<StoredPart> all;
    for (const auto& [name, digest] : parts) {
        all.push_back(
            {state_names::group_record(group, kWritesRecord + name), sizeof(std::uint32_t)});
        std::copy_n(digest.begin(), std::min(digest.size(), sizeof(Digest)),
                    all.back().digest.begin());
    }
    return all;
}

LoggedParts::Step LoggedParts::step_of(std::string_view entry) {
    const Result<std::string_view> inner = without_origin(entry);
    if (!inner.ok() || inner->size() <= sizeof(CommandKind)) return Step::kNone;
    const auto kind = load_little<CommandKind>(inner->data());
    const bool has_step = kind == CommandKind::kGroupCommit || kind == CommandKind::kCommitParts;
    return has_step ? static_cast<Step>((*inner)[sizeof(CommandKind)]) : Step::kNone;
}

std::uint64_t required_applied_index(std::string_view entry) {
    FieldReader reader(entry);
    CommandKind kind{};
    std::optional<LoggedWrites> logged;
    LoggedParts staged;
    reader(kind);
    if (kind == GroupCommit::kId) reader(staged, logged);
    return logged ? logged->stored_by : 0;
}

static Result<std::string_view> read_stored_value(const std::string& name, ApplyContext& context) {
    if (const std::optional<std::string_view> value = TRY(context.read_state(name))) return *value;
    return error(SqlState::kDataCorrupted,
                 "cannot apply entry {} of group {}: its writes are missing", context.index(),
                 context.group());
}

static Result<const SpanSet*> skipped_keys(ApplyContext& context) {
    std::optional<SpanSet>& skipped = context.skipped_keys();
    if (!skipped) skipped = TRY(find_skipped_keys(context.batch().store(), context.group()));
    return &*skipped;
}

/// Returns whether this node may have given up rows of the source, whose fate other logs decide too.
static Result<bool> may_lack_source(const SharedSpan& span, ApplyContext& context) {
    if (const auto horizon =
            TRY(context.read_state(state_names::group_snapshot_horizon(context.group())));
        horizon && TRY(ByteReader(*horizon).get<std::uint64_t>()) > span.at.value)
        return true;
    return TRY(skipped_keys(context))->first_within(span.source_keys()) ||
           TRY(context.read_state(state_names::erased_index(span.source))) ||
           TRY(context.read_state(state_names::kTakeover));
}

static Status apply_share(const SharedSpan& span, Timestamp commit, ApplyContext& context) {
    if (TRY(context.read_state(state_names::erased_index(index_of_key(span.keys.start)))))
        return {};
    SpanSet owned;
    owned.add(span.keys);
    owned.remove(*TRY(skipped_keys(context)));
    for (const KeySpan& keys : owned) {
        SharedSpan part{keys, span.source, span.at};
        if (TRY(may_lack_source(part, context))) part.source = 0;
        TRY(context.write(WriteEffect::kShare, keys.start, part.encode(), commit));
    }
    return {};
}

static Status apply_writes(std::string_view writes, Timestamp commit, ApplyContext& context) {
    if (writes.empty()) return {};
    const SpanSet* skipped = TRY(skipped_keys(context));
    return for_each_write(
        writes, [&](WriteEffect effect, std::string_view key, std::string_view row) -> Status {
            if (effect == WriteEffect::kShare)
                return apply_share(TRY(SharedSpan::decode(key, row)), commit, context);
            return skipped->contains(key) ? Status() : context.write(effect, key, row, commit);
        });
}

Status LoggedParts::for_each(ApplyContext& context,
                             const std::function<Status(std::string_view)>& then) const {
    for (const StoredPart& part : stored(context.group())) {
        TRY(then(TRY(part.writes_in(TRY(read_stored_value(part.name, context))))));
        TRY(context.write_so_far());
    }
    return {};
}

// The records are erased only with the last write, because the entry starts again after a crash.
Status LoggedParts::apply(Timestamp commit, ApplyContext& context) const {
    if (parts.empty()) return {};
    const std::vector<StoredPart> all = stored(context.group());
    if (!commits()) {
        if (context.ingester()) context.ingester()->prepare(all, std::nullopt);
        return {};
    }
    const bool may_ingest = step == Step::kIngest && TRY(skipped_keys(context))->empty();
    if (!may_ingest || !TRY(ingest_parts(all, commit, context))) {
        if (context.ingester()) context.ingester()->discard(all.front().name);
        TRY(for_each(context, [&](std::string_view writes) {
            return apply_writes(writes, commit, context);
        }));
    }
    if (step == Step::kIngest) context.reclaim_erased_states();
    for (const Part& part : parts)
        for (const char* kind : {kWritesRecord, kHeadRecord})
            context.erase_state(state_names::group_record(context.group(), kind + part.name));
    return {};
}

Status GroupCommit::apply(ApplyContext& context) const {
    TRY(staged.apply(commit, context));
    if (!erased_prefix.empty())
        context.erase_states(state_names::group_record(context.group(), erased_prefix));
    for (const Record& record : records) {
        const std::string name = state_names::group_record(context.group(), record.name);
        if (!record.value.empty()) {
            context.put_state(name, record.value);
            continue;
        }
        context.erase_state(name);
        // The commit can fail after its parts were announced.
        if (record.name.starts_with(LoggedParts::kWritesRecord) && context.ingester())
            context.ingester()->discard(name);
    }
    context.committed(commit);
    if (!logged) return apply_writes(writes, commit, context);
    const std::string name =
        state_names::group_record(context.group(), records.empty() ? "" : records.front().name);
    return apply_writes(TRY(ByteReader(TRY(read_stored_value(name, context))).get_string()), commit,
                        context);
}

Result<std::uint32_t> stored_commit_groups(MvccStore& store) {
    std::string value;
    if (!TRY(store.get_state(state_names::kCommitGroups, value))) return std::uint32_t{0};
    return ByteReader(value).get<std::uint32_t>();
}

}  // namespace aerolith
