#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "api/core/sql.h"
#include "common/result.h"

namespace aerolith::api::rest {

/// One arrow of a JSON path.
struct PathStep {
    std::string key;
    std::optional<std::int32_t> index;  ///< set if `key` is an unquoted integer
    bool as_text = false;               ///< ->> instead of ->
};

/// A column or computed field, with an optional JSON path.
struct Field {
    std::string name;
    std::vector<PathStep> path;
};

struct FilterOperator {
    enum class Kind : std::uint8_t { kPlain, kQuantifiable, kLike, kIn, kIs, kTextSearch };
    std::string_view name;
    SqlText
        sql;  ///< the infix operator; for kIs the whole test; for kTextSearch the query's constructor
    Kind kind = Kind::kPlain;
};

/// A comparison, or a conjunction or disjunction of conditions.
struct Condition {
    bool is_negated = false;
    const FilterOperator* comparison = nullptr;  ///< null if the condition has `operands`
    Field field;
    std::string modifier;  ///< "any", "all", a text search configuration, or empty
    std::string value;     ///< in the text format of SQL
    bool is_disjunction = false;
    std::vector<Condition> operands;
};

struct OrderTerm {
    std::string resource;  ///< the embedded resource that has the field, if any
    Field field;
    bool is_descending = false;
    std::optional<bool> nulls_first;
};

struct RowRange {
    std::int64_t offset = 0;
    std::optional<std::int64_t> limit;

    bool is_everything() const { return offset == 0 && !limit; }
};

struct SelectItem;

/// The query parameters that apply to the requested resource, or to one that is embedded.
struct Selection {
    std::vector<SelectItem> items;
    std::vector<Condition> conditions;
    std::vector<OrderTerm> order;
    RowRange range;

    /// Returns the position in `items` of the embedded resource with this alias or else this name, or nullopt.
    std::optional<std::size_t> find_embedded(std::string_view name) const;
    /// Does the same, but fails with PGRST108 instead of returning nullopt.
    Result<std::size_t> require_embedded(std::string_view name) const;
};

struct SelectItem {
    enum class Kind : std::uint8_t { kStar, kField, kEmbedded };
    Kind kind = Kind::kStar;
    std::string alias;
    Field field;  ///< also names an embedded resource; has no name in count()
    std::string cast, aggregate, aggregate_cast;
    // Only for kEmbedded:
    std::string hint;
    bool is_inner = false, is_spread = false;
    Selection selection;

    /// Returns the name of the item in the response.
    const std::string& output_name() const;
};

/// A query string in PostgREST's syntax.
struct Query {
    Selection root;
    std::vector<std::string> columns, on_conflict;
    std::vector<std::pair<std::string, std::string>> arguments;  ///< of a function
};

/// Parses decoded query parameters. If `takes_arguments`, a parameter that is not a filter is a function argument.
/// Fails with PGRST100 and a position in the parameter, PGRST103, PGRST108, or 54001 for excessive nesting.
Result<Query> parse_query(std::span<const std::pair<std::string, std::string>> parameters,
                          bool takes_arguments);

}  // namespace aerolith::api::rest
