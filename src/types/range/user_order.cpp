#include "types/range/user_order.h"
#include <mutex>
#include <unordered_map>
#include "common/statement_meter.h"
#include "types/range/bound_order.h"

namespace aerolith {
namespace {

struct BoundComparators {
    std::mutex mutex;
    std::unordered_map<const StatementMeter*, std::shared_ptr<BoundComparator>> by_meter;
};

BoundComparators& bound_comparators() {
    static auto* const all = new BoundComparators;
    return *all;
}

}  // namespace

void set_bound_comparator(const StatementMeter& meter,
                          std::shared_ptr<BoundComparator> comparator) {
    BoundComparators& all = bound_comparators();
    const std::lock_guard lock(all.mutex);
    if (comparator)
        all.by_meter[&meter] = std::move(comparator);
    else
        all.by_meter.erase(&meter);
}

std::shared_ptr<BoundComparator> running_bound_comparator() {
    BoundComparators& all = bound_comparators();
    const std::lock_guard lock(all.mutex);
    const auto found = all.by_meter.find(StatementMeter::running());
    return found == all.by_meter.end() ? nullptr : found->second;
}

int compare_by_user_order(Oid range, Datum left, Datum right) {
    const std::shared_ptr<BoundComparator> comparator = running_bound_comparator();
    if (!comparator)
        throw BoundOrderFailure{
            {user_order_unsupported("a comparison in a background task", range)}};
    Result<int> order = (*comparator)(range, left, right);
    if (!order.ok()) throw BoundOrderFailure{{order.take_error()}};
    return *order;
}

bool is_user_ordered_range(Oid type) {
    const RangeTypeInfo* range =
        type < kFirstUserOid ? nullptr : find_range_type(base_type({type}).oid);
    return range && !type_info(range->range).compare;
}

Error user_order_unsupported(std::string_view operation, Oid type) {
    return error(SqlState::kFeatureNotSupported, "{} is not supported for type {}", operation,
                 format_type({type}))
        .detail("The operator class of its range bounds has a user-defined order.");
}

}  // namespace aerolith
