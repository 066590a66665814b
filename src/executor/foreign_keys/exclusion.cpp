#include "executor/foreign_keys/exclusion.h"

#include <fmt/ranges.h>

#include "catalog/built_in_classes.h"
#include "catalog/class_members.h"
#include "catalog/key_equality.h"
#include "catalog/key_forms.h"
#include "catalog/partitions.h"
#include "catalog/spatial/spatial_class.h"
#include "executor/rows/table_format.h"
#include "functions/text/text_functions.h"
#include "planner/deparse/catalog_names.h"
#include "types/range/user_order.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

class Exclusion {
  public:
    Exclusion(const ForeignKeyUse& use, InternalQueries& queries, const FormatSettings& settings)
        : use_(use), queries_(queries), settings_(settings) {
        for (const IndexColumn& column : index_.columns)
            keys_.push_back(column.expression ? embedded_.embed(column.expression, use.table, "t")
                                              : quoted_name(table_.column(column.number).name));
        if (index_.predicate) predicate_ = embedded_.embed(index_.predicate, use.table, "t");
    }

    /// Computes and locks the index key of a row. Returns no values if the row cannot conflict with any other.
    Result<std::vector<Value>> claim_key(const std::vector<Value>& row) {
        std::vector<std::string> columns;
        columns.reserve(constraint_.columns.size());
        for (std::int16_t number : constraint_.columns)
            columns.push_back(fmt::format("${}{} AS {}", columns.size() + 1,
                                          collate(table_.column(number).collation),
                                          quoted_name(table_.column(number).name)));
        std::vector<Value> key;
        if (TRY(queries_.inspect({table_.oid},
                                 keys_of("", fmt::format("(SELECT {})", fmt::join(columns, ", "))),
                                 row, &key, embedded_)) == 0 ||
            (!index_.nulls_not_distinct && std::ranges::any_of(key, &Value::is_null)))
            return std::vector<Value>();
        std::string claimed = index_prefix(index_.storage);
        for (std::size_t i = 0; i < key.size(); ++i)
            if (constraint_.operators[i] == "=" && !key[i].is_null())
                append_claimed_value(index_.columns[i], key[i], claimed);
        TRY(queries_.claim(claimed));
        return key;
    }

    Result<bool> conflicts(const std::vector<Value>& row, bool needs_visible) {
        const std::vector<Value> key = TRY(claim_key(row));
        if (key.empty()) return false;
        std::string sql =
            fmt::format("SELECT 1 FROM ({}) other WHERE true", keys_of("", only_table()));
        for (std::size_t i = 0; i < key.size(); ++i)
            sql += key[i].is_null() ? fmt::format(" AND other.k{} IS NULL", i + 1)
                                    : TRY(conflicts_with(i, "$"));
        sql += " LIMIT 1";
        if (TRY(queries_.inspect({table_.oid}, sql, key, nullptr, embedded_)) == 0) return false;
        if (!needs_visible || TRY(queries_.finds_in_snapshot(table_.oid, sql, key, embedded_)))
            return true;
        return Error(SqlState::kSerializationFailure,
                     "could not serialize access due to concurrent update");
    }

    Status check(const std::vector<Value>& row) {
        std::vector<Value> key = TRY(claim_key(row));
        if (key.empty()) return {};
        std::string same;
        for (std::size_t i = 0; i < key.size(); ++i) {
            same += key[i].is_null() ? both_null(i) : is_written(i);
            if (!key[i].is_null()) same += TRY(conflicts_with(i, "$"));
        }
        return find_pair(same, std::move(key), "conflicting key value violates", "existing key");
    }

    Status verify() {
        if (constraint_.has_period) {
            const std::string sql =
                fmt::format("SELECT 1 FROM ONLY {}.{} WHERE pg_catalog.isempty({}) LIMIT 1",
                            quoted_name(use_.table_schema), quoted_name(table_.name), keys_.back());
            if (TRY(queries_.inspect({table_.oid}, sql, {})) > 0) return empty_period(use_);
        }
        // One join for each combination of NULL columns, because a join on "equal or both NULL" cannot be hashed.
        std::string nulls(keys_.size(), '0');
        while (!nulls.empty()) {
            TRY(verify_rows(nulls));
            if (!index_.nulls_not_distinct) break;
            nulls = TRY(next_null_pattern(nulls));
        }
        return {};
    }

  private:
    static std::string both_null(std::size_t column) {
        return fmt::format(" AND one.k{0} IS NULL AND other.k{0} IS NULL", column + 1);
    }

    /// Returns the table's first null pattern after `previous`, or an empty string. A null pattern has one digit for
    /// each key column, which is 1 if the column is NULL.
    Result<std::string> next_null_pattern(const std::string& previous) const {
        std::vector<std::string> digits;
        digits.reserve(keys_.size());
        for (const std::string& key : keys_)
            digits.push_back(fmt::format("CASE WHEN {} IS NULL THEN 1 ELSE 0 END", key));
        const std::string sql = fmt::format(
            "SELECT p FROM (SELECT pg_catalog.concat({}) AS p FROM {} t) patterns "
            "WHERE p OPERATOR(pg_catalog.>) '{}' ORDER BY p LIMIT 1",
            fmt::join(digits, ", "), only_table(), previous);
        std::vector<Value> found;
        std::string pattern;
        if (TRY(queries_.inspect({table_.oid}, sql, {}, &found, embedded_)) > 0)
            type_info(type_oid::kText).print(found[0].datum(), settings_, pattern);
        return pattern;
    }

    /// Checks the rows that have the null pattern `nulls` against each other.
    Status verify_rows(const std::string& nulls) const {
        std::string conflict;
        for (std::size_t i = 0; i < index_.columns.size(); ++i)
            conflict += nulls[i] == '1' ? both_null(i) : TRY(conflicts_with(i, "one.k"));
        return find_pair(conflict, {}, "could not create", "key");
    }

    std::string only_table() const {
        return fmt::format("ONLY {}.{}", quoted_name(use_.table_schema), quoted_name(table_.name));
    }

    std::string collate(const std::string& collation) const {
        return collation.empty() ? "" : collate_clause(collation, queries_.catalog());
    }

    std::string operator_at(std::size_t column, std::string_view name) const {
        const Type type = index_.columns[column].type;
        return qualified_operator(name, type, type, queries_.catalog());
    }

    /// Returns the condition that a column of the row `other` conflicts with `prefix` followed by the column's number.
    Result<std::string> conflicts_with(std::size_t column, std::string_view prefix) const {
        const std::string& entry = constraint_.operators[column];
        if (!entry.starts_with(kClassStrategy))
            return fmt::format(" AND other.k{0} {1} {2}{0}", column + 1, operator_at(column, entry),
                               prefix);
        const Catalog& catalog = queries_.catalog();
        const OperatorSpec& op = *TRY(strategy_operator(entry, index_.columns[column], catalog));
        return fmt::format(" AND other.k{0}{1} {2} {3}{0}{1}", column + 1,
                           operand_cast(index_.columns[column].type, op, catalog),
                           exact_operator_sql(op, catalog), prefix);
    }

    /// Returns the condition that a column of the row `one` has the written value.
    std::string is_written(std::size_t column) const {
        // A class may distinguish values that the type's own equality, if there is one, does not.
        if (constraint_.operators[column].starts_with(kClassStrategy))
            return fmt::format(" AND pg_catalog.record_image_eq(ROW(one.k{0}), ROW(${0}))",
                               column + 1);
        const SpatialClass* spatial = spatial_class_of(index_.columns[column].type.oid);
        return fmt::format(" AND one.k{0} {1} ${0}", column + 1,
                           operator_at(column, spatial ? spatial->same : "="));
    }

    /// Returns a query that selects the index columns as k1, k2, ...
    std::string keys_of(std::string_view first, const std::string& from) const {
        std::vector<std::string> keys;
        keys.reserve(index_.columns.size());
        for (const std::string& key : keys_)
            keys.push_back(fmt::format("({}){} AS k{}", key,
                                       collate(index_.columns[keys.size()].collation),
                                       keys.size() + 1));
        return fmt::format("SELECT {}{} FROM {} t WHERE {}", first, fmt::join(keys, ", "), from,
                           predicate_);
    }

    Status find_pair(const std::string& conditions, std::vector<Value> parameters,
                     std::string_view failure, std::string_view other) const {
        const std::string rows = keys_of("ctid AS place, ", only_table());
        const std::string sql = fmt::format(
            "SELECT * FROM ({0}) one, ({0}) other WHERE one.place <> other.place{1} LIMIT 1", rows,
            conditions);
        std::vector<Value> pair;
        if (TRY(queries_.inspect({table_.oid}, sql, std::move(parameters), &pair, embedded_)) == 0)
            return {};
        const std::size_t width = pair.size() / 2;
        const std::string first = TRY(shown(std::span(pair).first(width).subspan(1)));
        const std::string second = TRY(shown(std::span(pair).last(width - 1)));
        return error(SqlState::kExclusionViolation, "{} exclusion constraint \"{}\"", failure,
                     constraint_.name)
            .detail(fmt::format("Key{} conflicts with {}{}.", first, other, second))
            .table(use_.table_schema, table_.name)
            .constraint(constraint_.name);
    }

    Result<std::string> shown(std::span<const Value> key) const {
        if (!queries_.may_show(table_.oid, constraint_.columns)) return std::string();
        std::vector<std::string> names, texts(key.size());
        for (std::size_t i = 0; i < key.size(); ++i) {
            names.push_back(TRY(queries_.describe_key(index_.columns[i], table_)));
            if (key[i].is_null())
                texts[i] = "null";
            else
                type_info(key[i].type().oid).print(key[i].datum(), settings_, texts[i]);
        }
        return fmt::format(" ({})=({})", fmt::join(names, ", "), fmt::join(texts, ", "));
    }

    const ForeignKeyUse& use_;
    InternalQueries& queries_;
    const FormatSettings& settings_;
    const RelationDescriptor& table_ = *use_.table;
    const ConstraintDescriptor& constraint_ = use_.constraint();
    const IndexDescriptor& index_ = *table_.find_index(constraint_.index);
    EmbeddedExpressions embedded_;
    std::vector<std::string> keys_;
    std::string predicate_ = "true";
};

}  // namespace

void append_claimed_value(const IndexColumn& column, const Value& value, std::string& key) {
    if (is_opaque(column) || contains_user_order(column.type.oid)) return;
    if (column.form == IndexColumn::Form::kComparisonKey)
        append_formed_key(column, value.datum(), key);
    else if (type_info(value.type().oid).encode_key)
        append_key_value(value.type().oid, value.datum(), key);
}

bool is_empty_period(const Value& period) {
    if (period.is_null()) return false;
    std::string text = printed_text(period, FormatSettings());
    return text == "empty" || text == "{}";
}

Error empty_period(const ForeignKeyUse& use) {
    return error(SqlState::kCheckViolation,
                 "empty WITHOUT OVERLAPS value found in column \"{}\" in relation \"{}\"",
                 use.table->column(use.constraint().columns.back()).name, use.table->name);
}

Status check_exclusion(const ForeignKeyUse& use, const std::vector<Value>& row,
                       InternalQueries& queries, const FormatSettings& settings) {
    return Exclusion(use, queries, settings).check(row);
}

Result<bool> has_exclusion_conflict(const ForeignKeyUse& use, const std::vector<Value>& row,
                                    bool needs_visible, InternalQueries& queries,
                                    const FormatSettings& settings) {
    bool found = false;
    const auto search = [&]() -> Status {
        found = TRY(Exclusion(use, queries, settings).conflicts(row, needs_visible));
        return {};
    };
    TRY(queries.with_hidden_keys(*use.table, *use.table->find_index(use.constraint().index),
                                 search));
    return found;
}

Status verify_exclusion(const ForeignKeyUse& use, InternalQueries& queries,
                        const FormatSettings& settings) {
    return Exclusion(use, queries, settings).verify();
}

Result<const OperatorSpec*> strategy_operator(std::string_view entry, const IndexColumn& column,
                                              const Catalog& catalog) {
    const auto chosen = operator_class_by_oid(column.user_class, catalog);
    ASSERT(chosen);
    const int strategy = std::stoi(std::string(entry.substr(kClassStrategy.size())));
    if (const OperatorSpec* op = class_operator(*chosen, strategy, catalog)) return op;
    return error(SqlState::kUndefinedFunction,
                 "operator {} of operator class \"{}\", which a constraint uses, does not exist",
                 strategy, chosen->name);
}

std::string exact_operator_sql(const OperatorSpec& op, const Catalog& catalog) {
    const auto user_defined = catalog.operators().find(op.oid);
    const Oid schema = user_defined ? user_defined->descriptor.schema : kPgCatalogSchema;
    return fmt::format("OPERATOR({}.{})", quoted_name(catalog.schema(schema)->name), op.name);
}

std::string operand_cast(Type type, const OperatorSpec& op, const Catalog& catalog) {
    if (op.left == type.oid || type_info(op.left).kind == 'p') return "";
    return "::" + CatalogNames{catalog, {}}.type({op.left});
}

}  // namespace aerolith
