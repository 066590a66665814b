#include "catalog/internal_aggregates.h"
#include "functions/aggregate/hypothetical.h"
#include "functions/registry.h"
#include "session/system_view_context.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {
namespace {

/// `prefix` is the prefix of the column names: "agg" or "aggm".
void set_method(RowBuilder& row, const std::string& prefix, const AggregateMethod& method) {
    row.set(prefix + "transfn", method.transition)
        .set(prefix + "finalfn", method.final)
        .set(prefix + "finalextra", method.final_extra)
        .set(prefix + "finalmodify", method.final_modify)
        .set(prefix + "transtype", method.state)
        .set(prefix + "transspace", method.space);
    if (method.initial) row.set(prefix + "initval", *method.initial);
}

Status emit_aggregate(RowBuilder& row, Oid oid, const AggregateDefinition& aggregate) {
    const AggregateFunction* built_in = oid < kFirstUserOid ? Registry::instance().aggregate(oid)
                                                            : equivalent_aggregate(aggregate.plain);
    const bool is_ordered = built_in && built_in->spec->ordered_set;
    const bool is_hypothetical = is_ordered && is_hypothetical_set(*built_in);
    row.set("aggfnoid", oid).set("aggkind", is_hypothetical ? 'h' : is_ordered ? 'o' : 'n');
    if (is_ordered)
        row.set(
            "aggnumdirectargs",
            static_cast<std::int16_t>(is_hypothetical || built_in->signature.arguments.size() > 1));
    set_method(row, "agg", aggregate.plain);
    set_method(row, "aggm", aggregate.moving);
    const auto [serialize, deserialize] = serialization_functions(aggregate.combine);
    row.set("aggserialfn", serialize).set("aggdeserialfn", deserialize);
    return row.set("aggminvtransfn", aggregate.moving.inverse)
        .set("aggcombinefn", aggregate.combine)
        .set("aggsortop", aggregate.sort_operator)
        .emit();
}

}  // namespace

Status produce_pg_aggregate(SystemViewContext& context, const VirtualTable::Emit& emit) {
    RowBuilder row("pg_catalog", "pg_aggregate", emit);
    for (const AggregateFunction& function : Registry::instance().all_aggregates())
        TRY(emit_aggregate(row, function.spec->oid, {}));
    for (const auto& [oid, routine] : context.session.catalog().routines())
        if (const auto& aggregate = routine->descriptor.aggregate)
            TRY(emit_aggregate(row, oid, *aggregate));
    return {};
}

}  // namespace aerolith
