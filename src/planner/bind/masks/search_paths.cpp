#include "planner/bind/masks/search_paths.h"

#include <set>

#include "catalog/routine.h"

namespace aerolith {
namespace {

/// The temporary schema is searched first unless the path names it.
bool is_fixed_search_path(std::string_view setting) {
    constexpr std::string_view kTemporary = "pg_temp";
    if (!setting.starts_with("search_path=") || setting.find("$user") != setting.npos) return false;
    const std::size_t last = setting.find_last_of("=, ") + 1;
    return setting.substr(last) == kTemporary && setting.find(kTemporary) == last;
}

}  // namespace

RoutinePtr find_redirectable_function(std::vector<ObjectUse> uses, const Catalog& catalog) {
    std::set<Oid> seen;
    const auto follow = [&](const StoredTree& tree) {
        uses.insert(uses.end(), tree->uses.begin(), tree->uses.end());
    };
    while (!uses.empty()) {
        const Oid object = uses.back().object;
        uses.pop_back();
        if (!seen.insert(object).second) continue;
        if (const auto op = catalog.operators().find(object))
            uses.push_back({op->descriptor.function});
        if (const TypePtr domain = catalog.types().find(object)) {
            uses.push_back({domain->base.oid});
            for (const DomainCheck& check : domain->checks) follow(check.condition);
        }
        RoutinePtr routine = catalog.routines().find(object);
        if (!routine) continue;
        const FunctionDescriptor& function = routine->descriptor;
        if (std::ranges::any_of(function.settings, is_fixed_search_path)) continue;
        if (!function.standard_body &&
            (function.language == "sql" || function.language == "plpgsql"))
            return routine;
        std::ranges::for_each(function.statements, follow);
    }
    return nullptr;
}

Status require_fixed_paths(std::vector<ObjectUse> uses, const RelationDescriptor& table,
                           std::int16_t column, const Catalog& catalog) {
    std::erase_if(uses, [&](const ObjectUse& use) {
        const RoutinePtr routine = catalog.routines().find(use.object);
        return routine && routine->descriptor.parameters.empty();
    });
    const RoutinePtr routine = find_redirectable_function(std::move(uses), catalog);
    if (!routine) return {};
    return mask_forbids(fmt::format("run function {} for", routine->descriptor.name), table, column)
        .detail("The function receives stored values and depends on the caller's search path.")
        .hint(kFixedPathHint);
}

}  // namespace aerolith
