// ALTER TABLE commands that change only how the relation is described: its type, tablespace, logging and OPTIONS.
#include "ddl/alter_table/table_alteration.h"
#include "ddl/objects/access_method.h"
#include "ddl/objects/foreign_data.h"
#include "ddl/objects/tablespace.h"
#include "ddl/tables/storage_clauses.h"
#include "ddl/tables/typed_table.h"

namespace aerolith {
namespace {

/// Fails with 42P16 if a logged table would have a foreign key to an unlogged one.
Status check_logged_references(const RelationDescriptor& changed, const Catalog& catalog) {
    for (const auto& [oid, table] : catalog.relations()) {
        for (const ConstraintDescriptor& key : table->constraints) {
            if (key.kind != 'f' || key.referenced_table == oid ||
                changed.oid != (changed.unlogged ? key.referenced_table : oid))
                continue;
            const RelationPtr other =
                catalog.relation(changed.unlogged ? oid : key.referenced_table);
            if (other->unlogged == changed.unlogged) continue;
            return error(
                SqlState::kInvalidTableDefinition,
                "could not change table \"{}\" to {} because it references {} table \"{}\"",
                changed.name, changed.unlogged ? "unlogged" : "logged",
                changed.unlogged ? "logged" : "unlogged", other->name);
        }
    }
    return {};
}

}  // namespace

Status TableAlteration::set_table_type(const ast::AlterTableCommand& command) {
    if (!command.type && !table_->of_type) return wrong_object_type(table_->name, "typed table");
    RelationDescriptor changed = *table_;
    changed.of_type =
        command.type ? TRY(matching_table_type(changed, *command.type, context_)) : kInvalidOid;
    return save(changed);
}

Status TableAlteration::set_tablespace(const ast::AlterTableCommand& command) {
    RelationDescriptor changed = *table_;
    changed.tablespace = TRY(choose_tablespace(command.name, context_));
    return save(changed);
}

Status TableAlteration::set_access_method(const ast::AlterTableCommand& command) {
    // DEFAULT leaves a partitioned table without a method, regardless of default_table_access_method.
    if (table_->partition_key && command.name.empty()) return {};
    RelationDescriptor changed = *table_;
    changed.access_method = TRY(table_access_method(command.name, context_));
    if (changed.access_method && changed.partition_key)
        return Error(SqlState::kWrongObjectType,
                     "cannot change access method of a partitioned table");
    return save(changed);
}

Status TableAlteration::set_logged(const ast::AlterTableCommand& command) {
    if (table_->temporary)
        return error(SqlState::kInvalidTableDefinition,
                     "cannot change logged status of table \"{}\" because it is temporary",
                     table_->name);
    RelationDescriptor changed = *table_;
    changed.unlogged = command.kind == ast::AlterTableKind::kSetUnlogged;
    if (changed.unlogged == table_->unlogged) return {};
    const Catalog& catalog = context_.catalog();
    for (const auto& [oid, entry] : catalog.objects<PublicationTableDescriptor>())
        if (entry->table == changed.oid)
            return error(
                       SqlState::kObjectNotInPrerequisiteState,
                       "cannot change table \"{}\" to unlogged because it is part of a publication",
                       changed.name)
                .detail("Unlogged relations cannot be replicated.");
    TRY(check_logged_references(changed, catalog));
    if (changed.unlogged) TRY(table_storage({{}, {}, {}, ast::Persistence::kUnlogged}, context_));
    for (const auto& [oid, other] : catalog.relations()) {
        if (!other->sequence || other->sequence->owner_table != changed.oid) continue;
        RelationDescriptor sequence = *other;
        sequence.unlogged = changed.unlogged;
        TRY(context_.store().put(sequence));
    }
    return save(changed);
}

Status TableAlteration::set_foreign_options(const ast::AlterTableCommand& command) {
    RelationDescriptor changed = *table_;
    std::vector<std::string>* options = &changed.options;
    if (!command.name.empty()) options = &TRY(column_of(changed, command.name))->foreign_options;
    TRY(change_foreign_options(*options, command.options));
    TRY(validate_foreign_options(changed, context_));
    return save(changed);
}

}  // namespace aerolith
