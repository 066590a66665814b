#include "ddl/tables/generated_names.h"

#include <fmt/ranges.h>

#include "catalog/index_names.h"
#include "ddl/names.h"
#include "ddl/tables/stored_expressions.h"
#include "planner/bind/expr/column_names.h"

namespace aerolith {
namespace {

std::string index_expression_name(const ast::Expr& expr) {
    const std::string name = column_name_of(expr);
    return name == "?column?" ? "expr" : name;
}

Status regenerate_attribute_names(IndexDescriptor& index, const RelationDescriptor& table,
                                  StatementContext& context) {
    index.attribute_names.clear();
    for (const IndexColumn& key : index.columns) {
        if (key.number) {
            add_attribute_name(index, table.column(key.number).name);
            continue;
        }
        const std::string sql = TRY(print_tree(*key.expression, &table, portable_sql(context)));
        const std::shared_ptr<const ast::Expr> syntax = TRY(Parser().parse_expression(sql));
        add_attribute_name(index, index_expression_name(*syntax));
    }
    for (const std::int16_t number : index.included)
        add_attribute_name(index, table.column(number).name);
    return {};
}

Result<std::string> claim_generated_name(const IndexDescriptor& index,
                                         const RelationDescriptor& table,
                                         StatementContext& context) {
    const std::string columns =
        index.primary ? "" : fmt::to_string(fmt::join(index.attribute_names, "_"));
    std::vector<std::string> taken;
    if (index.constraint != kInvalidOid)
        for (const ConstraintDescriptor& constraint : table.constraints)
            taken.push_back(constraint.name);
    for (;;) {
        // The catalog still lists the released names, so only the store knows which names are free.
        std::string name = choose_name(table.name, columns, index_name_suffix(index, table),
                                       kInvalidOid, context, taken);
        if (TRY(context.store().claim_name(ObjectClass::kRelation, table.schema, name, index.oid)))
            return name;
        taken.push_back(std::move(name));
    }
}

void set_index_name(IndexDescriptor& index, RelationDescriptor& table, const std::string& name) {
    index.name = name;
    for (ConstraintDescriptor& constraint : table.constraints)
        if (constraint.oid == index.constraint) constraint.name = name;
}

}  // namespace

std::string index_part_name(const ast::IndexElement& element) {
    return element.expr ? index_expression_name(*element.expr) : std::string(element.column);
}

std::string_view index_name_suffix(const IndexDescriptor& index, const RelationDescriptor& table) {
    if (index.primary) return "pkey";
    const auto key =
        std::ranges::find(table.constraints, index.constraint, &ConstraintDescriptor::oid);
    if (key == table.constraints.end()) return "idx";
    return key->kind == 'x' || key->has_period ? "excl" : "key";
}

Status regenerate_index_names(std::span<IndexDescriptor* const> indexes, RelationDescriptor& table,
                              StatementContext& context) {
    for (IndexDescriptor* index : indexes) {
        TRY(regenerate_attribute_names(*index, table, context));
        if (index->parent == kInvalidOid) continue;
        TRY(context.store().release_name(ObjectClass::kRelation, table.schema, index->name));
        set_index_name(*index, table, "");
    }
    for (IndexDescriptor* index : indexes)
        if (index->parent != kInvalidOid)
            set_index_name(*index, table, TRY(claim_generated_name(*index, table, context)));
    return {};
}

}  // namespace aerolith
