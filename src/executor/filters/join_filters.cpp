#include "executor/filters/join_filters.h"

namespace aerolith {

JoinFilters::JoinFilters(const PhysicalHashJoin& join, std::size_t side, ExecContext& context)
    : context_(context) {
    const auto &own = side == 0 ? join.left_keys : join.right_keys,
               &other = side == 0 ? join.right_keys : join.left_keys;
    for (std::size_t i = 0; i < own.size(); ++i) {
        if (!PhysicalHashJoin::are_filter_keys(*own[i], *other[i])) continue;
        if (const auto target = join.child(1 - side).filterable_source(other[i]->column()))
            columns_.push_back({own[i]->column(), *target});
    }
}

void JoinFilters::add(const Chunk& rows) {
    std::size_t count = 0;
    for (Column& column : columns_) {
        append_filter_keys(rows.columns[column.slot], rows.size, column.keys);
        count += column.keys.capacity();
    }
    if (count * sizeof(std::int64_t) > context_.settings.hash_mem_bytes / 2) columns_.clear();
}

void JoinFilters::publish() {
    std::erase_if(context_.worker.filters,
                  [](const auto& known) { return known.filter.expired(); });
    for (const Column& column : std::exchange(columns_, {})) {
        published_.push_back(std::make_shared<const RuntimeFilter>(column.keys));
        context_.worker.filters.push_back(
            {column.target.scan, column.target.slot, published_.back()});
    }
}

void ScanFilters::renew() {
    uses_.clear();
    for (const PublishedFilter& known : context_.worker.filters)
        if (auto filter = known.scan == &scan_ ? known.filter.lock() : nullptr)
            uses_.push_back({known.slot, filter.get()});
}

SelectionPtr ScanFilters::matching(Use& use, const Chunk& rows) {
    if (use.asked >= 2 * kVectorSize && use.passed * 10 > use.asked * 9) return nullptr;
    SelectionPtr passed = use.filter->matching(rows.columns[use.slot], rows.size);
    use.asked += rows.size;
    use.passed += passed->size();
    if (context_.worker.statistics)
        (*context_.worker.statistics)[&scan_].filtered += rows.size - passed->size();
    return passed->size() == rows.size ? nullptr : passed;
}

void ScanFilters::filter(Chunk& rows) {
    for (Use& use : uses_)
        if (const SelectionPtr passed = rows.size > 0 ? matching(use, rows) : nullptr)
            rows.select(passed);
}

}  // namespace aerolith
