#include "api/rest/query.h"

#include "api/rest/codes.h"
#include "api/rest/filter_parser.h"
#include "api/rest/scanner.h"
#include "api/rest/select_parser.h"
#include "api/rest/text.h"

namespace aerolith::api::rest {
namespace {

/// The name of a query parameter, such as "films.roles.order".
struct ParameterKey {
    std::vector<std::string> resources;
    Field field;
    bool is_quoted = false;  ///< quotes turn a reserved word into a column name

    bool is(std::string_view word) const {
        return !is_quoted && field.path.empty() && field.name == word;
    }
};

Result<ParameterKey> parse_key(std::string_view text) {
    Scanner in("tree path", text);
    ParameterKey key;
    key.is_quoted = text.ends_with('"');
    key.field = TRY(in.field());
    while (key.field.path.empty() && in.accept(".")) {
        key.resources.push_back(std::move(key.field.name));
        key.field = TRY(in.field());
    }
    TRY(in.expect_end());
    return key;
}

Result<std::int64_t> parse_row_count(std::string_view subject, std::string_view text) {
    const std::optional<std::int64_t> count = exact_number(text);
    if (!count) return Scanner(subject, text).unexpected("an integer");
    if (*count >= 0) return *count;
    return pgrst<103>("Requested range not satisfiable")
        .detail(fmt::format("{} should be greater than or equal to zero.", subject));
}

Status add_parameter(std::string_view name, std::string_view value, bool takes_arguments,
                     Query& query) {
    ParameterKey key = TRY(parse_key(name));
    const bool is_logic = key.is("and") || key.is("or");
    const bool is_negated = is_logic && !key.resources.empty() && key.resources.back() == "not";
    if (is_negated) key.resources.pop_back();
    Selection* target = &query.root;
    for (const std::string& resource : key.resources)
        target = &target->items[TRY(target->require_embedded(resource))].selection;

    if (is_logic) {
        Condition tree{.is_negated = is_negated, .is_disjunction = key.is("or")};
        tree.operands = TRY(parse_logic_tree(value));
        target->conditions.push_back(std::move(tree));
    } else if (key.is("order")) {
        for (OrderTerm& term : TRY(parse_order(value))) target->order.push_back(std::move(term));
    } else if (key.is("limit")) {
        target->range.limit = TRY(parse_row_count("Limit", value));
    } else if (key.is("offset")) {
        target->range.offset = TRY(parse_row_count("Offset", value));
    } else if (Result<Condition> filter = parse_filter(value)) {
        filter->field = std::move(key.field);
        target->conditions.push_back(std::move(*filter));
    } else if (takes_arguments && key.resources.empty() && key.field.path.empty()) {
        query.arguments.emplace_back(key.field.name, value);
    } else {
        return filter.take_error();
    }
    return {};
}

}  // namespace

std::optional<std::size_t> Selection::find_embedded(std::string_view name) const {
    std::optional<std::size_t> by_name;
    for (std::size_t at = 0; at < items.size(); ++at) {
        if (items[at].kind != SelectItem::Kind::kEmbedded) continue;
        if (items[at].output_name() == name) return at;
        if (!by_name && items[at].field.name == name) by_name = at;
    }
    return by_name;
}

Result<std::size_t> Selection::require_embedded(std::string_view name) const {
    if (const std::optional<std::size_t> at = find_embedded(name)) return *at;
    return pgrst<108>(fmt::format("'{}' is not an embedded resource in this request", name))
        .hint(fmt::format("Verify that '{}' is included in the 'select' query parameter.", name));
}

const std::string& SelectItem::output_name() const {
    if (!alias.empty()) return alias;
    if (!aggregate.empty()) return aggregate;
    for (auto step = field.path.rbegin(); step != field.path.rend(); ++step)
        if (!step->index && !step->key.empty()) return step->key;
    return field.name;
}

Result<Query> parse_query(std::span<const std::pair<std::string, std::string>> parameters,
                          bool takes_arguments) {
    Query query;
    query.root.items.emplace_back();
    for (const auto& [name, value] : parameters)
        if (name == "select" && !value.empty()) query.root.items = TRY(parse_select(value));
    for (const auto& [name, value] : parameters) {
        if (name == "select" || (name.empty() && value.empty())) continue;
        if (name == "columns")
            query.columns = TRY(parse_names(value));
        else if (name == "on_conflict")
            query.on_conflict = TRY(parse_names(value));
        else
            TRY(add_parameter(name, value, takes_arguments, query));
    }
    return query;
}

}  // namespace aerolith::api::rest
