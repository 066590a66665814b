#include "catalog/internal_aggregates.h"

#include <map>
#include <sstream>

#include "functions/aggregate/hypothetical.h"
#include "functions/registry.h"
#include "functions/type_functions.h"

namespace aerolith {
namespace {

struct EquivalentAggregate {
    std::string_view transition, final;
    Oid aggregate;
};

constexpr EquivalentAggregate kEquivalentAggregates[] = {
    {"numeric_accum", "numeric_var_pop", 2723},
    {"numeric_accum", "numeric_var_samp", 2646},
    {"numeric_accum", "numeric_stddev_pop", 2729},
    {"numeric_accum", "numeric_stddev_samp", 2717},
    {"int8_accum", "numeric_var_pop", 2718},
    {"int8_accum", "numeric_var_samp", 2641},
    {"int8_accum", "numeric_stddev_pop", 2724},
    {"int8_accum", "numeric_stddev_samp", 2712},
    {"int4_accum", "numeric_poly_var_pop", 2719},
    {"int4_accum", "numeric_poly_var_samp", 2642},
    {"int4_accum", "numeric_poly_stddev_pop", 2725},
    {"int4_accum", "numeric_poly_stddev_samp", 2713},
    {"int2_accum", "numeric_poly_var_pop", 2720},
    {"int2_accum", "numeric_poly_var_samp", 2643},
    {"int2_accum", "numeric_poly_stddev_pop", 2726},
    {"int2_accum", "numeric_poly_stddev_samp", 2714},
    {"numeric_accum", "numeric_avg", 2103},
    {"numeric_accum", "numeric_sum", 2114},
    {"numeric_avg_accum", "numeric_avg", 2103},
    {"numeric_avg_accum", "numeric_sum", 2114},
    {"int8_accum", "numeric_avg", 2100},
    {"int8_accum", "numeric_sum", 2107},
    {"int8_avg_accum", "numeric_poly_avg", 2100},
    {"int8_avg_accum", "numeric_poly_sum", 2107},
    {"bool_accum", "bool_alltrue", 2517},
    {"bool_accum", "bool_anytrue", 2518},
    {"array_agg_transfn", "array_agg_finalfn", 2335},
    {"array_agg_array_transfn", "array_agg_array_finalfn", 4053},
    {"string_agg_transfn", "string_agg_finalfn", 3538},
    {"bytea_string_agg_transfn", "bytea_string_agg_finalfn", 3545},
    {"json_agg_transfn", "json_agg_finalfn", 3175},
    {"jsonb_agg_transfn", "jsonb_agg_finalfn", 3267},
    {"json_object_agg_transfn", "json_object_agg_finalfn", 3197},
    {"jsonb_object_agg_transfn", "jsonb_object_agg_finalfn", 3270},
    {"range_agg_transfn", "range_agg_finalfn", 4301},
    {"multirange_agg_transfn", "multirange_agg_finalfn", 6227},
    {"ordered_set_transition", "percentile_disc_final", 3972},
    {"ordered_set_transition", "percentile_cont_float8_final", 3974},
    {"ordered_set_transition", "percentile_cont_interval_final", 3976},
    {"ordered_set_transition", "percentile_disc_multi_final", 3978},
    {"ordered_set_transition", "percentile_cont_float8_multi_final", 3980},
    {"ordered_set_transition", "percentile_cont_interval_multi_final", 3982},
    {"ordered_set_transition", "mode_final", 3984},
    {"ordered_set_transition_multi", "rank_final", 3986},
    {"ordered_set_transition_multi", "percent_rank_final", 3988},
    {"ordered_set_transition_multi", "cume_dist_final", 3990},
    {"ordered_set_transition_multi", "dense_rank_final", 3992},
};

/// A TypeFunction in the form that overload resolution takes. Not copyable, because `function` points to `spec`.
struct ListedSupportFunction {
    explicit ListedSupportFunction(const TypeFunction& listed) {
        spec.oid = listed.oid;
        spec.nulls = listed.strict ? Nulls::kReturnNull : Nulls::kCalled;
        function.signature.name = listed.name;
        function.signature.result = listed.result;
        std::istringstream types{std::string(listed.arguments)};
        for (Oid type = kInvalidOid; types >> type;) function.signature.arguments.push_back(type);
    }
    ListedSupportFunction(const ListedSupportFunction&) = delete;
    ListedSupportFunction& operator=(const ListedSupportFunction&) = delete;

    FunctionSpec spec;
    ScalarFunction function{&spec, {}};
};

}  // namespace

const ScalarFunction* aggregate_support_function(std::string_view name) {
    static const auto* const all = [] {
        auto functions = std::make_unique<std::map<std::string_view, ListedSupportFunction>>();
        for (const TypeFunction& listed : type_functions())
            functions->try_emplace(listed.name, listed);
        return functions.release();
    }();
    const auto found = all->find(name);
    return found == all->end() ? nullptr : &found->second.function;
}

const AggregateFunction* equivalent_aggregate(const AggregateMethod& method) {
    const TypeFunction* transition = find_type_function(method.transition);
    const TypeFunction* final = find_type_function(method.final);
    if (!transition || !final) return nullptr;
    for (const EquivalentAggregate& each : kEquivalentAggregates)
        if (each.transition == transition->name && each.final == final->name)
            return Registry::instance().aggregate(each.aggregate);
    return nullptr;
}

char aggregate_kind(const AggregateDefinition& aggregate) {
    return aggregate.plain.ordered_kind ? aggregate.plain.ordered_kind : 'n';
}

char aggregate_kind(const AggregateFunction& built_in) {
    return is_hypothetical_set(built_in) ? 'h' : built_in.spec->ordered_set ? 'o' : 'n';
}

std::pair<Oid, Oid> serialization_functions(Oid combine) {
    const TypeFunction* function = find_type_function(combine);
    if (!function) return {};
    const std::string stem(function->name.substr(0, function->name.rfind('_')));
    const TypeFunction* serialize = find_type_function(stem + "_serialize");
    const TypeFunction* deserialize = find_type_function(stem + "_deserialize");
    if (!serialize || !deserialize) return {};
    return {serialize->oid, deserialize->oid};
}

}  // namespace aerolith
