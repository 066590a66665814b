#include "ddl/sharding/sharding.h"

#include <algorithm>
#include <charconv>

#include "catalog/index_cover.h"
#include "ddl/access/authorize.h"
#include "ddl/names.h"
#include "ddl/sharding/replica_placement.h"
#include "ddl/sharding/slot_ranges.h"
#include "ddl/tables/storage_clauses.h"
#include "storage/encoding/key_slot.h"
#include "types/oid/object_names.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

constexpr std::string_view kShardingName = "sharding", kShardsName = "shards",
                           kColocatedName = "colocated_with", kHashColumnsName = "hash_columns";
/// The most columns that a primary key can have.
constexpr std::size_t kMaxHashColumns = 32;

const ast::Option* option_named(ast::List<ast::Option> options, std::string_view name) {
    for (const ast::Option& option : options) {
        if (option.name == name && option.name_space.empty()) return &option;
    }
    return nullptr;
}

Result<bool> is_hash(std::string_view word) {
    if (word == "hash") return true;
    if (word == "range") return false;
    return invalid_enum_option(kShardingName, word, R"("range" and "hash")");
}

/// Returns the value of an option of hash-sharded tables, which must be between 1 and `max`.
Result<std::uint16_t> hash_option(const ast::Option& option, std::int64_t max, bool hashed) {
    const std::int64_t value = TRY(bigint_option(option.name, option_text(option), 1, max));
    if (!hashed)
        return error(SqlState::kInvalidParameterValue, "option \"{}\" requires {} = 'hash'",
                     option.name, kShardingName);
    return static_cast<std::uint16_t>(value);
}

Result<Oid> table_named(const std::string& name, StatementContext& context) {
    ObjectNames* names = ObjectNames::of(context.eval().format());
    ASSERT(names);
    const Oid oid = TRY(names->find(type_oid::kRegclass, name));
    RelationPtr table = context.catalog().relation(oid);
    if (!table || table->kind != RelationKind::kTable || table->temporary)
        return wrong_object_type(name, "table that can be sharded");
    TRY(require_owner(*table, context));
    TRY(context.transaction().lock_relation(oid, RelationLockMode::kShareUpdateExclusive));
    return oid;
}

/// Returns why the two tables cannot be colocated, or an empty string if they can.
std::string misfit(const RelationDescriptor& table, const RelationDescriptor& other) {
    if (table.sharding.is_hashed() != other.sharding.is_hashed())
        return "One table is hash-sharded and the other is range-sharded.";
    if (!table.sharding.is_hashed()) return {};
    if (table.sharding.shards != other.sharding.shards)
        return fmt::format("One table has {} shards and the other has {}.", table.sharding.shards,
                           other.sharding.shards);
    const bool same_types = std::ranges::equal(
        table.hashed_columns(), other.hashed_columns(), {},
        [&](std::int16_t number) { return table.column(number).type.oid; },
        [&](std::int16_t number) { return other.column(number).type.oid; });
    if (same_types) return {};
    return table.sharding.hash_columns == 0
               ? "Their primary keys have different types."
               : "The hashed columns of their primary keys have different types.";
}

bool has_colocated_table(const RelationDescriptor& table, const Catalog& catalog) {
    if (table.sharding.colocated_with != kInvalidOid) return true;
    for (const auto& [oid, other] : catalog.relations())
        if (other->sharding.colocated_with == table.oid) return true;
    return false;
}

}  // namespace

Result<Sharding> table_sharding(ast::List<ast::Option> options, bool temporary,
                                StatementContext& context) {
    Sharding sharding;
    const ast::Option* kind = option_named(options, kShardingName);
    const ast::Option* count = option_named(options, kShardsName);
    const ast::Option* colocated = option_named(options, kColocatedName);
    bool hashed = false;
    if (kind)
        hashed = TRY(is_hash(option_text(*kind)));
    else if (!temporary && !colocated)
        hashed = TRY(context.eval().setting("aerolith.default_sharding", true)) == "hash";
    if (temporary && (hashed || colocated))
        return Error(SqlState::kInvalidTableDefinition,
                     "cannot hash-shard or colocate a temporary table");
    if (hashed) sharding.slot_hash = kSlotHash;
    if (count) sharding.shards = TRY(hash_option(*count, kMaxHashShards, hashed));
    if (const ast::Option* columns = option_named(options, kHashColumnsName))
        sharding.hash_columns =
            static_cast<std::uint8_t>(TRY(hash_option(*columns, kMaxHashColumns, hashed)));
    if (colocated) sharding.colocated_with = TRY(table_named(option_text(*colocated), context));
    return sharding;
}

Status check_hash_columns(const RelationDescriptor& table) {
    const std::size_t count = table.sharding.hash_columns;
    // A dump adds the primary key after the rows.
    if (!table.sharding.is_hashed() || count == 0 || !table.primary_key()) return {};
    if (table.key_columns.empty())
        return error(SqlState::kFeatureNotSupported,
                     "option \"{}\" is not supported with the primary key of table \"{}\"",
                     kHashColumnsName, table.name)
            .detail("The key is deferrable, or has a column that is not compared bytewise.")
            .hint(
                "Make the key NOT DEFERRABLE, and declare its string columns with COLLATE \"C\".");
    if (count > table.key_columns.size())
        return error(SqlState::kInvalidTableDefinition,
                     "primary key of table \"{}\" has fewer columns than {} = {}", table.name,
                     kHashColumnsName, count);
    if (count == table.key_columns.size()) return {};
    for (const std::int16_t number : table.hashed_columns()) {
        const ColumnDescriptor& column = table.column(number);
        if (!is_decodable_key(column.type.oid))
            return error(SqlState::kFeatureNotSupported,
                         "option \"{}\" is not supported for column \"{}\" of type {}",
                         kHashColumnsName, column.name, format_type({column.type.oid}))
                .hint(
                    "Use an integer, text, varchar, uuid, boolean, date, time or timestamp "
                    "column.");
    }
    return {};
}

Status adopt_colocation(RelationDescriptor& table, StatementContext& context) {
    if (table.sharding.colocated_with == kInvalidOid) return {};
    const RelationPtr other = context.catalog().relation(table.sharding.colocated_with);
    if (table.sharding.shards == 0) table.sharding.shards = other->sharding.shards;
    if (table.sharding.hash_columns == 0)
        table.sharding.hash_columns = other->sharding.hash_columns;
    std::string why = misfit(table, *other);
    if (why.empty()) return {};
    return error(SqlState::kInvalidObjectDefinition,
                 "table \"{}\" cannot be colocated with table \"{}\"", table.name, other->name)
        .detail(std::move(why));
}

// The shards come first, so that the replicas of each start on their final nodes.
static Status cut_table_shards(const RelationDescriptor& table, const Catalog& catalog,
                               StatementContext& context) {
    SlotRanges ranges(context);
    if (!ranges.has_cluster()) return {};
    if (const RelationPtr other = catalog.relation(table.sharding.colocated_with)) {
        ranges.plan_colocated_shards(table, other->storage);
    } else if (table.sharding.shards > 0) {
        ranges.plan_even_shards(table, table.sharding.shards);
    } else if (scatters_keys && table.has_rows()) {
        ranges.plan_scattered_shards(table);
    }
    return ranges.place();
}

Status create_table_shards(const RelationDescriptor& table, const Catalog& catalog,
                           StatementContext& context) {
    TRY(cut_table_shards(table, catalog, context));
    return place_table_replicas(table, context);
}

Status create_copied_table_shards(const RelationDescriptor& table, const Catalog& catalog,
                                  StatementContext& context) {
    TRY(cut_table_shards(table, catalog, context));
    return place_copied_table(table, context);
}

Status shard_rewritten_table(const RelationDescriptor& table, IndexId before,
                             StatementContext& context) {
    TRY(check_hash_columns(table));
    SlotRanges ranges(context);
    if (ranges.has_cluster() && ranges.begins_at(before)) {
        if (has_colocated_table(table, context.catalog()))
            ranges.plan_colocated_shards(table, before);
        else if (table.sharding.is_hashed())
            ranges.plan_shards_like(table, before);
        TRY(ranges.place());
    }
    return place_table_replicas(table, context);
}

// The OID of a dropped table still links the tables that were colocated with it.
Oid colocation_root(const RelationDescriptor& table, const Catalog& catalog) {
    Oid root = table.oid;
    for (Oid next = table.sharding.colocated_with; next != kInvalidOid;) {
        root = next;
        const RelationPtr other = catalog.relation(root);
        next = other ? other->sharding.colocated_with : kInvalidOid;
    }
    return root;
}

std::vector<RelationPtr> colocated_tables(const RelationPtr& table, const Catalog& catalog) {
    std::vector<RelationPtr> tables{table};
    for (const auto& [oid, relation] : catalog.relations()) {
        if (oid != table->oid && relation->kind == RelationKind::kTable &&
            colocation_root(*relation, catalog) == colocation_root(*table, catalog))
            tables.push_back(relation);
    }
    return tables;
}

}  // namespace aerolith
