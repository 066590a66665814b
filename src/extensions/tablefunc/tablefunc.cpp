// The tablefunc extension (PostgreSQL manual, F.43). Its queries run as the calling role.
#include <cmath>
#include <map>
#include <numbers>
#include <set>

#include "extensions/support/definitions.h"
#include "functions/set/value_rows.h"
#include "functions/text/text_functions.h"

namespace aerolith {
namespace tablefunc {
namespace {

using Cell = std::optional<std::string>;
using Columns = std::span<const Type>;

Error invalid_return_type(std::string detail, SqlState state = SqlState::kDatatypeMismatch) {
    return Error(state, "invalid return type").detail(std::move(detail));
}

Error invalid_source() {
    return Error(SqlState::kInvalidParameterValue, "invalid source data SQL statement")
        .detail("The provided SQL must return 3 columns: rowid, category, and values.");
}

Status add_row(const std::vector<Cell>& cells, Columns columns, EvalContext& context,
               PendingRows& rows) {
    std::vector<Value>& row = rows.emplace_back();
    for (std::size_t i = 0; i < columns.size(); ++i)
        row.push_back(TRY(parsed_value(i < cells.size() ? cells[i] : Cell(), columns[i], context)));
    return {};
}

/// Adds one row for each run of source rows with the same first column. `place` copies a source row into the cells.
Status pivot(const PendingRows& source, Columns columns, EvalContext& context, PendingRows& rows,
             auto place) {
    for (auto row = source.begin(); row != source.end();) {
        std::vector<Cell> cells{printed_value(row->front(), context)};
        do place(*row, cells);
        while (++row != source.end() && printed_value(row->front(), context) == cells[0]);
        TRY(add_row(cells, columns, context, rows));
    }
    return {};
}

Status crosstab(EvalContext& context, std::span<const Value> arguments, Columns columns,
                PendingRows& rows) {
    const PendingRows source = TRY(query_rows(context, arguments[0].as<std::string_view>()));
    if (source.empty()) return {};
    if (source[0].size() != 3) return invalid_source();
    if (columns.size() > 1 && columns[0].oid != source[0][0].type().oid)
        return invalid_return_type("SQL rowid datatype does not match return rowid datatype.");
    if (columns.size() < 2 || std::ranges::any_of(columns.subspan(1), [&](Type type) {
            return type.oid != source[0][2].type().oid;
        }))
        return Error(SqlState::kSyntaxError, "return and sql tuple descriptions are incompatible");
    return pivot(source, columns, context, rows,
                 [&](const std::vector<Value>& row, std::vector<Cell>& cells) {
                     cells.push_back(printed_value(row[2], context));
                 });
}

Status crosstab_by_category(EvalContext& context, std::span<const Value> arguments, Columns columns,
                            PendingRows& rows) {
    constexpr char kNoCategories[] =
        "provided \"categories\" SQL must return 1 column of at least one row";
    std::map<Cell, std::size_t> categories;
    for (const std::vector<Value>& row :
         TRY(query_rows(context, arguments[1].as<std::string_view>()))) {
        if (row.size() != 1) return Error(SqlState::kSyntaxError, kNoCategories);
        if (row[0].is_null())
            return Error(SqlState::kSyntaxError,
                         "provided \"categories\" SQL must not return NULL values");
        if (!categories.try_emplace(printed_value(row[0], context), categories.size()).second)
            return Error(SqlState::kDuplicateObject, "duplicate category name");
    }
    const PendingRows source = TRY(query_rows(context, arguments[0].as<std::string_view>()));
    if (source.empty()) return {};
    if (categories.empty()) return Error(SqlState::kSyntaxError, kNoCategories);
    if (source[0].size() < 3) return invalid_source();
    const std::size_t leading = source[0].size() - 2;
    if (leading + categories.size() != columns.size())
        return invalid_return_type(
            fmt::format("Query-specified return tuple has {} columns but crosstab returns {}.",
                        columns.size(), leading + categories.size()),
            SqlState::kSyntaxError);
    return pivot(source, columns, context, rows,
                 [&](const std::vector<Value>& row, std::vector<Cell>& cells) {
                     while (cells.size() < leading)
                         cells.push_back(printed_value(row[cells.size()], context));
                     cells.resize(columns.size());
                     if (const auto found = categories.find(printed_value(row[leading], context));
                         found != categories.end())
                         cells[leading + found->second] = printed_value(row.back(), context);
                 });
}

Status check_tree_columns(Columns columns, bool has_branch, bool has_position) {
    if (columns.size() != 3u + has_branch + has_position)
        return invalid_return_type("Query-specified return tuple has wrong number of columns.");
    if (columns[0].oid != columns[1].oid)
        return invalid_return_type("First two columns must be the same type.");
    if (columns[2].oid != type_oid::kInt4)
        return invalid_return_type("Third column must be type integer.");
    if (has_branch && columns[3].oid != type_oid::kText)
        return invalid_return_type("Fourth column must be type text.");
    if (has_position && columns.back().oid != type_oid::kInt4)
        return invalid_return_type("Last column must be type integer.");
    return {};
}

Status check_child_row(const std::vector<Value>& row, Columns columns) {
    if (row.size() < 2) return invalid_return_type("Query must return at least two columns.");
    for (std::size_t i = 0; i < 2; ++i)
        if (row[i].type().oid != columns[i].oid)
            return invalid_return_type(
                fmt::format("SQL {0} field type {1} does not match return {0} field type {2}.",
                            i == 0 ? "key" : "parent key", format_type(columns[i]),
                            format_type(row[i].type())));
    return {};
}

/// Walks a tree depth first. The arguments are the table, the key, the parent key, the sort key if `is_ordered`, the
/// first key, the maximum depth and optionally the delimiter of the branch. As in PostgreSQL, the names are SQL text.
template <bool is_ordered>
Status connect_by(EvalContext& context, std::span<const Value> arguments, Columns columns,
                  PendingRows& rows) {
    const auto text = [&](std::size_t at) {
        return std::string(arguments[at].as<std::string_view>());
    };
    const auto max_depth = arguments[4 + is_ordered].template as<std::int32_t>();
    const bool has_branch = arguments.size() == 6u + is_ordered;
    TRY(check_tree_columns(columns, has_branch, is_ordered));
    struct Node {
        Cell key, parent;
        std::int32_t level;
    };
    std::vector<std::string> branch;
    for (std::vector<Node> pending{{text(3 + is_ordered), {}, 0}}; !pending.empty();) {
        const Node node = std::move(pending.back());
        pending.pop_back();
        branch.resize(static_cast<std::size_t>(node.level));
        if (node.key && std::ranges::count(branch, *node.key) > 0)
            return Error(SqlState::kInvalidRecursion, "infinite recursion detected");
        if (node.key) branch.push_back(*node.key);
        std::vector<Cell> cells{node.key, node.parent, std::to_string(node.level)};
        if (has_branch) cells.emplace_back(fmt::to_string(fmt::join(branch, text(5 + is_ordered))));
        if (is_ordered) cells.emplace_back(std::to_string(rows.size() + 1));
        TRY(add_row(cells, columns, context, rows));
        if (!node.key || (max_depth > 0 && node.level >= max_depth)) continue;
        std::string literal;
        quote_literal(*node.key, literal);
        const std::string sql =
            fmt::format("SELECT {1}, {2} FROM {0} WHERE {2} = {3} AND {1} <> {2}{4}", text(0),
                        text(1), text(2), literal, is_ordered ? " ORDER BY " + text(3) : "");
        for (PendingRows children = TRY(query_rows(context, sql)); !children.empty();
             children.pop_back()) {
            const std::vector<Value>& child = children.back();
            TRY(check_child_row(child, columns));
            pending.push_back({printed_value(child[0], context), printed_value(child[1], context),
                               node.level + 1});
        }
    }
    return {};
}

/// Calls `compute` once the result columns are known.
template <auto compute>
Result<std::unique_ptr<SetSource>> deferred(EvalContext&, std::span<const Value> arguments) {
    return produced_rows(
        [kept = std::vector(arguments.begin(), arguments.end())](
            EvalContext& context, Columns columns, PendingRows& rows) -> Result<bool> {
            TRY(compute(context, kept, columns, rows));
            return false;
        });
}

/// Uses the Box-Muller transform.
Result<std::unique_ptr<SetSource>> normal_random(EvalContext&, std::span<const Value> arguments) {
    auto left = arguments[0].as<std::int32_t>();
    if (left < 0)
        return Error(SqlState::kInvalidParameterValue, "number of rows cannot be negative");
    const double mean = arguments[1].as<double>(), deviation = arguments[2].as<double>();
    return produced_rows([=](EvalContext& context, Columns columns,
                             PendingRows& rows) mutable -> Result<bool> {
        for (; left > 0 && rows.size() < kVectorSize; --left) {
            const double radius = std::sqrt(-2 * std::log(1 - context.random()));
            rows.push_back({Value::of(
                columns[0],
                mean + deviation * radius * std::cos(2 * std::numbers::pi * context.random()))});
        }
        return left > 0;
    });
}

}  // namespace
}  // namespace tablefunc

BuiltInExtension tablefunc_extension() {
    using namespace tablefunc;
    BuiltInExtension extension{"tablefunc", "1.0", extension_comment::tablefunc};
    extension.functions = {set_function("normal_rand(int4, float8, float8) -> setof float8",
                                        normal_random, NativeFunction::kVolatile)};
    const auto add = [&](std::string declaration, decltype(SetFunctionSpec::open) open) {
        extension.functions.push_back(
            set_function(std::move(declaration), open, NativeFunction::kStable));
    };
    add("crosstab(text) -> setof record", deferred<crosstab>);
    add("crosstab(text, int4) -> setof record", deferred<crosstab>);
    add("crosstab(text, text) -> setof record", deferred<crosstab_by_category>);
    add("connectby(text, text, text, text, int4) -> setof record", deferred<connect_by<false>>);
    add("connectby(text, text, text, text, int4, text) -> setof record",
        deferred<connect_by<false>>);
    add("connectby(text, text, text, text, text, int4) -> setof record",
        deferred<connect_by<true>>);
    add("connectby(text, text, text, text, text, int4, text) -> setof record",
        deferred<connect_by<true>>);
    std::string fields = "row_name text, category_1 text";
    for (int count = 2; count <= 4; ++count) {
        fields += fmt::format(", category_{} text", count);
        extension.prologue +=
            fmt::format("CREATE TYPE tablefunc_crosstab_{} AS ({});", count, fields);
        add(fmt::format("crosstab{0}(text) -> setof tablefunc_crosstab_{0}", count),
            deferred<crosstab>);
    }
    return extension;
}

}  // namespace aerolith
