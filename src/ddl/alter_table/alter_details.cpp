// ALTER TABLE commands that change storage parameters and trigger firing, but not row contents.
#include <boost/algorithm/string/case_conv.hpp>

#include "catalog/authority.h"
#include "ddl/access/authorize.h"
#include "ddl/alter_table/table_alteration.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/tables/referencing.h"
#include "ddl/tables/storage_clauses.h"
#include "ddl/tables/table_builder.h"
#include "ddl/tables/virtual_column_rules.h"
#include "executor/overflow/compression.h"
#include "types/boolean/boolean.h"
#include "types/type_info.h"

namespace aerolith {

Status TableAlteration::set_statistics(const ast::AlterTableCommand& command) {
    const std::int16_t target = TRY(checked_statistics_target(command.number, context_));
    RelationDescriptor changed = *table_;
    ColumnDescriptor* column = TRY(column_of(changed, command.name));
    if (is_virtual_column(*column))
        return error(SqlState::kFeatureNotSupported,
                     "cannot alter statistics on virtual generated column \"{}\"", column->name);
    column->statistics_target = target;
    return save(changed);
}

Status TableAlteration::set_column_options(const ast::AlterTableCommand& command) {
    const bool resets = command.kind == ast::AlterTableKind::kResetColumnOptions;
    if (resets) TRY(check_reset(command.options));
    RelationDescriptor changed = *table_;
    ColumnDescriptor* column = TRY(column_of(changed, command.name));
    for (const ast::Option& option : command.options) {
        if (!option.name_space.empty())
            return error(SqlState::kInvalidParameterValue,
                         "unrecognized parameter namespace \"{}\"", option.name_space);
        if (option.name == "virtual") {
            if (resets || !parse_boolean_word(option_text(option)).value_or(false))
                return not_supported("making a virtual generated column stored");
            if (is_virtual_column(*column)) continue;
            TRY(make_column_virtual(*column, changed, context_.catalog()));
            TRY(check_virtual_definition(*column, changed, context_));
            TRY(drop_column_statistics(table_->oid, column->number, context_));
            column->statistics_target = -1;
            values_[column->number] = {make_constant(Value::null(column->type))};
            writes_rows_ = true;
            continue;
        }
        if (option.name != "compression") {
            erase_option(column->options, option.name);
            if (!resets) column->options.push_back(TRY(column_option(option, context_)));
            continue;
        }
        column->compression = TRY(column_compression(
            resets ? "default" : boost::to_lower_copy(option_text(option)), column->type));
    }
    return save(changed);
}

/// Returns the pg_trigger.tgenabled code that an ENABLE or DISABLE command selects.
char firing_mode(const ast::AlterTableCommand& command) {
    if (command.kind == ast::AlterTableKind::kDisableTrigger ||
        command.kind == ast::AlterTableKind::kDisableRule)
        return 'D';
    return command.name2 == "always" ? 'A' : command.name2 == "replica" ? 'R' : 'O';
}

Status TableAlteration::enable_triggers(const ast::AlterTableCommand& command) {
    const bool enables = command.kind == ast::AlterTableKind::kEnableTrigger;
    const bool all = command.name == "all" || command.name == "user";
    RelationDescriptor rewritten = *table_;
    bool found = all;
    for (TriggerDescriptor& trigger : rewritten.triggers) {
        if (!all && trigger.name != command.name) continue;
        found = true;
        trigger.enabled = firing_mode(command);
    }
    if (!found)
        return error(SqlState::kUndefinedObject, "trigger \"{}\" for table \"{}\" does not exist",
                     command.name, table_->name);
    if (!rewritten.triggers.empty()) TRY(save(rewritten));
    if (command.name != "all") return {};
    const std::vector<ForeignKeyUse> references = references_to_rows(*table_, context_.catalog());
    const auto own = std::ranges::find(table_->constraints, 'f', &ConstraintDescriptor::kind);
    if (references.empty() && own == table_->constraints.end()) return {};
    if (!is_superuser(context_)) {
        const bool checks = own != table_->constraints.end();
        return error(SqlState::kInsufficientPrivilege,
                     "permission denied: \"RI_ConstraintTrigger_{}_{}\" is a system trigger",
                     checks ? 'c' : 'a', checks ? own->oid : references.front().constraint().oid);
    }
    RelationDescriptor changed = *table_;
    changed.triggers_disabled = !enables;
    return save(changed);
}

}  // namespace aerolith
