#include "planner/from_item.h"

#include "parser/ast/expressions.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/from/from.h"
#include "planner/bind/json/json_binder.h"
#include "planner/bind/xml/xml.h"
#include "planner/deparse/json_syntax.h"
#include "planner/deparse/xml_syntax.h"
#include "planner/logical/make.h"

namespace aerolith {
namespace {

/// Returns whether `ref` is an unqualified call of `item`, without further clauses.
bool calls_from_item(const ast::FunctionRef& ref, const FromItem& item) {
    if (ref.rows_from || ref.with_ordinality || !ref.columns.empty()) return false;
    const auto* call = ref.functions.front().call->try_as<ast::FunctionCall>();
    return call && !call->name.qualified() && call->name.base() == item.name &&
           (!item.accepts || item.accepts(*call));
}

}  // namespace

std::vector<FromItem>& from_items() {
    static auto* const all = new std::vector<FromItem>{
        {"json_table", ast::TableRefKind::kJsonTable, bind_json_table, print_json_table},
        {"xmltable", ast::TableRefKind::kXmlTable, bind_xml_table, print_xml_table}};
    return *all;
}

const FromItem* find_from_item(const ast::TableRef& ref) {
    const auto* function = ref.try_as<ast::FunctionRef>();
    for (const FromItem& item : from_items())
        if (item.kind == ref.kind && (!function || calls_from_item(*function, item))) return &item;
    return nullptr;
}

std::string_view from_item_alias(const ast::TableRef& ref) {
    return ref.alias.name.empty() ? find_from_item(ref)->name : ref.alias.name;
}

Result<LogicalPtr> add_from_item(BindContext& context, const ast::TableRef& ref, LogicalPtr source,
                                 std::vector<ProjectItem> columns, TableRecord written,
                                 Scope& scope) {
    ScopeTable entry;
    entry.alias = from_item_alias(ref);
    for (const auto& [column, value] : columns)
        entry.columns.push_back({column.name, column.id, column.type});
    TRY(add_table(std::move(entry), ref.alias, scope));
    if (QueryRecord* query = context.recorder.current()) query->tables[&ref] = std::move(written);
    context.recorder.record_table(ref, scope);
    return project_above(std::move(source), std::move(columns));
}

}  // namespace aerolith
