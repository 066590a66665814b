#pragma once

#include "common/result.h"
#include "common/statement_boundary.h"
#include "types/type_info.h"

// Types whose order a user-defined operator class defines. Only a session can call such a class (class_calls.h), so
// values are compared with ValueOrder. The TypeInfo of a range with such a subtype_opclass has no comparison, hash or
// key encoding. The TypeInfo of a composite type keeps those of record_ops.
namespace aerolith {

/// Carries the error of a comparison function through algorithms that cannot return one.
struct BoundOrderFailure : StatementFailure {};

/// Returns the value of `result`, or throws its error as a BoundOrderFailure.
template <class T>
T value_or_throw(Result<T> result) {
    if (!result.ok()) throw BoundOrderFailure{{result.take_error()}};
    return std::move(*result);
}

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
/// Returns whether `type` is or contains such a range type, or a type whose order or equality is that of a user-defined
/// default class.
bool contains_user_order(Oid type);
/// Returns the error (0A000) for an `operation` that needs a sort key or hash of such a type.
Error user_order_unsupported(std::string_view operation, Oid type);

}  // namespace aerolith
