#include "ddl/alter_table/alter_identity.h"

#include "ddl/drop/drop_plan.h"
#include "ddl/handlers.h"
#include "ddl/tables/table_builder.h"

namespace aerolith {
namespace {

RelationPtr find_identity_sequence(const RelationDescriptor& table, const ColumnDescriptor& column,
                                   StatementContext& context) {
    if (!column.default_value) return nullptr;
    for (const ObjectUse& used : column.default_value->uses) {
        RelationPtr sequence = context.catalog().relation(used.object);
        if (sequence && sequence->sequence && sequence->sequence->is_identity &&
            sequence->sequence->owner_table == table.oid)
            return sequence;
    }
    return nullptr;
}

}  // namespace

Result<RelationPtr> identity_sequence(const RelationDescriptor& table,
                                      const ColumnDescriptor& column, StatementContext& context) {
    if (RelationPtr sequence = find_identity_sequence(table, column, context)) return sequence;
    return wrong_column_state(table, column, "does not own an identity sequence");
}

Status check_identity_type(const ColumnDescriptor& column) {
    const Oid type = column.type.oid;
    if (type == type_oid::kInt2 || type == type_oid::kInt4 || type == type_oid::kInt8) return {};
    return Error(SqlState::kInvalidParameterValue,
                 "identity column type must be smallint, integer, or bigint");
}

Status retype_identity(const ast::TypeName& type, const RelationDescriptor& table,
                       const ColumnDescriptor& column, StatementContext& context) {
    TRY(check_identity_type(column));
    ast::Option as;
    as.name = "as";
    as.type_name = &type;
    return change_sequence({&as, 1}, TRY(identity_sequence(table, column, context)), context);
}

Status add_identity(const ast::AlterTableCommand& command, RelationDescriptor& table,
                    ColumnDescriptor& column, StatementContext& context) {
    TRY(check_identity_type(column));
    if (!column.not_null) {
        return wrong_column_state(table, column,
                                  "must be declared NOT NULL before identity can be added");
    }
    if (column.identity) return wrong_column_state(table, column, "is already an identity column");
    if (column.default_value)
        return wrong_column_state(table, column, "already has a default value");
    return TableBuilder(table, context).add_identity(column, *command.constraint);
}

Status set_identity(const ast::AlterTableCommand& command, const RelationDescriptor& table,
                    ColumnDescriptor& column, StatementContext& context) {
    if (!column.identity) return wrong_column_state(table, column, "is not an identity column");
    std::vector<ast::Option> options;
    for (const ast::Option& option : command.options) {
        if (option.name == "owned_by" || option.name == "as")
            return error(SqlState::kSyntaxError, "sequence option \"{}\" not supported here",
                         option.name)
                .at(option.location);
        if (option.name == "generated")
            column.identity = option.text == "always" ? 'a' : 'd';
        else
            options.push_back(option);
    }
    RelationPtr sequence = find_identity_sequence(table, column, context);
    if (options.empty() || !sequence) return {};
    return change_sequence(options, sequence, context);
}

Status drop_identity(const ast::AlterTableCommand& command, RelationDescriptor& table,
                     ColumnDescriptor& column, StatementContext& context) {
    if (!column.identity)
        return context.skip_or_fail(command.missing_ok,
                                    wrong_column_state(table, column, "is not an identity column"));
    RelationPtr sequence = find_identity_sequence(table, column, context);
    column.identity = 0;
    column.default_value.reset();
    column.default_oid = kInvalidOid;
    if (!sequence) return {};
    TRY(context.save(table));
    DropPlan plan(context);
    plan.add_relation(sequence);
    TRY(plan.check_dependents(true, ""));
    return plan.execute();
}

}  // namespace aerolith
