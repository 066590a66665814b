#include "catalog/definition_costs.h"

namespace aerolith {

DefinitionCost DefinitionCosts::of(char object_class, Oid oid) const {
    const auto found = costs_.find({object_class, oid});
    return found == costs_.end() ? DefinitionCost() : found->second;
}

std::map<Oid, std::int64_t> DefinitionCosts::by_owner(Oid scope) const {
    std::map<Oid, std::int64_t> bytes;
    for (auto at = bytes_.lower_bound({scope, kInvalidOid});
         at != bytes_.end() && at->first.first == scope; ++at)
        bytes.emplace_hint(bytes.end(), at->first.second, at->second);
    return bytes;
}

void DefinitionCosts::set(Oid scope, char object_class, Oid oid, DefinitionCost cost) {
    const auto add_bytes = [&](Oid owner, std::int64_t bytes) {
        if (bytes == 0) return;
        if (const auto found = bytes_.find({scope, owner}); found != bytes_.end())
            bytes += found->second;
        bytes == 0 ? bytes_.erase({scope, owner}) : bytes_.set({scope, owner}, bytes);
    };
    const DefinitionCost old = of(object_class, oid);
    add_bytes(old.owner, -old.bytes);
    add_bytes(cost.owner, cost.bytes);
    cost.bytes == 0 ? costs_.erase({object_class, oid}) : costs_.set({object_class, oid}, cost);
}

}  // namespace aerolith
