#include "ddl/subscriptions/conflict_functions.h"

#include "functions/text/text_functions.h"
#include "types/text/qualified_name.h"

namespace aerolith {
namespace {

Status store_conflict_function(Oid table, Oid function, std::string_view old_name,
                               StatementContext& context) {
    const RelationPtr locked = TRY(context.lock_latest(table, RelationLockMode::kAccessExclusive));
    const Catalog& catalog = context.catalog();
    const RoutinePtr routine = catalog.routines().find(function);
    if (!routine || !locked) return {};
    RelationDescriptor changed = *locked;
    std::ranges::replace(changed.options, fmt::format("conflict_function={}", old_name),
                         fmt::format("conflict_function={}.{}",
                                     quoted_name(catalog.schema(routine->descriptor.schema)->name),
                                     quoted_name(routine->descriptor.name)));
    return context.save(changed);
}

}  // namespace

Oid conflict_function_of(const RelationDescriptor& table, const Catalog& catalog) {
    const std::string_view written = table.option("conflict_function");
    if (written.empty()) return kInvalidOid;
    const auto parts = split_name(written, NameKind::kInSchema, {});
    const SchemaDescriptor* schema =
        parts.ok() && parts->size() == 2 ? catalog.find_schema(parts->front()) : nullptr;
    if (!schema) return kInvalidOid;
    for (const RoutinePtr& routine : catalog.routines().named(schema->oid, parts->back()))
        if (routine->descriptor.input_types() == std::vector<Oid>(3, table.row_type))
            return routine->descriptor.oid;
    return kInvalidOid;
}

Status rename_with_conflict_functions(const std::function<Status()>& rename,
                                      StatementContext& context) {
    std::vector<std::pair<RelationPtr, Oid>> users;
    for (const auto& [oid, table] : context.catalog().relations())
        if (const Oid function = conflict_function_of(*table, context.catalog()))
            users.emplace_back(table, function);
    TRY(rename());
    for (const auto& [table, function] : users)
        if (conflict_function_of(*table, context.catalog()) != function)
            TRY(store_conflict_function(table->oid, function, table->option("conflict_function"),
                                        context));
    return {};
}

}  // namespace aerolith
