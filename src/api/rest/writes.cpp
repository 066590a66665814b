#include "api/rest/writes.h"

#include <algorithm>
#include <unordered_map>

#include "api/rest/codes.h"

namespace aerolith::api::rest {
namespace {

constexpr std::size_t kMaxListedValues = 50'000;

Result<schema::Columns> named_columns(const schema::Table& table, const auto& names) {
    schema::Columns columns;
    for (const std::string& name : names) {
        columns.push_back(table.find_column(name));
        if (!columns.back())
            return pgrst<204>(fmt::format(
                "Could not find the '{}' column of '{}' in the schema cache", name, table.name));
    }
    return columns;
}

/// Finds the members of a row in constant time. Of duplicates, the last one counts.
class RowMembers {
  public:
    explicit RowMembers(const Json& row) {
        for (const JsonMember& member : row.members) members_[member.first] = &member.second;
    }
    const Json* find(std::string_view name) const {
        const auto found = members_.find(name);
        return found == members_.end() ? nullptr : found->second;
    }

  private:
    std::unordered_map<std::string_view, const Json*> members_;
};

Sql name_list(const schema::Columns& columns) {
    Sql list;
    for (const schema::Column* column : columns) list.separate(", ").name(column->name);
    return list;
}

class WriteBuilder {
  public:
    WriteBuilder(const Operation& operation, schema::Columns columns, ReadBuilder& reads)
        : operation_(operation),
          table_(*operation.table),
          root_(operation.query.root),
          rows_(operation.payload.rows.items),
          columns_(std::move(columns)),
          uses_defaults_(operation.preferences["missing"] == "default"),
          reads_(reads),
          target_(Source::of(table_, std::string(kWriteAlias))) {}

    Result<Sql> insert() const {
        Sql sql = insert_into();
        if (!columns_.empty() && (rows_.size() == 1 || needs_defaults()))
            sql.add(TRY(listed_rows()));
        else
            sql.add(unpacked_rows());
        const std::string_view resolution = operation_.preferences["resolution"];
        if (resolution.empty()) return sql;
        const schema::Columns key = TRY(named_columns(table_, operation_.query.on_conflict));
        return sql.add(
            on_conflict(key.empty() ? table_.primary_key : key, resolution == "merge-duplicates"));
    }

    Result<Sql> put() {
        if (!root_.range.is_everything())
            return pgrst<114>("limit/offset querystring parameters are not allowed for PUT");
        if (!filters_primary_key())
            return pgrst<105>(
                "Filters must include all and only primary key columns with 'eq' operators");
        if (rows_.size() != 1) return primary_key_mismatch();
        Source body = Source::of(table_, "body");
        Sql matches;
        for (const Condition& filter : root_.conditions) {
            if (!operation_.payload.keys.contains(filter.field.name)) return primary_key_mismatch();
            matches.separate(" AND ").add(TRY(body.comparison(filter)));
        }
        return compose("{} SELECT * FROM ({}) AS body WHERE {}{}", insert_into(), unpacked_rows(),
                       matches, on_conflict(table_.primary_key, true));
    }

    Result<Sql> update() {
        if (rows_.size() > 1) return pgrst<102>("The body of PATCH must be one object");
        const Sql rows = TRY(where());
        if (rows_.empty() || columns_.empty()) return Sql();
        const RowMembers members(rows_[0]);
        Sql assignments;
        for (const schema::Column* column : columns_)
            assignments.separate(", ").name(column->name).add(" = ").add(value(members, *column));
        return Sql("UPDATE ").add(target_.item()).add(" SET ").add(assignments).add(rows);
    }

    Result<Sql> remove() {
        const Sql rows = TRY(where());
        return Sql("DELETE FROM ").add(target_.item()).add(rows);
    }

  private:
    Sql insert_into() const {
        Sql sql = Sql("INSERT INTO ").add(target_.item());
        if (!columns_.empty()) sql.add(" (").add(name_list(columns_)).add(")");
        return sql;
    }

    Sql value(const RowMembers& row, const schema::Column& column) const {
        const Json* given = row.find(column.name);
        if (!given && uses_defaults_) return Sql("DEFAULT");
        if (!column.type->from_json)
            return value_sql(given, *column.type, operation_.payload.is_text);
        const schema::DataType json{.kind = schema::DataType::Kind::kJson};
        return converted(column.type->from_json, value_sql(given, json, false).add("::json"));
    }

    bool needs_defaults() const {
        if (!uses_defaults_) return false;
        for (const Json& row : rows_) {
            const RowMembers members(row);
            for (const schema::Column* column : columns_)
                if ((column->has_default || table_.is_view) && !members.find(column->name))
                    return true;
        }
        return false;
    }

    /// Returns the rows as VALUES, the only form that can contain DEFAULT.
    Result<Sql> listed_rows() const {
        if (rows_.size() * columns_.size() > kMaxListedValues)
            return error(SqlState::kProgramLimitExceeded,
                         "cannot insert more than {} values with missing=default", kMaxListedValues)
                .hint("Send fewer rows, or rows that all have the same keys.");
        Sql list;
        for (const Json& row : rows_) {
            const RowMembers members(row);
            Sql values;
            for (const schema::Column* column : columns_)
                values.separate(", ").add(value(members, *column));
            list.separate(", ").add("(").add(values).add(")");
        }
        return Sql(" VALUES ").add(list);
    }

    /// Returns the rows as a query over one JSON parameter, whose text does not depend on their number.
    Sql unpacked_rows() const {
        const Sql json = Sql().parameter(json_text(operation_.payload.rows));
        if (columns_.empty())
            return Sql(" SELECT FROM pg_catalog.json_array_elements(").add(json).add(")");
        Sql values, definitions;
        for (const schema::Column* column : columns_) {
            Sql type = type_sql(*column->type);
            values.separate(", ").add(
                converted(column->type->from_json, Sql().name("body", column->name)));
            if (column->type->from_json) {
                type = Sql("json");
            } else if (operation_.payload.is_text &&
                       column->type->kind == schema::DataType::Kind::kJson) {
                values.add("::").add(type);
                type = Sql("text");
            }
            values.add(" AS ").name(column->name);
            definitions.separate(", ").name(column->name).add(" ").add(type);
        }
        return compose(" SELECT {} FROM pg_catalog.json_to_recordset({}) AS body({})", values, json,
                       definitions);
    }

    Sql on_conflict(const schema::Columns& key, bool merges) const {
        if (key.empty()) return Sql(" ON CONFLICT DO NOTHING");
        Sql sql = Sql(" ON CONFLICT (").add(name_list(key)), assignments;
        if (!merges || columns_.empty()) return sql.add(") DO NOTHING");
        for (const schema::Column* column : columns_)
            assignments.separate(", ").name(column->name).add(" = ").name("excluded", column->name);
        // RETURNING xmax would also reveal an update, but not through a view or with column privileges.
        return sql.add(") DO UPDATE SET ")
            .add(assignments)
            .add(
                " WHERE pg_catalog.set_config('pgrst.updated', (pg_catalog.concat('0', "
                "pg_catalog.current_setting('pgrst.updated', true))::bigint + 1)::text, true) <> "
                "''");
    }

    bool filters_primary_key() const {
        schema::Columns filtered;
        for (const Condition& filter : root_.conditions) {
            if (!filter.comparison || filter.comparison->name != "eq" || filter.is_negated ||
                !filter.modifier.empty() || !filter.field.path.empty())
                return false;
            filtered.push_back(table_.find_column(filter.field.name));
        }
        return !filtered.empty() && std::ranges::is_permutation(filtered, table_.primary_key);
    }

    /// Returns the conditions that choose the rows to change. Unlike in a read, `select` cannot alter their meaning:
    /// !inner has no effect, and an embedded resource does not hide a column of the same name.
    Result<Sql> filters() {
        Selection selection = root_;
        for (SelectItem& item : selection.items) {
            if (item.is_inner && selection.conditions.empty())
                return pgrst<127>("Cannot use !inner to choose the rows to change")
                    .hint("Give the resource an alias, and add the filter alias=not.is.null.");
            item.is_inner = false;
        }
        std::erase_if(selection.items, [&](const SelectItem& item) {
            return table_.find_column(item.output_name()) != nullptr;
        });
        return reads_.where(target_, selection);
    }

    Result<Sql> where() {
        Sql conditions = TRY(filters());
        if (root_.range.is_everything()) return clause(" WHERE ", conditions);
        if (!table_.has_unique_key)
            return pgrst<109>(fmt::format("Cannot limit a change to '{}', which has no primary key",
                                          table_.name));
        // The conditions also stay outside the subquery, where they are rechecked after a concurrent update.
        const Sql key = name_list(table_.primary_key);
        Sql order = TRY(reads_.order(target_, root_));
        const Sql page = compose("SELECT {} FROM {}{} ORDER BY {}{}", key, target_.item(),
                                 clause(" WHERE ", conditions), order.separate(", ").add(key),
                                 range_sql(root_.range));
        return compose(" WHERE {}({}) IN ({})", conditions.separate(" AND "), key, page);
    }

    const Operation& operation_;
    const schema::Table& table_;
    const Selection& root_;
    const std::vector<Json>& rows_;
    const schema::Columns columns_;
    const bool uses_defaults_;
    ReadBuilder& reads_;
    Source target_;
};

}  // namespace

Error primary_key_mismatch() {
    return pgrst<115>("Payload values do not match URL in primary key column(s)");
}

Result<Sql> write_sql(const Operation& operation, ReadBuilder& reads) {
    WriteBuilder builder(operation, TRY(named_columns(*operation.table, operation.payload.keys)),
                         reads);
    if (operation.kind == Operation::Kind::kInsert) return builder.insert();
    if (operation.kind == Operation::Kind::kPut) return builder.put();
    return operation.kind == Operation::Kind::kUpdate ? builder.update() : builder.remove();
}

}  // namespace aerolith::api::rest
