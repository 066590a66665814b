#include "executor/spill/sorted_batches.h"

namespace aerolith {

SortedBatches::SortedBatches(SpillSpace* space, const StopRequest& cancel)
    : space_(space), check_cancel_([&cancel] {
          return cancel.is_cancelled() ? Status(cancel.error()) : Status();
      }) {}

Status SortedBatches::add(const std::function<Status(const SortedRun::Reader&)>& produce) {
    const std::lock_guard lock(mutex_);
    if (!entries_) entries_.emplace(*space_);
    const auto produce_entries = [&](const SpillSet::Add& add) {
        return produce([&](std::string_view key, std::string_view value) {
            return add({key, value});
        });
    };
    TRY(entries_->add(produce_entries, check_cancel_));
    return entries_->merge_if_due(check_cancel_);
}

Status SortedBatches::read(const SortedRun::Reader& visit) const {
    const std::unique_ptr<SpillCursor> cursor = entries_->scan({}, Direction::kForward);
    while (const SpillEntry* entry = TRY(cursor->next())) TRY(visit(entry->key, entry->value));
    return {};
}

}  // namespace aerolith
