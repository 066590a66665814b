#include "catalog/index_methods.h"
#include "catalog/index_names.h"
#include "ddl/access/authorize.h"
#include "ddl/alter_table/table_alteration.h"
#include "ddl/names.h"
#include "ddl/objects/tablespace.h"
#include "ddl/tables/storage_clauses.h"

namespace aerolith {
namespace {

/// An index always has the owner of its table. Old dumps try to change it, so that is not an error.
void warn_of_index_owner(const IndexDescriptor& index, StatementContext& context) {
    context.notice({.severity = Severity::kWarning,
                    .state = SqlState::kWrongObjectType,
                    .message = fmt::format("cannot change owner of index \"{}\"", index.name),
                    .hint = "Change the ownership of the index's table, instead."});
}

Status set_index_target(const ast::AlterTableCommand& command, IndexDescriptor& index,
                        const RelationDescriptor& table, StatementContext& context) {
    const std::int16_t target = TRY(checked_statistics_target(command.number, context));
    const std::vector<std::string> names = index_attribute_names(index, table);
    for (std::size_t i = 0; i < names.size(); ++i) {
        if (command.name != names[i] && command.name != std::to_string(i + 1)) continue;
        if (i >= index.columns.size() || !index.columns[i].expression)
            return error(SqlState::kFeatureNotSupported,
                         "cannot alter statistics on {} column \"{}\" of index \"{}\"",
                         i < index.columns.size() ? "non-expression" : "included", names[i],
                         index.name)
                .hint(i < index.columns.size() ? "Alter statistics on table column instead." : "");
        index.columns[i].statistics_target.reset();
        if (target >= 0) index.columns[i].statistics_target = target;
        return {};
    }
    return error(SqlState::kUndefinedColumn, "column number {} of relation \"{}\" does not exist",
                 command.name, index.name);
}

/// Checks ownership before each lock request, and repeats if the name denotes another table's index after the wait.
Result<Catalog::IndexLocation> lock_altered_index(const ast::RelationName& name,
                                                  StatementContext& context) {
    for (Oid locked = kInvalidOid;;) {
        Catalog::IndexLocation place = TRY(find_index(name, context));
        TRY(require_owner(place, context));
        if (std::exchange(locked, place.table->oid) == place.table->oid) return place;
        TRY(context.lock_latest(locked, RelationLockMode::kShareUpdateExclusive));
    }
}

}  // namespace

Status set_index_options(const ast::AlterTableStatement& statement, StatementContext& context) {
    const Catalog::IndexLocation place = TRY(lock_altered_index(statement.relation, context));
    RelationDescriptor changed = *place.table;
    IndexDescriptor& index = changed.index(place.index->oid);
    for (const ast::AlterTableCommand& command : statement.commands) {
        if (command.kind == ast::AlterTableKind::kChangeOwner &&
            TRY(role_of(*command.owner, context))->oid != changed.owner)
            warn_of_index_owner(index, context);
        if (command.kind == ast::AlterTableKind::kSetStatistics)
            TRY(set_index_target(command, index, changed, context));
        if (command.kind == ast::AlterTableKind::kSetTablespace)
            index.tablespace = TRY(choose_tablespace(command.name, context));
        for (const ast::Option& option : command.options) erase_option(index.options, option.name);
        if (command.kind == ast::AlterTableKind::kResetOptions)
            TRY(check_reset(command.options));
        else
            std::ranges::move(TRY(index_storage({command.options, {}, index.method}, context)),
                              std::back_inserter(index.options));
    }
    if (const auto accept_options = method_of(index).kind->accept_options)
        TRY(accept_options(index, place.index, context));
    return context.save(changed);
}

}  // namespace aerolith
