#include "session/deferred_checks.h"

#include "common/scoped_value.h"

namespace aerolith {

/// Memory limit for deferred events. Older events spill to disk.
static constexpr std::size_t kDeferredEventBytes = 4u << 20;

bool DeferredChecks::is_deferred(Oid constraint, bool initially) const {
    const auto said = modes_.deferred.find(constraint);
    return said != modes_.deferred.end() ? said->second : modes_.all.value_or(initially);
}

Status DeferredChecks::add(DeferredEvent event) {
    events_.add(std::move(event));
    return events_.bound_memory(temp_, kDeferredEventBytes);
}

Status DeferredChecks::add(EventQueue events) {
    return events_.append(std::move(events), temp_, kDeferredEventBytes);
}

Status DeferredChecks::for_each_unsettled(const Visitor& visit) const {
    const auto is_settled = [&](std::size_t at) {
        return at < is_settled_.size() && is_settled_[at];
    };
    for (std::size_t at = 0; at < events_.size();) {
        if (is_settled(at)) {
            ++at;
            continue;
        }
        for (const DeferredEvent& event : TRY(events_.read_batch(at))) {
            if (!is_settled(at)) TRY(visit(at, event));
            ++at;
        }
    }
    return {};
}

void DeferredChecks::mark_settled(std::size_t position) {
    if (is_settled_.size() <= position) is_settled_.resize(events_.size());
    if (settled_.empty() || settled_.back().first + settled_.back().count != position)
        settled_.push_back({position, 0});
    is_settled_[position] = true;  // after all allocations, which can fail
    ++settled_.back().count;
    ++settled_count_;
}

Status DeferredChecks::settle_due(const std::function<bool(const DeferredEvent&)>& is_due,
                                  const Visitor& settle) {
    const ScopedValue settling(settling_, settling_ + 1);
    return for_each_unsettled([&](std::size_t position, const DeferredEvent& event) -> Status {
        if (!is_due(event)) return {};
        mark_settled(position);
        return settle(position, event);
    });
}

bool DeferredChecks::has_unsettled(const std::function<bool(const DeferredEvent&)>& matches) const {
    bool found = false;
    const Status read = for_each_unsettled([&](std::size_t, const DeferredEvent& event) {
        found = found || matches(event);
        return Status();
    });
    return found || !read.ok();
}

Status DeferredChecks::discard_settled() {
    if (settled_count_ == 0 || settling_ > 0) return {};
    EventQueue left;
    TRY(for_each_unsettled([&](std::size_t, const DeferredEvent& event) {
        left.add(event);
        return left.bound_memory(temp_, kDeferredEventBytes);
    }));
    events_ = std::move(left);
    is_settled_.clear();
    settled_.clear();
    settled_count_ = 0;
    return {};
}

void DeferredChecks::roll_back_to(const Mark& mark) {
    for (; settled_count_ > mark.settled; --settled_count_) {
        SettledRun& last = settled_.back();
        is_settled_[last.first + --last.count] = false;
        if (last.count == 0) settled_.pop_back();
    }
    events_.truncate(mark.events);
    modes_ = mark.modes;
}

void DeferredChecks::clear() {
    events_ = {};
    is_settled_.clear();
    settled_.clear();
    settled_count_ = 0;
    modes_ = {};
}

}  // namespace aerolith
