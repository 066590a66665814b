#include "session/deferred_checks.h"

#include "common/scoped_value.h"

namespace aerolith {

bool DeferredChecks::is_deferred(Oid constraint, bool initially) const {
    const auto said = modes_.deferred.find(constraint);
    return said != modes_.deferred.end() ? said->second : modes_.all.value_or(initially);
}

Status DeferredChecks::settle_due(const std::function<bool(const ForeignKeyEvent&)>& is_due,
                                  const std::function<Status(const ForeignKeyEvent&)>& settle) {
    const ScopedValue settling(settling_, settling_ + 1);
    for (std::size_t at = 0; at < events_.size(); ++at) {
        if (events_[at].is_settled || !is_due(events_[at].event)) continue;
        settled_.push_back(at);
        events_[at].is_settled = true;
        TRY(settle(events_[at].event));
    }
    return {};
}

bool DeferredChecks::has_unsettled(
    const std::function<bool(const ForeignKeyEvent&)>& matches) const {
    return std::ranges::any_of(
        events_, [&](const Entry& entry) { return !entry.is_settled && matches(entry.event); });
}

void DeferredChecks::forget_settled() {
    if (settled_.empty() || settling_ > 0) return;
    std::erase_if(events_, [](const Entry& entry) { return entry.is_settled; });
    settled_.clear();
}

void DeferredChecks::roll_back_to(const Mark& mark) {
    for (; settled_.size() > mark.settled; settled_.pop_back())
        events_[settled_.back()].is_settled = false;
    while (events_.size() > mark.events) events_.pop_back();
    modes_ = mark.modes;
}

void DeferredChecks::clear() {
    events_.clear();
    settled_.clear();
    modes_ = {};
}

}  // namespace aerolith
