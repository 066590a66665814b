#include "ddl/tables/typed_table.h"

#include "ddl/access/authorize.h"
#include "ddl/alter_table/table_alteration.h"
#include "ddl/handlers.h"
#include "ddl/objects/definitions.h"
#include "ddl/tables/parents.h"
#include "parser/ast/alter_object.h"

namespace aerolith {
namespace {

Result<TypePtr> composite_table_type(const ast::TypeName& name, StatementContext& context) {
    const ast::TypeName* const names[] = {&name};
    const Oid oid = TRY(types_named(names, context)).front();
    const TypePtr type = context.catalog().types().find(oid);
    if (!type || type->kind != 'c')
        return error(SqlState::kWrongObjectType, "type {} is not a composite type",
                     display_type_name(oid, context));
    TRY(require_usage(oid, context));
    return type;
}

Status set_table_type(Oid table, Oid type, StatementContext& context) {
    RelationDescriptor changed = *context.catalog().relation(table);
    changed.of_type = type;
    return context.save(changed);
}

/// REQUIRES: the table is locked, and is not typed for the time being.
Status apply_attribute_change(const RelationPtr& table, const ast::AlterTypeAction& action,
                              StatementContext& context) {
    using enum ast::AlterTypeKind;
    if (action.kind == kRenameAttribute) {
        const std::string schema = context.catalog().schema(table->schema)->name;
        ast::RenameStatement rename;
        rename.object_type = ast::ObjectType::kColumn;
        rename.relation = {{}, schema, table->name};
        rename.old_name = action.text;
        rename.new_name = action.text2;
        TRY(execute_rename(rename, context));
        return {};
    }
    ast::AlterTableCommand command;
    command.kind = action.kind == kAddAttribute    ? ast::AlterTableKind::kAddColumn
                   : action.kind == kDropAttribute ? ast::AlterTableKind::kDropColumn
                                                   : ast::AlterTableKind::kAlterColumnType;
    command.name = action.text;
    command.definition = &action.definition;
    command.behavior = action.behavior;
    command.missing_ok = action.missing_ok;
    ast::AlterTableStatement alter;
    alter.commands = {&command, 1};
    return TableAlteration(table, context).apply(alter);
}

}  // namespace

Status make_typed_table(RelationDescriptor& table, TableBuilder& builder,
                        const ast::CreateTableStatement& statement, StatementContext& context) {
    const TypePtr type = TRY(composite_table_type(*statement.of_type, context));
    table.of_type = type->oid;
    for (const ColumnDescriptor& attribute : type->attributes)
        if (!attribute.dropped)
            TRY(builder.place_column({0, attribute.name, attribute.type}))->collation =
                attribute.collation;
    for (const ast::TableElement& element : statement.elements)
        if (!element.like.name.empty() || (element.column && element.column->type))
            return Error(SqlState::kSyntaxError, "a typed table takes its columns from its type");
    return check_column_options(statement);
}

Status check_column_options(const ast::CreateTableStatement& statement) {
    std::set<std::string_view> named;
    for (const ast::TableElement& element : statement.elements) {
        if (!element.column) continue;
        if (!named.insert(element.column->name).second)
            return repeated_column(element.column->name);
        for (const ast::Constraint& constraint : element.column->constraints)
            if (constraint.kind == ast::ConstraintKind::kIdentity ||
                (constraint.kind == ast::ConstraintKind::kGenerated && !statement.bound))
                return error(
                    SqlState::kFeatureNotSupported, "{} columns are not supported on {}",
                    constraint.kind == ast::ConstraintKind::kIdentity ? "identity" : "generated",
                    statement.bound ? "partitions" : "typed tables");
    }
    return {};
}

Result<Oid> matching_table_type(const RelationDescriptor& table, const ast::TypeName& name,
                                StatementContext& context) {
    constexpr SqlState kMismatch = SqlState::kDatatypeMismatch;
    const TypePtr type = TRY(composite_table_type(name, context));
    if (!table.parents.empty())
        return Error(SqlState::kWrongObjectType, "typed tables cannot inherit");
    const std::vector<ScanColumn> columns = numbered_row(table);
    auto column = columns.begin();
    for (const ColumnDescriptor& attribute : type->attributes) {
        if (attribute.dropped) continue;
        if (column == columns.end())
            return error(kMismatch, "table is missing column \"{}\"", attribute.name);
        if (column->name != attribute.name)
            return error(kMismatch, "table has column \"{}\" where type requires \"{}\"",
                         column->name, attribute.name);
        if (column->type != attribute.type ||
            table.column(column->number).collation != attribute.collation)
            return error(kMismatch, "table \"{}\" has different type for column \"{}\"", table.name,
                         attribute.name);
        ++column;
    }
    if (column != columns.end())
        return error(kMismatch, "table has extra column \"{}\"", column->name);
    return type->oid;
}

Status check_keeps_table_type(const RelationDescriptor& table,
                              const ast::AlterTableCommand& command) {
    using enum ast::AlterTableKind;
    constexpr std::pair<ast::AlterTableKind, std::string_view> kChanges[] = {
        {kAddColumn, "add column to"},
        {kDropColumn, "drop column from"},
        {kAlterColumnType, "alter column type of"},
        {kInherit, "change inheritance of"}};
    for (const auto& [kind, words] : kChanges)
        if (table.of_type && kind == command.kind)
            return error(SqlState::kWrongObjectType, "cannot {} typed table", words);
    return {};
}

Status alter_typed_tables(const TypeDescriptor& type, const ast::AlterTypeAction& action,
                          StatementContext& context) {
    std::vector<Oid> tables;
    for (const auto& [oid, table] : context.catalog().relations())
        if (table->of_type == type.oid) tables.push_back(oid);
    if (!tables.empty() && action.behavior != ast::DropBehavior::kCascade)
        return error(SqlState::kDependentObjectsStillExist,
                     "cannot alter type \"{}\" because it is the type of a typed table", type.name)
            .hint("Use ALTER ... CASCADE to alter the typed tables too.");
    for (const Oid oid : tables) {
        // The caller has read the type's descriptor, so a change during the lock wait must make its write fail.
        const std::uint64_t read_at = context.catalog().read_at();
        TRY(lock_with_descendants(oid, RelationLockMode::kAccessExclusive, context));
        context.store().set_read_at(read_at);
        const RelationPtr table = context.catalog().relation(oid);
        if (!table || table->of_type != type.oid) continue;
        TRY(require_owner(*table, context));
        TRY(require_unused(*table, "ALTER TABLE", context));
        TRY(set_table_type(oid, kInvalidOid, context));
        TRY(apply_attribute_change(context.catalog().relation(oid), action, context));
        TRY(set_table_type(oid, type.oid, context));
    }
    return {};
}

}  // namespace aerolith
