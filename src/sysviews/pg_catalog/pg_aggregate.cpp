#include "catalog/internal_aggregates.h"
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
    const AggregateFunction* built_in = Registry::instance().aggregate(oid);
    const char kind = built_in ? aggregate_kind(*built_in) : aggregate_kind(aggregate);
    std::int16_t direct = aggregate.plain.direct_count;
    if (built_in && kind != 'n') direct = kind == 'h' || built_in->signature.arguments.size() > 1;
    row.set("aggfnoid", oid).set("aggkind", kind).set("aggnumdirectargs", direct);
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

Status produce_pg_aggregate(SystemViewContext& context, RowBuilder& row) {
    for (const AggregateFunction& function : Registry::instance().all_aggregates())
        TRY(emit_aggregate(row, function.spec->oid, {}));
    for (const auto& [oid, routine] : context.session.catalog().routines())
        if (const auto& aggregate = routine->descriptor.aggregate)
            TRY(emit_aggregate(row, oid, *aggregate));
    return {};
}

}  // namespace aerolith
