#include "executor/foreign_keys/key_comparison.h"

#include "catalog/key_equality.h"
#include "common/statement_boundary.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {

const OperatorSpec* user_key_equality(const ForeignKeyUse& use, std::size_t i,
                                      const Catalog& catalog) {
    const IndexColumn* column = opaque_key_column(use.constraint(), i, *use.referenced);
    if (!column || !column->user_class) return nullptr;
    if (const OperatorSpec* equals = class_equality(*column, catalog)) return equals;
    throw StatementFailure{
        error(SqlState::kUndefinedFunction,
              "the operator class that constraint \"{}\" uses has no equality operator",
              use.constraint().name)};
}

std::string key_equality(const ForeignKeyUse& use, std::size_t i, const Catalog& catalog) {
    if (const OperatorSpec* equals = user_key_equality(use, i, catalog))
        return exact_operator_sql(*equals, catalog);
    const ConstraintDescriptor& constraint = use.constraint();
    const Type own = use.table->column(constraint.columns[i]).type;
    const Type other = constraint.kind == 'f'
                           ? use.referenced->column(constraint.referenced_columns[i]).type
                           : own;
    return qualified_operator("=", own, other, catalog);
}

std::string referenced_cast(const ForeignKeyUse& use, std::size_t i, const Catalog& catalog) {
    const OperatorSpec* equals = user_key_equality(use, i, catalog);
    if (!equals) return "";
    return operand_cast(use.referenced->column(use.constraint().referenced_columns[i]).type,
                        *equals, catalog);
}

std::string referencing_cast(const ForeignKeyUse& use, std::size_t i, const Catalog& catalog) {
    const ConstraintDescriptor& constraint = use.constraint();
    if (const OperatorSpec* equals = user_key_equality(use, i, catalog)) {
        // A parameter has the type of either column.
        const std::string cast =
            operand_cast(use.table->column(constraint.columns[i]).type, *equals, catalog);
        return cast.empty() && constraint.kind == 'f' ? referenced_cast(use, i, catalog) : cast;
    }
    if (constraint.kind != 'f') return "";
    const Oid from = base_type(use.table->column(constraint.columns[i]).type).oid;
    const Oid to = base_type(use.referenced->column(constraint.referenced_columns[i]).type).oid;
    if (from == to) return "";
    if (to == type_oid::kBpchar) return "::pg_catalog.bpchar";
    if (to == type_oid::kVarchar && from == type_oid::kBpchar) return "::pg_catalog.text";
    if (to == type_oid::kFloat4 && from != type_oid::kFloat8) return "::pg_catalog.float4";
    return "";
}

std::string key_collate(const ForeignKeyUse& use, std::size_t i, bool is_referencing,
                        const Catalog& catalog) {
    const ConstraintDescriptor& constraint = use.constraint();
    const std::string& own = use.table->column(constraint.columns[i]).collation;
    const std::string& other =
        constraint.kind == 'f' ? use.referenced->column(constraint.referenced_columns[i]).collation
                               : own;
    if (own.empty() && other.empty()) return {};
    const bool prevails =
        !is_referencing || (!other.empty() && !find_collation(other)->is_deterministic);
    return collate_clause(prevails ? other : own, catalog);
}

std::string key_relation(const ForeignKeyUse& use, std::size_t i, const Catalog& catalog) {
    const bool is_period = use.constraint().has_period && i + 1 == use.constraint().columns.size();
    return is_period ? "OPERATOR(pg_catalog.&&)" : key_equality(use, i, catalog);
}

}  // namespace aerolith
