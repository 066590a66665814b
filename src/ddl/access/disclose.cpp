#include "ddl/access/disclose.h"

#include "ddl/access/authorize.h"

namespace aerolith {

Status disclose_all(std::span<Disclosure> disclosures, StatementContext& context) {
    const AccessChecker authority = authority_of(context);
    const Oid role = context.current_role();
    for (Disclosure& each : disclosures) TRY(apply_masks(each, {&role, 1}, authority));
    return context.report_disclosures(disclosures);
}

Result<bool> disclose(Disclosure disclosure, StatementContext& context) {
    TRY(disclose_all({&disclosure, 1}, context));
    return !disclosure.columns || !disclosure.columns->empty();
}

Status expose_rows(const RelationPtr& table, const NamedRowExpressions& expressions,
                   StatementContext& context) {
    context.note_scanned(table);
    const BindEnvironment environment = context.bind_environment();
    std::set<std::int16_t> passed;
    for (const auto& [name, tree] : expressions)
        if (tree) passed.merge(TRY(pass_to_functions(table, *tree, environment)).columns);
    const Disclosure arguments{ValueExit::kFunction, table, std::move(passed)};
    return context.report_disclosures({&arguments, 1});
}

}  // namespace aerolith
