#include "catalog/exits.h"

#include "catalog/system_columns.h"

namespace aerolith {
namespace {

struct ExitRule {
    std::string_view command;
    MaskEffect effect;
    std::string_view action;
};

constexpr ExitRule kExitRules[] = {
#define EXIT(name, command, effect, action) {command, MaskEffect::effect, action},
#include "catalog/exits.def"
#undef EXIT
};

std::set<std::int16_t> live_column_numbers(const RelationDescriptor& table) {
    std::set<std::int16_t> all;
    for (const ColumnDescriptor& column : table.columns)
        if (!column.dropped) all.insert(column.number);
    return all;
}

}  // namespace

std::string_view exit_command(ValueExit exit) {
    return kExitRules[static_cast<std::size_t>(exit)].command;
}

Result<bool> apply_masks(Disclosure& disclosure, std::span<const Oid> recipients,
                         const AccessChecker& authority, std::string_view action) {
    const ExitRule& rule = kExitRules[static_cast<std::size_t>(disclosure.exit)];
    ASSERT(rule.effect != MaskEffect::kReplace && !recipients.empty());
    if (!disclosure.table || rule.effect == MaskEffect::kNone) return true;
    const RelationDescriptor& table = *disclosure.table;
    for (const auto& [column, mask] : masked_columns(table, recipients, authority)) {
        if (rule.effect == MaskEffect::kWithhold) {
            disclosure.columns = std::set<std::int16_t>();
        } else if (rule.effect == MaskEffect::kOmitColumns) {
            if (!disclosure.columns) disclosure.columns = live_column_numbers(table);
            disclosure.columns->erase(column);
        } else if (rule.effect == MaskEffect::kRefuseTable || disclosure.includes(column)) {
            return mask_forbids(action.empty() ? rule.action : action, table, column)
                .hint("Masks do not apply to the table's owner, or to a role with BYPASSRLS.");
        }
    }
    return !disclosure.columns || !disclosure.columns->empty();
}

std::set<std::int16_t> with_source_columns(const RelationDescriptor& table,
                                           std::set<std::int16_t> columns, const Catalog& catalog) {
    if (columns.contains(kXminColumn)) columns.merge(live_column_numbers(table));
    if (columns.contains(kCtidColumn))
        columns.insert(table.key_columns.begin(), table.key_columns.end());
    for (const auto& [generated, input] : generation_inputs(table, catalog))
        if (columns.contains(generated)) columns.insert(input);
    return columns;
}

}  // namespace aerolith
