#include "ddl/sharding/sharding.h"

#include <algorithm>
#include <charconv>

#include "ddl/access/authorize.h"
#include "ddl/names.h"
#include "ddl/sharding/replica_placement.h"
#include "ddl/sharding/slot_ranges.h"
#include "ddl/tables/storage_clauses.h"
#include "storage/encoding/key_slot.h"
#include "types/oid/object_names.h"

namespace aerolith {
namespace {

constexpr std::string_view kShardingName = "sharding", kShardsName = "shards",
                           kColocatedName = "colocated_with";

const ast::Option* option_named(ast::List<ast::Option> options, std::string_view name) {
    for (const ast::Option& option : options) {
        if (option.name == name && option.name_space.empty()) return &option;
    }
    return nullptr;
}

Result<bool> is_hash(std::string_view word) {
    if (word == "hash") return true;
    if (word == "range") return false;
    return error(SqlState::kInvalidParameterValue, "invalid value for enum option \"{}\": {}",
                 kShardingName, word)
        .detail("Valid values are \"range\" and \"hash\".");
}

Result<std::uint16_t> shard_count(const ast::Option& option) {
    const std::string text = option_text(option);
    std::int64_t value = 0;
    const auto [end, problem] = std::from_chars(text.data(), text.data() + text.size(), value);
    if (problem != std::errc{} || end != text.data() + text.size())
        return error(SqlState::kInvalidParameterValue,
                     "invalid value for integer option \"{}\": {}", kShardsName, text);
    if (value < 1 || value > static_cast<std::int64_t>(kMaxHashShards))
        return error(SqlState::kInvalidParameterValue, "value {} out of bounds for option \"{}\"",
                     text, kShardsName)
            .detail(fmt::format("Valid values are between \"1\" and \"{}\".", kMaxHashShards));
    return static_cast<std::uint16_t>(value);
}

Result<Oid> table_named(const std::string& name, StatementContext& context) {
    ObjectNames* names = ObjectNames::of(context.eval().format());
    ASSERT(names);
    const Oid oid = TRY(names->find(type_oid::kRegclass, name));
    RelationPtr table = context.catalog().relation(oid);
    if (!table || table->kind != RelationKind::kTable || table->temporary)
        return error(SqlState::kWrongObjectType, "\"{}\" is not a table that can be sharded", name);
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
        table.key_columns, other.key_columns, {},
        [&](std::int16_t number) { return table.column(number).type.oid; },
        [&](std::int16_t number) { return other.column(number).type.oid; });
    return same_types ? "" : "Their primary keys have different types.";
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
    if (count) {
        sharding.shards = TRY(shard_count(*count));
        if (!hashed)
            return error(SqlState::kInvalidParameterValue, "option \"{}\" requires {} = 'hash'",
                         kShardsName, kShardingName);
    }
    if (colocated) sharding.colocated_with = TRY(table_named(option_text(*colocated), context));
    return sharding;
}

Status adopt_colocation(RelationDescriptor& table, StatementContext& context) {
    if (table.sharding.colocated_with == kInvalidOid) return {};
    const RelationPtr other = context.catalog().relation(table.sharding.colocated_with);
    if (table.sharding.shards == 0) table.sharding.shards = other->sharding.shards;
    std::string why = misfit(table, *other);
    if (why.empty()) return {};
    return error(SqlState::kInvalidObjectDefinition,
                 "table \"{}\" cannot be colocated with table \"{}\"", table.name, other->name)
        .detail(std::move(why));
}

Status create_table_shards(const RelationDescriptor& table, const Catalog& catalog,
                           StatementContext& context) {
    TRY(place_table_replicas(table, context));
    SlotRanges ranges(context);
    if (!ranges.has_cluster()) return {};
    if (const RelationPtr other = catalog.relation(table.sharding.colocated_with)) {
        ranges.plan_shards_like(table, other->storage);
    } else if (table.sharding.shards > 0) {
        ranges.plan_even_shards(table, table.sharding.shards);
    }
    return ranges.place();
}

Status shard_rewritten_table(const RelationDescriptor& table, IndexId before,
                             StatementContext& context) {
    TRY(place_table_replicas(table, context));
    SlotRanges ranges(context);
    const bool has_shards =
        table.sharding.is_hashed() || table.sharding.colocated_with != kInvalidOid;
    if (!has_shards || !ranges.has_cluster() || !ranges.begins_at(before)) return {};
    ranges.plan_shards_like(table, before);
    return ranges.place();
}

std::vector<RelationPtr> colocated_tables(const RelationPtr& table, const Catalog& catalog) {
    // The OID of a dropped table still links the tables that were colocated with it.
    auto root = [&](const RelationPtr& one) {
        Oid oid = one->oid;
        for (RelationPtr at = one; at && at->sharding.colocated_with != kInvalidOid;
             at = catalog.relation(oid))
            oid = at->sharding.colocated_with;
        return oid;
    };
    std::vector<RelationPtr> tables{table};
    for (const auto& [oid, relation] : catalog.relations()) {
        if (oid != table->oid && relation->kind == RelationKind::kTable &&
            root(relation) == root(table))
            tables.push_back(relation);
    }
    return tables;
}

}  // namespace aerolith
