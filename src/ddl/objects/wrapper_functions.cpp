#include "ddl/objects/wrapper_functions.h"
#include "catalog/foreign_tables.h"
#include "ddl/objects/definitions.h"
#include "types/array/array.h"
#include "types/type_info.h"

namespace aerolith {

Status set_wrapper_functions(ForeignWrapperDescriptor& wrapper,
                             ast::List<ast::WrapperFunction> clauses, StatementContext& context) {
    std::array<bool, 2> is_given{};
    for (const ast::WrapperFunction& clause : clauses) {
        if (std::exchange(is_given[clause.is_handler], true)) return conflicting_options();
        (clause.is_handler ? wrapper.handler : wrapper.validator) = kInvalidOid;
        if (clause.name.empty()) continue;
        const QualifiedName name(clause.name);
        if (clause.is_handler) {
            const ScalarFunction* handler = TRY(exact_function(name, {}, context));
            if (type_info(handler->signature.result).name != "fdw_handler")
                return error(SqlState::kWrongObjectType, "function {} must return type fdw_handler",
                             name.text());
            wrapper.handler = handler->spec->oid;
            continue;
        }
        const ScalarFunction* validator =
            TRY(exact_function(name, {type_oid::kTextArray, type_oid::kOid}, context));
        TRY(check_usable(*validator, context));
        wrapper.validator = validator->spec->oid;
    }
    return {};
}

Status validate_foreign_options(Oid validator, const std::vector<std::string>& options, Oid catalog,
                                StatementContext& context) {
    if (validator == kInvalidOid) return {};
    ArrayBuilder array(type_oid::kText);
    for (const std::string& option : options) array.add(Datum::of<std::string_view>(option));
    std::string bytes;
    array.finish(bytes);
    const Vector arguments[] = {
        Vector::constant(Value::of<std::string_view>({type_oid::kTextArray}, bytes)),
        Vector::constant(Value::of({type_oid::kOid}, static_cast<std::int32_t>(catalog)))};
    // The call may reload the catalog.
    const RoutinePtr retained = context.catalog().routines().find(validator);
    const ScalarFunction& function = *context.catalog().function(validator);
    Vector ignored({function.signature.result}, 1);
    return call_function(function, context.eval(), arguments, 1, ignored);
}

Status validate_foreign_options(const RelationDescriptor& table, StatementContext& context) {
    constexpr Oid kPgForeignTable = 3118, kPgAttribute = 1249;
    const Oid validator = wrapper_of_server(table.server, context.catalog()).validator;
    for (const ColumnDescriptor& column : table.columns)
        if (!column.dropped && !column.foreign_options.empty())
            TRY(validate_foreign_options(validator, column.foreign_options, kPgAttribute, context));
    return validate_foreign_options(validator, table.options, kPgForeignTable, context);
}

}  // namespace aerolith
