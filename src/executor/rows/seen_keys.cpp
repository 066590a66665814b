#include "executor/rows/seen_keys.h"

#include "planner/nodes/node.h"
#include "storage/spill/spill_set.h"
#include "txn/session_slot.h"

namespace aerolith {

SeenKeys::SeenKeys(ExecContext& context) : context_(context) {}
SeenKeys::~SeenKeys() = default;

Result<bool> SeenKeys::is_spilled(std::string_view key) {
    bool found = false;
    if (older_)
        TRY(older_->find(key, UINT64_MAX, [&](const SpillEntry&) {
            found = true;
            return false;
        }));
    return found;
}

Result<bool> SeenKeys::contains(std::string_view key) {
    return recent_->find(key) != KeyTable::kNone || TRY(is_spilled(key));
}

Result<bool> SeenKeys::insert(std::string_view key) {
    if (TRY(is_spilled(key)) || !recent_->insert(key).inserted) return false;
    if (recent_->bytes() > context_.settings.hash_mem_bytes)
        if (SpillSpace* space = context_.transaction.spill_space()) TRY(spill(*space));
    return true;
}

Status SeenKeys::spill(SpillSpace& space) {
    std::vector<std::string_view> keys;
    keys.reserve(recent_->size());
    for (std::uint32_t id = 0; id < recent_->size(); ++id) keys.push_back(recent_->key(id));
    std::ranges::sort(keys);
    if (!older_) older_ = std::make_unique<SpillSet>(space);
    const Pause pause = yielding_pause(&context_.transaction.session().cancel());
    const auto produce = [&](const SpillSet::Add& add) -> Status {
        for (const std::string_view key : keys) TRY(add({key, {}}));
        return {};
    };
    TRY(older_->add(produce, pause));
    recent_.emplace();
    return older_->merge_if_due(pause);
}

bool may_repeat_rows(const PhysicalNode& plan) {
    if (plan.kind == PlanKind::kFilter || plan.kind == PlanKind::kProject)
        return may_repeat_rows(plan.child());
    return plan.kind != PlanKind::kScan;
}

}  // namespace aerolith
