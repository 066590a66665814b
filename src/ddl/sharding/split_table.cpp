#include "ddl/alter_table/table_alteration.h"
#include "ddl/sharding/key_value.h"
#include "ddl/sharding/sharding.h"
#include "ddl/sharding/slot_ranges.h"
#include "ddl/utility_binder.h"
#include "executor/rows/table_format.h"
#include "runtime/jobs.h"
#include "storage/encoding/key_codec.h"
#include "storage/mvcc/mvcc_store.h"
#include "txn/node/cluster_node.h"
#include "txn/transaction_manager.h"
#include "types/type_info.h"

namespace aerolith {

Status TableAlteration::require_cluster() {
    if (context_.storage().cluster()) return {};
    return Error(SqlState::kObjectNotInPrerequisiteState,
                 "cannot split or merge shards in single-node mode")
        .hint("To create a cluster from this node's data, restart it with --join and --expect.");
}

Status TableAlteration::split(const std::vector<std::string>& boundaries) {
    TRY(require_cluster());
    // Add a boundary at the end of the table, so that its last shard holds no other table's keys.
    const std::string behind = index_prefix(table_->storage + 1);
    std::vector<ShardStart> starts{{ShardStart::Group::kSame, behind, {}}};
    // One entry of the system group's log holds them all, and delays the commits behind it.
    constexpr std::size_t kMaxBytes = 4u << 20;
    std::size_t bytes = 0;
    for (const std::string_view boundary : boundaries) {
        starts.push_back({ShardStart::Group::kNew, boundary.substr(0, kMaxBoundaryBytes), {}});
        bytes += starts.back().key.size();
    }
    if (bytes > kMaxBytes)
        return error(SqlState::kProgramLimitExceeded,
                     "the split points of table \"{}\" take {} bytes, maximum size is {}",
                     table_->name, bytes, kMaxBytes)
            .hint("Split the table with several statements.");
    return run_as_job("shard split", table_->name, [&](Job&) {
        return context_.storage().cluster()->transactions().place_shards(starts,
                                                                         context_.cancel_token());
    });
}

Result<std::vector<RelationPtr>> TableAlteration::lock_colocated() {
    const Oid oid = table_->oid;
    for (const RelationPtr& table : colocated_tables(table_, context_.catalog()))
        TRY(context_.transaction().lock_relation(table->oid,
                                                 RelationLockMode::kShareUpdateExclusive));
    TRY(context_.refresh_catalog());
    return colocated_tables(context_.catalog().relation(oid), context_.catalog());
}

Status TableAlteration::store_shard_count(const std::vector<RelationPtr>& tables,
                                          std::size_t count) {
    const Oid oid = table_->oid;
    for (const RelationPtr& table : tables) {
        if (!table->sharding.is_hashed()) continue;
        RelationDescriptor changed = *table;
        changed.sharding.shards = static_cast<std::uint16_t>(count);
        TRY(context_.store().put(changed));
    }
    TRY(context_.catalog_changed());
    table_ = context_.catalog().relation(oid);
    return {};
}

/// Splits the hash slot ranges of the table and of the tables colocated with it.
Status TableAlteration::split_slots(std::size_t count) {
    TRY(require_cluster());
    const std::vector<RelationPtr> tables = TRY(lock_colocated());
    SlotRanges ranges(context_);
    const std::size_t reached = ranges.divide(tables, count);
    TRY(run_as_job("shard split", table_->name, [&](Job&) { return ranges.place(); }));
    if (reached > count)
        context_.notice(Severity::kNotice, "table \"{}\" already has {} shards", table_->name,
                        reached);
    return store_shard_count(tables, reached);
}

/// Returns the smallest row key whose leading key columns have these values.
Result<std::string> TableAlteration::boundary(const ast::ExprList& values) {
    if (values.size() > table_->key_columns.size())
        return Error(SqlState::kSyntaxError,
                     "SPLIT AT specifies more values than the primary key has columns")
            .at(values[table_->key_columns.size()]->location);
    BindEnvironment environment = context_.bind_environment();
    std::string key = index_prefix(table_->storage);
    for (std::size_t i = 0; i < values.size(); ++i) {
        const auto number = static_cast<std::size_t>(table_->key_columns[i]);
        const ColumnDescriptor& column = table_->columns[number - 1];
        UtilityBinder binder(environment);
        ExprPtr value =
            TRY(binder.bind_table_expression(*values[i], nullptr, {}, ExprPlace::kDefault));
        if (!binder.coercer().can_coerce(value->type.oid, column.type.oid,
                                         CastContext::kAssignment))
            return error(SqlState::kDatatypeMismatch,
                         "column \"{}\" is of type {} but expression is of type {}", column.name,
                         format_type({column.type.oid}), format_type({value->type.oid}))
                .at(values[i]->location);
        const Value result = TRY(
            evaluate_key_value(std::move(value), column.type, *table_, binder.coercer(), context_));
        if (result.is_null())
            return error(SqlState::kNullValueNotAllowed,
                         "SPLIT AT value for column \"{}\" must not be null", column.name)
                .at(values[i]->location);
        append_key_column({KeyNulls::kNotNull, false}, column.type.oid, false, result.datum(), key);
        if (key.size() > kMaxBoundaryBytes)
            return error(SqlState::kProgramLimitExceeded,
                         "SPLIT AT key requires {} bytes, maximum size is {}", key.size(),
                         kMaxBoundaryBytes)
                .hint("Split at a prefix of the value.")
                .at(values[i]->location);
    }
    return key;
}

Status TableAlteration::split_at(const ast::AlterTableCommand& command) {
    if (table_->sharding.is_hashed())
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot use SPLIT AT on hash-sharded table \"{}\"", table_->name)
            .hint("Use ALTER TABLE ... SPLIT INTO to increase the number of shards.");
    if (table_->key_columns.empty())
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot use SPLIT AT because table \"{}\" has no primary key", table_->name)
            .hint(
                "Use ALTER TABLE ... SPLIT INTO, which chooses split points from the existing "
                "rows.");
    std::vector<std::string> boundaries{index_prefix(table_->storage)};
    for (const ast::ExprList& values : command.query->values)
        boundaries.push_back(TRY(boundary(values)));
    return split(boundaries);
}

/// Returns the start keys of `count` shards of `span`. The existing shards are kept, and the largest are divided.
static Result<std::vector<std::string>> boundaries_for_count(const KeySpan& span, std::size_t count,
                                                             StatementContext& context) {
    struct Piece {
        KeySpan keys;
        std::uint64_t bytes;
        std::size_t parts = 1;
    };
    std::vector<Piece> pieces;
    const auto shards = context.storage().shard_map().shards();
    for (const Shard& shard : *shards) {
        const KeySpan keys{std::max(span.start, shard.start),
                           shard.end.empty() ? span.end : std::min(span.end, shard.end)};
        if (keys.start < keys.end)
            pieces.push_back({keys, context.storage().approximate_bytes(keys)});
    }
    if (pieces.empty()) pieces.push_back({span, 0});
    const auto part_size = [](const Piece& piece) {
        return static_cast<double>(piece.bytes + 1) / static_cast<double>(piece.parts);
    };
    for (std::size_t total = pieces.size(); total < count; ++total)
        ++std::ranges::max_element(pieces, {}, part_size)->parts;
    Transaction& transaction = context.transaction();
    const Timestamp now = TRY(transaction.current_timestamp());
    std::vector<std::string> boundaries;
    for (const Piece& piece : pieces) {
        boundaries.push_back(piece.keys.start);
        if (piece.parts == 1) continue;
        // A shard that is moving lies in several groups, and can yield more spans than were requested.
        const std::vector<KeySpan> spans = TRY(transaction.divide(piece.keys, piece.parts, now));
        const std::size_t parts = std::min(piece.parts, spans.size());
        for (std::size_t i = 1; i < parts; ++i)
            boundaries.push_back(spans[i * spans.size() / parts].start);
    }
    return boundaries;
}

Status TableAlteration::split_into(const ast::AlterTableCommand& command) {
    const std::size_t most = table_->sharding.is_hashed() ? kMaxHashShards : kMaxShards;
    if (command.number < 1 || static_cast<std::size_t>(command.number) > most)
        return error(SqlState::kInvalidParameterValue, "number of shards must be between 1 and {}",
                     most)
            .at(command.location);
    if (table_->sharding.is_hashed()) return split_slots(static_cast<std::size_t>(command.number));
    const KeySpan span = KeySpan::of_prefix(index_prefix(table_->storage));
    const auto count = static_cast<std::size_t>(command.number);
    const std::vector<std::string> boundaries = TRY(boundaries_for_count(span, count, context_));
    if (boundaries.size() < count)
        context_.notice(Severity::kNotice, "table \"{}\" has enough rows for only {} shards",
                        table_->name, boundaries.size());
    if (boundaries.size() > count)
        context_.notice(Severity::kNotice, "table \"{}\" already has {} shards", table_->name,
                        boundaries.size());
    return split(boundaries);
}

}  // namespace aerolith
