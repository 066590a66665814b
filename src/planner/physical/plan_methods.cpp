#include "planner/physical/plan_methods.h"

namespace aerolith {

bool PlanMethods::is_enabled(std::string_view setting) const {
    const Result<std::string> value = eval.setting(setting, true);
    return !value.ok() || *value != "off";
}

PlanMethods plan_methods(EvalContext& eval) {
    PlanMethods methods{.eval = eval};
    methods.seq_scan = methods.is_enabled("enable_seqscan");
    methods.index_scan = methods.is_enabled("enable_indexscan");
    methods.bitmap_scan = methods.is_enabled("enable_bitmapscan");
    methods.index_only_scan = methods.is_enabled("enable_indexonlyscan");
    methods.hash_join = methods.is_enabled("enable_hashjoin");
    methods.merge_join = methods.is_enabled("enable_mergejoin");
    methods.nested_loop = methods.is_enabled("enable_nestloop");
    return methods;
}

}  // namespace aerolith
