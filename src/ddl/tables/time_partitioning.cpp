#include "ddl/tables/time_partitioning.h"

#include "catalog/cold_rows.h"
#include "catalog/partition_index.h"
#include "catalog/time_partitions.h"
#include "common/scoped_value.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/inner_query.h"
#include "ddl/names.h"
#include "ddl/sharding/storage_id.h"
#include "ddl/tables/partition_parts.h"
#include "ddl/tables/storage_clauses.h"
#include "executor/rows/table_writer.h"
#include "functions/text/text_functions.h"
#include "planner/deparse/catalog_names.h"
#include "runtime/failpoint.h"
#include "types/datetime/calendar.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

/// Returns the range of the new partition for `time`.
Result<TimeRange> free_time_range(const RelationDescriptor& table, std::int64_t time,
                                  const Catalog& catalog) {
    const Type type = time_key(table)->type;
    const __int128 width =
        TRY(parse_partition_interval(table.option(kPartitionIntervalOption), type));
    // As in TimescaleDB, the intervals count from the Unix epoch.
    const __int128 epoch = type.oid == type_oid::kDate           ? kUnixEpochDays
                           : type_info(type.oid).category == 'N' ? 0
                                                                 : kUnixEpochMicros;
    const __int128 low = time - ((time + epoch) % width + width) % width;
    TimeRange range{low, low + width};
    for (const Oid child : catalog.children(table.oid)) {
        const std::optional<TimeRange> other = time_range(*catalog.relation(child), type);
        if (other && other->high <= time) range.low = std::max(range.low, other->high);
        if (other && other->low > time) range.high = std::min(range.high, other->low);
    }
    return range;
}

/// Returns a free name such as metric_20270109.
std::string time_partition_name(const RelationDescriptor& table, const Value& start,
                                const Catalog& catalog) {
    constexpr std::size_t kMaxStem = 36;
    std::string suffix = printed_text(start, FormatSettings());
    if (type_info(start.type().oid).category != 'N') {
        suffix = suffix.substr(0, suffix.find(suffix.find(" 00:00:00") != suffix.npos ? ' ' : '+'));
        std::erase_if(suffix, [](char c) { return c == '-' || c == ':'; });
    }
    std::ranges::replace_if(
        suffix, [](char c) { return !std::isdigit(c); }, '_');
    std::size_t stem = std::min(table.name.size(), kMaxStem);
    while (stem < table.name.size() && (table.name[stem] & 0xC0) == 0x80) --stem;
    const std::string base = table.name.substr(0, stem) + '_' + suffix;
    std::string name = base;
    for (int number = 2; catalog.find_relation(table.schema, name) ||
                         catalog.find_index(table.schema, name).index ||
                         !catalog.types().named(table.schema, name).empty();
         ++number)
        name = fmt::format("{}_{}", base, number);
    return name;
}

Status check_can_be_partitioned(const RelationDescriptor& table, const Catalog& catalog) {
    const auto refuse = [&](std::string_view reason) {
        return error(SqlState::kFeatureNotSupported, "cannot partition table \"{}\" by time",
                     table.name)
            .detail(std::string(reason));
    };
    if (table.kind != RelationKind::kTable || table.temporary || table.unlogged)
        return refuse("It is not a permanent table.");
    if (table.partition_key || !table.parents.empty() || !catalog.children(table.oid).empty())
        return refuse("It has partitions, parents or children.");
    if (!table.option("ledger").empty() || !table.option("endorsed").empty())
        return refuse("It is a ledger table or is endorsed.");
    if (table.copy) return refuse("ALTER TABLE is rewriting it.");
    if (std::ranges::any_of(table.triggers, [](const TriggerDescriptor& each) {
            return each.each_row && each.has_transition_table();
        }))
        return refuse("It has a row trigger with a transition table.");
    return {};
}

/// Copies the rows of `old`, without triggers or changes in the stream, as a table rewrite does.
Status move_to_partitions(const RelationPtr& old, std::size_t key_position,
                          StatementContext& context) {
    const ScopedRoleSwitch owner(old->owner, context);
    const std::unique_ptr<ExecContext> exec = context.make_exec_context();
    std::map<Oid, TableWriter> writers;
    return scan_rows(old, context, [&](const Chunk& rows, const std::string_view*) -> Status {
        std::map<RelationPtr, Selection> places;
        for (std::uint32_t row = 0; row < rows.size; ++row) {
            const Value key = rows.columns[key_position].value(row);
            const RelationPtr partition =
                key.is_null() ? nullptr : TRY(ensure_time_partition(old->oid, key, context));
            if (!partition)
                return error(SqlState::kCheckViolation,
                             "no partition of relation \"{}\" found for row", old->name);
            places[partition].push_back(row);
        }
        for (auto& [partition, some] : places) {
            Chunk part = rows;
            part.select(std::make_shared<Selection>(std::move(some)));
            TRY(writers.try_emplace(partition->oid, partition, *exec).first->second.insert(part));
        }
        return {};
    });
}

}  // namespace

Status check_time_options(const RelationDescriptor& table) {
    for (const std::string_view option :
         {kPartitionIntervalOption, kDropAfterOption, kColdAfterOption}) {
        const std::string_view text = table.option(option);
        if (text.empty()) continue;
        const IndexColumn* key = time_key(table);
        const bool is_age = option != kPartitionIntervalOption;
        if (!key || table.temporary || (is_age && type_info(key->type.oid).category == 'N'))
            return error(SqlState::kInvalidParameterValue,
                         "parameter \"{}\" does not apply to \"{}\"", option, table.name)
                .hint(fmt::format("The table must be permanent, and be partitioned by the range of "
                                  "one column of {}type date, timestamp or timestamptz.",
                                  is_age ? "" : "an integer type or of "));
        if (is_age)
            TRY(parse_age(option, text));
        else
            TRY(parse_partition_interval(text, key->type));
    }
    return {};
}

void adopt_parent_storage(RelationDescriptor& partition, const RelationDescriptor& parent) {
    // A default privilege would let a role bypass the parent's row security.
    partition.acl.reset();
    partition.sharding = parent.sharding;
    partition.replicas = parent.replicas;
    partition.placement = parent.placement;
    partition.replica_identity = parent.replica_identity == 'i' ? 'f' : parent.replica_identity;
    for (const std::string_view option : {"segments", "retention", "sharding"})
        if (!parent.option(option).empty())
            partition.options.push_back(fmt::format("{}={}", option, parent.option(option)));
}

RelationPtr find_time_partition(const RelationDescriptor& table, const Value& key,
                                const Catalog& catalog) {
    std::vector<Oid> candidates;
    PartitionIndex::of(table, catalog)->find_equal(key, candidates);
    RelationPtr fallback;
    for (const Oid oid : candidates) {
        const RelationPtr partition = catalog.relation(oid);
        const std::optional<TimeRange> range = time_range(*partition, key.type());
        if (!range) fallback = partition;
        if (range && range->low <= time_of(key) && time_of(key) < range->high) return partition;
    }
    return fallback;
}

Result<RelationPtr> ensure_time_partition(Oid oid, const Value& key, StatementContext& context) {
    RelationPtr table = context.catalog().relation(oid);
    if (RelationPtr found = find_time_partition(*table, key, context.catalog())) return found;
    table = TRY(context.lock_latest(oid, RelationLockMode::kShareUpdateExclusive));
    if (RelationPtr found = find_time_partition(*table, key, context.catalog())) return found;
    const Type type{key.type().oid};
    if (!has_partition_interval(*table) || time_value(type, time_of(key)).is_null())
        return RelationPtr();
    const TimeRange range = TRY(free_time_range(*table, time_of(key), context.catalog()));
    const Value low = time_value(type, range.low), high = time_value(type, range.high);
    const auto literal = [](const Value& bound, const char* unbounded) {
        return bound.is_null() ? unbounded : '\'' + printed_text(bound, FormatSettings()) + '\'';
    };
    const std::string sql = fmt::format(
        "CREATE TABLE {}.{} PARTITION OF {} FOR VALUES FROM ({}) TO ({})",
        quoted_name(context.catalog().schema(table->schema)->name),
        quoted_name(time_partition_name(*table, low.is_null() ? key : low, context.catalog())),
        CatalogNames{context.catalog(), {}}.relation(oid), literal(low, "MINVALUE"),
        literal(high, "MAXVALUE"));
    const ScopedRoleSwitch owner(table->owner, context);
    const ScopedValue growing(context.growing_table(), oid);
    if (Status created = context.run_script(sql); !created.ok()) {
        Error failure = created.take_error().context(
            fmt::format("creating a partition of \"{}\" as its owner", table->name));
        if (failure.state() != SqlState::kInsufficientPrivilege) return failure;
        return std::move(failure).hint("Grant CREATE on the table's schema to the table's owner.");
    }
    return find_time_partition(*table, key, context.catalog());
}

Status partition_by_time(const RelationPtr& table, std::string_view name, std::string_view interval,
                         StatementContext& context) {
    TRY(check_can_be_partitioned(*table, context.catalog()));
    TRY(require_unused(*table, "ALTER TABLE", context));
    const ColumnDescriptor* column = table->find_column(name);
    if (!column) return error(SqlState::kUndefinedColumn, "column \"{}\" does not exist", name);
    if (!is_time_type(column->type.oid) || column->generated)
        return error(SqlState::kInvalidParameterValue, "invalid type for dimension \"{}\"", name)
            .hint("Use a column that is not generated, of an integer, timestamp or date type.");
    RelationDescriptor changed = *table;
    changed.partition_key = PartitionKey{'r', {{column->number, nullptr, column->type}}};
    changed.access_method = kInvalidOid;
    changed.options.push_back(fmt::format("{}={}", kPartitionIntervalOption, interval));
    TRY(check_time_options(changed));
    TRY(check_partitioned(changed, context.catalog()));
    TRY(allocate_new_storage(changed, context));
    // An older snapshot would find the partitions empty.
    changed.was_copied = true;
    TRY(context.save(changed));
    const auto is_before = [&](const ColumnDescriptor& each) {
        return !each.dropped && each.number < column->number;
    };
    TRY(move_to_partitions(
        table, static_cast<std::size_t>(std::ranges::count_if(table->columns, is_before)),
        context));
    drop_storage(*table, context);
    return {};
}

Status thaw_partition(Oid partition, StatementContext& context) {
    // A freeze that holds the second lock waits for the first one, so a warm partition must not ask for it.
    RelationPtr cold = TRY(context.lock_latest(partition, RelationLockMode::kRowExclusive));
    if (!cold || !is_cold(*cold)) return {};
    cold = TRY(context.lock_latest(partition, RelationLockMode::kShareUpdateExclusive));
    if (!cold || !is_cold(*cold)) return {};
    TRY(check_readable({{cold}}));
    const ScopedRoleSwitch owner(cold->owner, context);
    const auto warm = std::make_shared<RelationDescriptor>(*cold);
    TRY(allocate_new_storage(*warm, context));
    note_move(*warm, *cold, system_clock().wall_micros() / kMicrosPerSecond);
    if (Status copied = rewrite_table(cold, warm, context,
                                      [](const Chunk& rows) -> Result<Chunk> { return rows; });
        !copied.ok())
        return copied.take_error().context(
            fmt::format("thawing partition \"{}\" and building its indexes", cold->name));
    TRY(failpoint("cold.rows_thawed", context.cancel_token()));
    return context.save(*warm);
}

}  // namespace aerolith
