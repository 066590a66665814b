#include "executor/foreign_keys/foreign_keys.h"

#include "catalog/key_equality.h"
#include "catalog/object_lookup.h"
#include "catalog/partitions.h"
#include "common/statement_boundary.h"
#include "executor/context.h"
#include "executor/foreign_keys/exclusion.h"
#include "executor/foreign_keys/key_comparison.h"
#include "executor/rows/table_format.h"
#include "executor/triggers/row_triggers.h"
#include "functions/text/text_functions.h"
#include "types/array/array.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

constexpr const char* kMixedNullsDetail =
    "MATCH FULL does not allow mixing of null and nonnull key values.";

/// Constraints do not extend to inheritance children, but do cover all partitions.
std::string table_name(const std::string& schema, const RelationDescriptor& table) {
    return (table.partition_key ? "" : "ONLY ") + quoted_name(schema) + "." +
           quoted_name(table.name);
}

/// Returns false if the owner may have revoked a privilege that SELECT ... FOR KEY SHARE needs.
bool owner_can_lock_rows(const RelationDescriptor& table) {
    return !table.acl || std::ranges::any_of(*table.acl, [&](const AclItem& item) {
        return item.grantee == table.owner && (item.granted & privilege::kSelect) &&
               (item.granted & privilege::kUpdate);
    });
}

/// Returns a HAVING clause that holds if the periods of the referenced rows `p` together contain `period`.
std::string having_coverage(const ForeignKeyUse& use, std::string_view period) {
    return fmt::format(
        " HAVING {} OPERATOR(pg_catalog.<@) pg_catalog.range_agg(p.{})", period,
        quoted_name(use.referenced->column(use.constraint().referenced_columns.back()).name));
}

/// Returns a query for the key of one row that satisfies `filter` and violates the foreign key.
std::string unmatched_key_query(const ForeignKeyUse& use, std::string_view filter,
                                const Catalog& catalog) {
    const ConstraintDescriptor& constraint = use.constraint();
    std::string join, filled, key, column;
    for (std::size_t i = 0; i < constraint.columns.size(); ++i) {
        column = "c." + quoted_name(use.table->column(constraint.columns[i]).name);
        key += (i ? ", " : "") + column;
        join +=
            fmt::format("{}p.{}{} {} {}{}{}", i ? " AND " : "",
                        quoted_name(use.referenced->column(constraint.referenced_columns[i]).name),
                        referenced_cast(use, i, catalog), key_relation(use, i, catalog), column,
                        referencing_cast(use, i, catalog), key_collate(use, i, false, catalog));
        filled += fmt::format("{}{} IS NOT NULL",
                              i ? constraint.match_type == 'f' ? " OR " : " AND " : "", column);
    }
    if (constraint.has_period) join += having_coverage(use, column);
    return fmt::format(
        "SELECT {} FROM {} c WHERE {} AND ({}) AND NOT EXISTS (SELECT 1 FROM {} p WHERE {}) LIMIT "
        "1",
        key, table_name(use.table_schema, *use.table), filter, filled,
        table_name(use.referenced_schema, *use.referenced), join);
}

std::string quoted_names_of(const RelationDescriptor& table,
                            std::span<const std::int16_t> columns) {
    std::string text;
    for (std::int16_t number : columns)
        text += (text.empty() ? "" : ", ") + quoted_name(table.column(number).name);
    return text;
}

std::string names_of(const RelationDescriptor& table, const std::vector<std::int16_t>& columns) {
    std::string text;
    for (std::int16_t number : columns)
        text += (text.empty() ? "" : ", ") + table.column(number).name;
    return text;
}

std::string texts_of(const std::vector<Value>& values, const FormatSettings& settings) {
    std::string text;
    for (const Value& value : values) {
        if (&value != &values.front()) text += ", ";
        if (value.is_null())
            text += "null";
        else
            type_info(value.type().oid).print(value.datum(), settings, text);
    }
    return text;
}

struct Check {
    const ConstraintEvent& event;
    InternalQueries& queries;
    const FormatSettings& settings;
    /// If set, the statement reads the keys of many events as rows of `k`, and calls its table `x`.
    bool joins_keys = false;
    const ForeignKeyUse& use = event.use;
    const ConstraintDescriptor& constraint = use.constraint();
    const RelationDescriptor& table = *use.table;
    const RelationDescriptor& referenced = *use.referenced;

    /// "a" = $1 AND "b" = $2
    std::string match(const RelationDescriptor& of, const std::vector<std::int16_t>& columns,
                      std::size_t first = 1, decltype(&key_equality) compare = key_equality) const {
        std::string text;
        const bool is_referencing = &columns == &constraint.columns;
        for (std::size_t i = 0; i < columns.size(); ++i) {
            const std::string column =
                (joins_keys ? "x." : "") + quoted_name(of.column(columns[i]).name);
            const std::string cast = referencing_cast(use, i, queries.catalog());
            if (i > 0) text += " AND ";
            // IS NULL can use an index, but also holds for a composite value whose fields are all NULL.
            if (event.key[i].is_null())
                text += fmt::format("{0} IS NULL AND pg_catalog.num_nulls({0}) = 1", column);
            else
                text += fmt::format(
                    "{}{} {} {}{}{}{}", column,
                    is_referencing ? cast : referenced_cast(use, i, queries.catalog()),
                    compare(use, i, queries.catalog()), joins_keys ? "k.c" : "$", first + i, cast,
                    key_collate(use, i, is_referencing, queries.catalog()));
        }
        return text;
    }
    std::string find_referenced() const {
        return fmt::format("SELECT 1 FROM {} x WHERE {} FOR KEY SHARE OF x",
                           table_name(use.referenced_schema, referenced),
                           match(referenced, constraint.referenced_columns));
    }
    /// Locks the referenced rows, and returns whether they satisfy the foreign key for the event's key.
    Result<bool> lock_referenced() const {
        if (!constraint.has_period)
            return queries.finds_and_locks(
                referenced, find_referenced(), event.key,
                std::ranges::is_permutation(constraint.referenced_columns,
                                            referenced.key_columns) &&
                    std::ranges::none_of(referenced.indexes, has_opaque_unique_key));
        // FOR KEY SHARE would protect only the columns of unique indexes.
        const std::string sql =
            fmt::format("SELECT 1 FROM (SELECT * FROM {} x WHERE {} FOR SHARE OF x) p{}",
                        table_name(use.referenced_schema, referenced),
                        match(referenced, constraint.referenced_columns, 1, key_relation),
                        having_coverage(use, fmt::format("${}", event.key.size())));
        return TRY(queries.run_as_owner(referenced, sql, event.key)) > 0;
    }

    Result<bool> referencing_exists() const {
        std::string sql =
            fmt::format("SELECT 1 FROM {} x WHERE {} LIMIT 1 FOR KEY SHARE OF x",
                        table_name(use.table_schema, table), match(table, constraint.columns));
        return TRY(queries.run_as_owner(table, sql, event.key)) > 0;
    }

    /// Takes no lock, because that would need the UPDATE privilege, which an append-only table lacks.
    Result<bool> was_changed_by_trigger() const {
        if (std::ranges::count(table.triggers, 'a', &TriggerDescriptor::timing) == 0) return false;
        const std::string sql =
            fmt::format("SELECT 1 FROM {} x WHERE {} LIMIT 1", table_name(use.table_schema, table),
                        match(table, constraint.columns));
        return TRY(queries.inspect({table.oid}, sql, event.key)) == 0;
    }

    /// Returns "(a, b)=(1, 2) ", or an empty string if the user may not see the values.
    std::string shown_key(const RelationDescriptor& of,
                          const std::vector<std::int16_t>& columns) const {
        if (!queries.may_show(of.oid, columns)) return {};
        return fmt::format("({})=({}) ", names_of(of, columns), texts_of(event.key, settings));
    }

    Error missing() const {
        return error(SqlState::kForeignKeyViolation,
                     "insert or update on table \"{}\" violates foreign key constraint \"{}\"",
                     table.name, constraint.name)
            .detail(std::ranges::any_of(event.key, &Value::is_null)
                        ? kMixedNullsDetail
                        : fmt::format("Key {}is not present in table \"{}\".",
                                      shown_key(table, constraint.columns), referenced.name))
            .table(use.table_schema, table.name)
            .constraint(constraint.name);
    }
    Error still_referenced() const {
        const std::string name =
            event.partition
                ? name_at_partition(constraint, table, event.partition->oid, queries.catalog())
                : constraint.name;
        const bool restricts = event.action() == 'r';
        return error(restricts ? SqlState::kRestrictViolation : SqlState::kForeignKeyViolation,
                     "update or delete on table \"{}\" violates {}foreign key constraint \"{}\" on "
                     "table \"{}\"",
                     event.partition ? event.partition->name : referenced.name,
                     restricts ? "RESTRICT setting of " : "", name, table.name)
            .detail(fmt::format("Key {}is {}referenced from table \"{}\".",
                                shown_key(referenced, constraint.referenced_columns),
                                restricts ? "" : "still ", table.name))
            .table(use.table_schema, table.name)
            .constraint(name);
    }

    Status referencing(bool at_commit) const {
        const bool has_nulls = std::ranges::any_of(event.key, &Value::is_null);
        if (!has_nulls && TRY(lock_referenced())) return {};
        // A later statement, a trigger or the key's own action may have changed the row again.
        const bool updates_itself = table.oid == referenced.oid && constraint.on_update != 'a' &&
                                    constraint.on_update != 'r';
        if ((at_commit || updates_itself) && !TRY(referencing_exists())) return {};
        if (TRY(was_changed_by_trigger())) return {};
        return missing();
    }

    /// The lock serializes checks of the same key, so the second transaction sees the row of the first.
    Status unique() const {
        const IndexDescriptor& index = *table.find_index(constraint.index);
        std::string key = index_prefix(index.storage);
        for (std::size_t i = 0; i < event.key.size(); ++i)
            if (!event.key[i].is_null()) append_claimed_value(index.columns[i], event.key[i], key);
        TRY(queries.claim(key));
        const std::string sql =
            fmt::format("SELECT 1 FROM {} x WHERE {} LIMIT 2", table_name(use.table_schema, table),
                        match(table, constraint.columns));
        if (TRY(queries.inspect({table.oid}, sql, event.key)) < 2) return {};
        const std::string shown = shown_key(table, constraint.columns);
        return error(SqlState::kUniqueViolation,
                     "duplicate key value violates unique constraint \"{}\"", constraint.name)
            .detail(shown.empty() ? "" : fmt::format("Key {}already exists.", shown))
            .table(use.table_schema, table.name)
            .constraint(constraint.name);
    }

    Status run(const std::string& sql, std::vector<Value> parameters) const {
        TRY(queries.run_as_owner(table, sql, std::move(parameters)));
        // A rule may have replaced the action, and left the referencing rows unchanged.
        return std::ranges::any_of(table.rules, &RuleDescriptor::replaces) ? no_action() : Status();
    }

    Status restrict() const {
        if (!TRY(referencing_exists())) return {};
        return still_referenced();
    }
    Status no_action() const {
        if (constraint.has_period) {
            const std::string sql = unmatched_key_query(
                use, match(table, constraint.columns, 1, key_relation), queries.catalog());
            if (TRY(queries.inspect({table.oid, referenced.oid}, sql, event.key)) == 0) return {};
            return still_referenced();
        }
        // PostgreSQL always looks for a replacement row first. Skip that lookup only if it cannot be denied.
        const bool can_skip = event.partition || owner_can_lock_rows(referenced);
        if (can_skip && !TRY(referencing_exists())) return {};
        if (TRY(queries.run_as_owner(referenced, find_referenced(), event.key)) > 0) return {};
        if (!can_skip) return restrict();
        return still_referenced();
    }
    std::string assignments_of(std::string_view value, bool on_delete) const {
        const auto& columns = on_delete && !constraint.set_columns.empty() ? constraint.set_columns
                                                                           : constraint.columns;
        std::string assignments;
        for (std::int16_t number : columns) {
            assignments += fmt::format("{}{} = {}", assignments.empty() ? "" : ", ",
                                       quoted_name(table.column(number).name), value);
        }
        return assignments;
    }
    Status set_columns(std::string_view value, bool on_delete) const {
        return run(fmt::format("UPDATE {} SET {} WHERE {}", table_name(use.table_schema, table),
                               assignments_of(value, on_delete), match(table, constraint.columns)),
                   event.key);
    }
    Status cascade_delete() const {
        return run(fmt::format("DELETE FROM {} WHERE {}", table_name(use.table_schema, table),
                               match(table, constraint.columns)),
                   event.key);
    }
    Status cascade_update() const {
        std::size_t count = constraint.columns.size();
        std::string assignments;
        for (std::size_t i = 0; i < count; ++i) {
            assignments +=
                fmt::format("{}{} = ${}", i ? ", " : "",
                            quoted_name(table.column(constraint.columns[i]).name), i + 1);
        }
        std::vector<Value> parameters = event.new_key;
        parameters.insert(parameters.end(), event.key.begin(), event.key.end());
        return run(fmt::format("UPDATE {} SET {} WHERE {}", table_name(use.table_schema, table),
                               assignments, match(table, constraint.columns, count + 1)),
                   std::move(parameters));
    }

    Status referenced_changed() const {
        bool on_delete = event.kind == ConstraintEvent::Kind::kReferencedDelete;
        switch (event.action()) {
            case 'r':
                return restrict();
            case 'c':
                return on_delete ? cascade_delete() : cascade_update();
            case 'n':
                return set_columns("NULL", on_delete);
            case 'd':
                TRY(set_columns("DEFAULT", on_delete));
                return no_action();
            default:
                return no_action();
        }
    }
};

}  // namespace

std::string qualified_operator(std::string_view name, Type left, Type right,
                               const Catalog& catalog) {
    const Oid type = base_type(left).oid;
    const TypePtr own = type == base_type(right).oid ? catalog.types().find(type) : nullptr;
    // Only extensions define base types, together with their operators.
    if (own && own->kind == 'b')
        for (const auto& [oid, candidate] : catalog.operators()) {
            const OperatorDescriptor& op = candidate->descriptor;
            if (op.name == name && op.left == type && op.right == type && op.schema == own->schema)
                return fmt::format("OPERATOR({}.{})", quoted_name(catalog.schema(op.schema)->name),
                                   name);
        }
    return fmt::format("OPERATOR(pg_catalog.{})", name);
}

std::string collate_clause(std::string_view key, const Catalog& catalog) {
    const ObjectHead head = collation_head(key.empty() ? "default" : key, catalog);
    return fmt::format(" COLLATE {}.{}", quoted_name(catalog.schema(head.schema)->name),
                       quoted_name(head.name));
}

Status process_deferred_event(const DeferredEvent& queued, InternalQueries& queries,
                              const FormatSettings& settings, bool at_commit) {
    if (const TriggerEvent* trigger = as_trigger(queued)) return fire_trigger(*trigger, queries);
    const auto& event = std::get<ConstraintEvent>(queued);
    Check check{event, queries, settings};
    if (event.kind == ConstraintEvent::Kind::kReferencing) return check.referencing(at_commit);
    if (event.kind != ConstraintEvent::Kind::kUnique) return check.referenced_changed();
    return queries.with_hidden_keys(
        check.table, *check.table.find_index(check.constraint.index), [&] {
            return check.constraint.operators.empty()
                       ? check.unique()
                       : check_exclusion(event.use, event.key, queries, settings);
        });
}

/// Returns whether the actions for updated keys can give another result in another order, even if no key occurs twice.
static bool depends_on_order(const ForeignKeyUse& use) {
    const ConstraintDescriptor& key = use.constraint();
    for (std::size_t i = 0; i < key.columns.size(); ++i) {
        const ColumnDescriptor& own = use.table->column(key.columns[i]);
        const ColumnDescriptor& other = use.referenced->column(key.referenced_columns[i]);
        if (own.type != other.type || own.collation != other.collation) return true;
    }
    const auto may_change = [&](const IndexColumn& column) {
        return column.number <= 0 || use.table->column(column.number).generated ||
               std::ranges::count(key.columns, column.number) > 0;
    };
    return use.table->oid == use.referenced->oid ||
           std::ranges::any_of(use.table->indexes, [&](const IndexDescriptor& index) {
               return (index.unique || index.constraint != kInvalidOid) &&
                      (index.predicate || std::ranges::any_of(index.columns, may_change));
           });
}

bool can_process_together(const ConstraintEvent& event, const Catalog& catalog) {
    const RelationDescriptor& table = *event.use.table;
    const ConstraintDescriptor& constraint = event.use.constraint();
    const auto fits_array = [](const Value& value) {
        const TypeInfo& info = type_info(value.type().oid);
        return !value.is_null() && (info.kind == 'b' || info.kind == 'e') && !info.is_array() &&
               info.array != kInvalidOid;
    };
    if (event.kind == ConstraintEvent::Kind::kUnique || constraint.has_period ||
        !owner_can_lock_rows(table) || !owner_can_lock_rows(*event.use.referenced) ||
        !std::ranges::all_of(event.key, fits_array) ||
        !std::ranges::all_of(event.new_key, fits_array))
        return false;
    for (std::size_t i = 0; i < event.key.size(); ++i)
        if (user_key_equality(event.use, i, catalog)) return false;
    if (event.is_check()) return true;
    // Triggers and rules could observe the order of the actions. Partitions may have triggers of their own.
    const bool deletes =
        event.kind == ConstraintEvent::Kind::kReferencedDelete && event.action() == 'c';
    const auto fires = [&](const TriggerDescriptor& trigger) {
        return trigger.events & (deletes ? TriggerDescriptor::kDelete : TriggerDescriptor::kUpdate);
    };
    return event.action() != 'd' && !table.partition_key && table.rules.empty() &&
           std::ranges::none_of(table.triggers, fires) &&
           (event.kind == ConstraintEvent::Kind::kReferencedDelete || !depends_on_order(event.use));
}

Result<bool> process_together(std::span<const ConstraintEvent> events, InternalQueries& queries,
                              const FormatSettings& settings) {
    const Check check{events.front(), queries, settings, true};
    const ConstraintEvent& first = check.event;
    const bool on_delete = first.kind == ConstraintEvent::Kind::kReferencedDelete;
    const bool moves = !first.is_check() && !on_delete && first.action() == 'c';
    std::vector<Value> arrays;
    std::string functions, names, assignments;
    const auto add_columns = [&](std::vector<Value> ConstraintEvent::*key, char name) {
        for (std::size_t i = 0; i < first.key.size(); ++i) {
            const Oid type = (first.*key)[i].type().oid;
            ArrayBuilder elements(type);
            for (const ConstraintEvent& event : events) elements.add_value((event.*key)[i]);
            arrays.push_back(elements.to_value({type_info(type).array}));
            functions +=
                fmt::format("{}pg_catalog.unnest(${})", names.empty() ? "" : ", ", arrays.size());
            names += fmt::format("{}{}, ", name, i + 1);
        }
    };
    add_columns(&ConstraintEvent::key, 'c');
    if (moves) add_columns(&ConstraintEvent::new_key, 'n');
    const std::string keys =
        fmt::format("ROWS FROM ({}) WITH ORDINALITY k({}number)", functions, names);
    if (first.kind == ConstraintEvent::Kind::kReferencing)
        return queries.finds_and_locks(
            check.referenced,
            fmt::format("SELECT FROM (SELECT k.number FROM {}, {} x WHERE {} FOR KEY SHARE OF x "
                        "SKIP LOCKED) s "
                        "HAVING pg_catalog.count(DISTINCT number) OPERATOR(pg_catalog.=) "
                        "pg_catalog.cardinality($1)",
                        keys, table_name(check.use.referenced_schema, check.referenced),
                        check.match(check.referenced, check.constraint.referenced_columns)),
            std::move(arrays), false);
    for (std::size_t i = 0; moves && i < first.key.size(); ++i)
        assignments +=
            fmt::format("{}{} = k.n{}", i ? ", " : "",
                        quoted_name(check.table.column(check.constraint.columns[i]).name), i + 1);
    const std::string table = table_name(check.use.table_schema, check.table),
                      match = check.match(check.table, check.constraint.columns);
    // A transaction that updates the referencing rows in the order of the keys must not deadlock with the join.
    if (!first.is_check() && !on_delete)
        TRY(queries.run_as_owner(
            check.table,
            fmt::format("SELECT FROM {}, {} x WHERE {} ORDER BY k.number FOR NO KEY UPDATE OF x",
                        keys, table, match),
            arrays));
    const std::string sql =
        first.is_check()
            ? fmt::format("SELECT FROM {}, LATERAL (SELECT FROM {} x WHERE {} LIMIT 1) r LIMIT 1",
                          keys, table, match)
        : on_delete && first.action() == 'c'
            ? fmt::format("DELETE FROM {} x USING {} WHERE {}", table, keys, match)
            : fmt::format("UPDATE {} x SET {} FROM {} WHERE {}", table,
                          moves ? assignments : check.assignments_of("NULL", on_delete), keys,
                          match);
    const std::uint64_t rows = TRY(queries.run_as_owner(check.table, sql, std::move(arrays)));
    return !first.is_check() || rows == 0;
}

namespace {

/// Returns a query for one duplicated key among the rows of `from`.
Result<std::string> duplicated_key_query(const ForeignKeyUse& use, std::string_view from,
                                         const Catalog& catalog) {
    const std::string columns = quoted_names_of(*use.table, use.constraint().columns);
    const IndexDescriptor& index = *use.table->find_index(use.constraint().index);
    if (std::ranges::none_of(index.columns, is_opaque))
        return fmt::format("SELECT {0} FROM {1} GROUP BY {0} HAVING count(*) > 1 LIMIT 1", columns,
                           from);
    std::string order;
    for (const IndexColumn& column : index.columns) {
        order += (order.empty() ? "" : ", ") + quoted_name(use.table->column(column.number).name);
        if (!column.user_class) continue;
        const OperatorSpec& less =
            *TRY(strategy_operator(fmt::format("{}1", kClassStrategy), column, catalog));
        order += operand_cast(column.type, less, catalog) + " USING " +
                 exact_operator_sql(less, catalog);
    }
    // The count is named after a system column, which no key column can be.
    return fmt::format(
        "SELECT {0} FROM (SELECT {0}, count(*) OVER (ORDER BY {2} RANGE CURRENT ROW) AS cmax FROM "
        "{1}) peers WHERE cmax > 1 LIMIT 1",
        columns, from, order);
}

Status verify_unique_key(const ForeignKeyUse& use, InternalQueries& queries,
                         const FormatSettings& settings) {
    const ConstraintDescriptor& constraint = use.constraint();
    const std::string columns = quoted_names_of(*use.table, constraint.columns);
    const std::string filled = use.table->find_index(constraint.index)->nulls_not_distinct
                                   ? "true"
                                   : fmt::format("pg_catalog.num_nulls({}) = 0", columns);
    std::vector<Value> twice;
    const std::string sql = TRY(duplicated_key_query(
        use, table_name(use.table_schema, *use.table) + " WHERE " + filled, queries.catalog()));
    if (TRY(queries.inspect({use.table->oid}, sql, {}, &twice)) == 0) return {};
    return error(SqlState::kUniqueViolation, "could not create unique index \"{}\"",
                 constraint.name)
        .detail(queries.may_show(use.table->oid, constraint.columns)
                    ? fmt::format("Key ({})=({}) is duplicated.",
                                  names_of(*use.table, constraint.columns),
                                  texts_of(twice, settings))
                    : "Duplicate keys exist.")
        .table(use.table_schema, use.table->name)
        .constraint(constraint.name);
}

}  // namespace

Status check_foreign_key_lookup(const ForeignKeyUse& use, InternalQueries& queries) {
    const ConstraintDescriptor& constraint = use.constraint();
    const std::string any_key = fmt::format(
        "SELECT FROM {} WHERE pg_catalog.num_nulls({}) = 0 LIMIT 1",
        table_name(use.table_schema, *use.table), quoted_names_of(*use.table, constraint.columns));
    if (TRY(queries.inspect({use.table->oid}, any_key, {})) == 0) return {};
    const std::string lookup =
        fmt::format("SELECT {} FROM {} WHERE false FOR KEY SHARE",
                    quoted_names_of(*use.referenced, constraint.referenced_columns),
                    table_name(use.referenced_schema, *use.referenced));
    TRY(queries.run_as_owner(*use.referenced, lookup, {}));
    return {};
}

Status verify_foreign_key(const ForeignKeyUse& use, InternalQueries& queries,
                          const FormatSettings& settings) {
    const ConstraintDescriptor& constraint = use.constraint();
    if (constraint.not_enforced) return {};
    if (!constraint.operators.empty()) return verify_exclusion(use, queries, settings);
    if (constraint.kind != 'f') return verify_unique_key(use, queries, settings);
    const std::string sql = unmatched_key_query(use, "true", queries.catalog());
    std::vector<Value> missing;
    if (TRY(queries.inspect({use.table->oid, use.referenced->oid}, sql, {}, &missing)) == 0)
        return {};
    const ConstraintEvent event{ConstraintEvent::Kind::kReferencing, use, std::move(missing), {}};
    return Check{event, queries, settings}.missing();
}

}  // namespace aerolith
