// Chooses the printed names of tables and columns. After a rename or a new column, the names in a
// tree can be ambiguous or no longer match across USING; aliases then restore the meaning.
#include "common/clip_text.h"
#include "planner/deparse/deparser.h"

namespace aerolith {
namespace {

/// Adds `name` to `taken`, with a numeric suffix if it is there already. Returns the result.
std::string take_unique(const std::string& name, std::set<std::string>& taken) {
    constexpr std::size_t kMaxNameBytes = 63;
    std::string unique = name;
    for (int i = 1; !taken.insert(unique).second; ++i) {
        const std::string suffix = fmt::format("_{}", i);
        unique = std::string(clip_text(name, kMaxNameBytes - suffix.size())) + suffix;
    }
    return unique;
}

}  // namespace

/// Chooses aliases that are unique within this query and the enclosing queries.
void Deparser::name_tables(const QueryRecord& query) {
    UsingNames used;
    // A computed column of USING is printed without a table, so it must be unique in FROM.
    for (const auto& [ref, table] : query.tables)
        for (const TableRecord::Merged& merged : table.merged)
            if (merged.is_computed) used.reserved.insert(merged.name);
    if (query.change) name_table(query, query.change->target, used);
    if (query.change && query.tables.contains(&query.change->excluded))
        name_table(query, query.change->excluded, used);
    for (const ast::TableRef* ref : query.syntax->from) name_table(query, *ref, used);
    if (query.change)
        for (const ast::RelationRef& version : query.change->versions)
            name_table(query, version, {});
}

void Deparser::name_table(const QueryRecord& query, const ast::TableRef& ref, UsingNames used) {
    const auto found = query.tables.find(&ref);
    const auto* join = ref.try_as<ast::JoinRef>();
    if (join) {
        UsingNames inner = join->alias.columns.empty() ? used : UsingNames();
        if (found != query.tables.end()) {
            for (const TableRecord::Merged& merged : found->second.merged) {
                inner.reserved.insert(merged.name);
                for (ColumnId id : merged.columns) inner.of_columns[id] = merged.name;
            }
        }
        name_table(query, *join->left, inner);
        name_table(query, *join->right, inner);
        if (join->alias.name.empty()) return;
        // Inside the parentheses of an aliased join, tables keep their own names.
        inner_labels_[&ref] = labels_;
        if (join->alias.columns.empty()) used = std::move(inner);
    }
    if (found == query.tables.end()) return;
    aliases_[&found->second] = choose_alias(found->second, ref);
    name_columns(found->second, join != nullptr, used);
}

std::string Deparser::choose_alias(const TableRecord& table, const ast::TableRef& ref) {
    std::string alias(ref.alias.name);
    if (alias.empty() && table.relation != kInvalidOid)
        alias = names_.bare_relation(table.relation);
    if (alias.empty() && ref.is<ast::SubqueryRef>()) alias = "unnamed_subquery";
    if (const Routine* routine = table.functions.empty() || !table.functions[0].function
                                     ? nullptr
                                     : table.functions[0].function->routine;
        alias.empty() && routine)
        alias = routine->descriptor.name;
    return take_unique(alias.empty() ? table.alias : alias, taken_);
}

void Deparser::name_columns(const TableRecord& table, bool is_join, const UsingNames& used) {
    std::set<std::string> taken = used.reserved;
    for (const TableRecord::Column& column : table.columns) {
        const auto inner = is_join ? labels_.find(column.id) : labels_.end();
        const std::string own = inner != labels_.end() ? inner->second.column : column.name;
        const auto merged = used.of_columns.find(column.id);
        // A computed USING column has an ID of its own in the join's alias.
        const bool is_computed = is_join && inner == labels_.end() &&
                                 (column.alias.empty() || column.alias == own) &&
                                 used.reserved.contains(own);
        std::string name = merged != used.of_columns.end() ? merged->second
                           : is_computed
                               ? own
                               : take_unique(column.alias.empty() ? own : column.alias, taken);
        if (name != own) with_renamed_columns_.insert(&table);
        labels_[column.id] = {aliases_[&table], std::move(name), false, table.alias};
    }
}

}  // namespace aerolith
