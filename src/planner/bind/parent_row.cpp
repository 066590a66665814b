#include "planner/bind/parent_row.h"

#include <set>

#include "planner/bind/context/row_types.h"
#include "planner/bind/expr/let.h"
#include "planner/bind/expr/rows.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {

bool is_row_of_descendant(Oid type, Oid ancestor_type, const Catalog& catalog) {
    const RelationPtr table = catalog.relation_of_type(type);
    if (!table) return false;
    if (table->of_type == ancestor_type) return true;
    std::set<Oid> seen;
    for (std::vector<Oid> pending = table->parents; !pending.empty();) {
        const RelationPtr parent = catalog.relation(pending.back());
        pending.pop_back();
        if (!parent || !seen.insert(parent->oid).second) continue;
        if (parent->row_type == ancestor_type) return true;
        pending.insert(pending.end(), parent->parents.begin(), parent->parents.end());
    }
    return false;
}

Result<ExprPtr> as_row_of_ancestor(ExprPtr row, Oid ancestor_type) {
    const std::vector<RowTypeField> own = row_type_fields(type_info(row->type.oid));
    const int location = row->location;
    Let let;
    row = let.share(std::move(row));
    std::vector<ExprPtr> children;
    RowCall call;
    for (const RowTypeField& field : row_type_fields(type_info(ancestor_type))) {
        const auto position = std::ranges::find(own, field.name, &RowTypeField::name) - own.begin();
        const bool is_missing = position == std::ssize(own);
        if (is_missing || own.begin()[position].type != field.type)
            return Error(SqlState::kDatatypeMismatch, "could not convert row type")
                .detail(fmt::format("Attribute \"{}\" of type {} does not {} type {}.", field.name,
                                    format_type({ancestor_type}),
                                    is_missing ? "exist in" : "match corresponding attribute of",
                                    format_type(row->type)));
        children.push_back(field_of(row->clone(), static_cast<std::size_t>(position),
                                    {field.name, field.type}, location));
        call.names.push_back(field.name);
    }
    call.existence = std::ssize(children);
    children.push_back(std::move(row));
    ExprPtr converted =
        make_expr(ExprKind::kRow, {ancestor_type}, std::move(children), location, std::move(call));
    return std::move(let).around(std::move(converted));
}

}  // namespace aerolith
