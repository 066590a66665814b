#include "api/rest/embedding.h"

#include <algorithm>

#include "api/core/json.h"
#include "api/rest/codes.h"

namespace aerolith::api::rest {
namespace {

using schema::Relationship;

bool is_only_column(const schema::Columns& columns, std::string_view name) {
    return columns.size() == 1 && columns[0]->name == name;
}

bool names_relationship(const SelectItem& item, const schema::Table& source,
                        const Relationship& way) {
    const std::string &name = item.field.name, &hint = item.hint;
    const bool names_table = way.target->name == name;
    if (way.junction)
        return names_table && way.target != &source && (hint.empty() || hint == way.junction->name);
    const bool names_key =
        hint.empty() && (way.constraint == name || is_only_column(way.columns, name));
    const bool fits_hint =
        hint.empty() || way.constraint == hint || is_only_column(way.target_columns, hint);
    // In a recursive relationship the key leads to the parent, and the table leads to the children.
    if (way.target == &source) return way.is_referencing ? names_key : names_table && fits_hint;
    return (names_table && (fits_hint || is_only_column(way.columns, hint))) ||
           (names_key && !way.target->is_view);
}

std::string key_text(std::string_view name, const schema::Columns& columns) {
    std::string list;
    for (const schema::Column* column : columns) list += (list.empty() ? "" : ", ") + column->name;
    return fmt::format("{}({})", name, list);
}

std::string relationship_text(const schema::Table& source, const Relationship& way) {
    if (way.junction)
        return fmt::format("{} using {} and {}", way.junction->name,
                           key_text(way.constraint, way.junction_columns),
                           key_text(way.target_constraint, way.junction_target_columns));
    return fmt::format("{} using {} and {}", way.constraint, key_text(source.name, way.columns),
                       key_text(way.target->name, way.target_columns));
}

Error ambiguous_embedding(const schema::Table& source, std::string_view name,
                          std::span<const Relationship* const> ways) {
    constexpr std::string_view kCardinalities[] = {"many-to-one", "one-to-many", "one-to-one",
                                                   "many-to-many"};
    Json details = Json::array();
    std::string choices;
    for (const Relationship* way : ways) {
        details.items.emplace_back(Json::object()).members = {
            {"cardinality", Json::string(kCardinalities[static_cast<int>(way->kind)])},
            {"embedding", Json::string(source.name + " with " + way->target->name)},
            {"relationship", Json::string(relationship_text(source, *way))}};
        choices += fmt::format("{}'{}!{}'", choices.empty() ? "" : ", ", way->target->name,
                               way->junction ? way->junction->name : way->constraint);
    }
    return pgrst<201>(
               fmt::format(
                   "Could not embed because more than one relationship was found for '{}' and '{}'",
                   source.name, name))
        .detail(json_text(details))
        .hint(fmt::format("Try changing '{}' to one of the following: {}. Find the desired "
                          "relationship in the 'details' key.",
                          name, choices));
}

}  // namespace

Result<Embedding> find_embedding(const schema::Table* source, std::string_view source_name,
                                 const SelectItem& item, std::string_view profile) {
    const std::string& name = item.field.name;
    std::vector<const Relationship*> ways;
    if (source) {
        for (const schema::Function* function : source->computed)
            if (function->name == name && function->schema == profile && function->result_table &&
                item.hint.empty())
                return Embedding{function->result_table, function->is_single_row, nullptr,
                                 function};
        for (const Relationship& way : source->relationships)
            if (names_relationship(item, *source, way)) ways.push_back(&way);
    }
    const auto is_elsewhere = [&](const Relationship* way) {
        return way->target->schema != profile ||
               (way->junction && way->junction->schema != profile);
    };
    if (!std::ranges::all_of(ways, is_elsewhere)) std::erase_if(ways, is_elsewhere);
    if (ways.size() == 1) return Embedding{ways[0]->target, ways[0]->is_to_one(), ways[0]};
    if (!ways.empty()) return ambiguous_embedding(*source, name, ways);
    return pgrst<200>(fmt::format(
                          "Could not find a relationship between '{}' and '{}' in the schema cache",
                          source_name, name))
        .detail(fmt::format("Searched for a foreign key relationship between '{}' and '{}'{} in "
                            "the schema '{}', but no matches were found.",
                            source_name, name,
                            item.hint.empty() ? "" : " using the hint '" + item.hint + "'",
                            profile));
}

}  // namespace aerolith::api::rest
