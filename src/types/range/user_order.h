#pragma once

#include <functional>
#include <memory>
#include "common/result.h"
#include "common/statement_boundary.h"
#include "types/type_info.h"

// Range types whose subtype_opclass has a user-defined comparison function. Only a session can call that function, so
// the TypeInfo of such a type has no comparison, hash or key encoding.
namespace aerolith {

class StatementMeter;

/// Calls the comparison function of the range type `range` for two values of its subtype.
using BoundComparator = std::function<Result<int>(Oid range, Datum left, Datum right)>;

/// Makes `comparator` serve the fiber that runs under `meter`. Pass null before the meter is destroyed. Thread-safe.
void set_bound_comparator(const StatementMeter& meter, std::shared_ptr<BoundComparator> comparator);
/// Returns the comparator of the calling fiber. Returns null in parallel workers and outside of sessions.
std::shared_ptr<BoundComparator> running_bound_comparator();

/// Carries the error of a comparison function through range algorithms, which cannot return one.
struct BoundOrderFailure : StatementFailure {};

/// Compares two values of the subtype of `range`. Throws BoundOrderFailure if the function fails or cannot be called.
int compare_by_user_order(Oid range, Datum left, Datum right);

/// Runs `body`, which returns a Status or Result, and converts a BoundOrderFailure into the returned error.
template <class Body>
auto catch_bound_failure(Body&& body) -> decltype(body()) {
    try {
        return body();
    } catch (BoundOrderFailure& failure) {
        return std::move(failure.error);
    }
}

/// Returns whether `type` is a range or multirange with a user-defined order, or a domain over one.
bool is_user_ordered_range(Oid type);
/// Returns whether `type` is or contains such a range type.
bool contains_user_order(Oid type);
/// Returns the error (0A000) for an `operation` that needs a sort key or hash of such a type.
Error user_order_unsupported(std::string_view operation, Oid type);

}  // namespace aerolith
