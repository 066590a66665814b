#include "ddl/access/dropped_columns.h"

#include "ddl/access/authorize.h"

namespace aerolith {

Status disclose_dropped_columns(ValueExit exit, Oid table, const Catalog& then,
                                StatementContext& context) {
    const RelationPtr earlier = then.relation(table), now = context.catalog().relation(table);
    if (!earlier || earlier == now) return {};
    std::set<std::int16_t> numbers;
    for (const ColumnDescriptor& column : earlier->columns)
        if (!column.dropped &&
            (!now || (column.number < now->next_column && now->column(column.number).dropped)))
            numbers.insert(column.number);
    if (numbers.empty()) return {};
    Disclosure dropped{exit, earlier, std::move(numbers)};
    const Oid role = context.current_role();
    const AccessChecker authority(then, context.database());
    const auto is_dropped = [&](const auto& mask) { return dropped.includes(mask.first); };
    if (!authority_of(context).bypasses_row_security(role) &&
        std::ranges::any_of(masked_columns(*earlier, role, authority), is_dropped))
        TRY(apply_masks(dropped, {&role, 1}, authority));
    return context.report_disclosures({&dropped, 1});
}

}  // namespace aerolith
