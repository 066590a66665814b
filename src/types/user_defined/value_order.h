#pragma once

#include "types/range/user_order.h"

namespace aerolith {

/// Returns whether ORDER BY accepts the type. The fields of an anonymous record are checked only by a comparison.
bool has_default_order(Oid type);
/// Returns whether DISTINCT and GROUP BY accept the type.
bool has_default_equality(Oid type);
/// Returns the error (42883) for a comparison of a type that has no order or no equality.
Error no_comparison_for(Oid type, bool is_for_equality);

/// Compares non-NULL values by the default operator class of their type. Unlike TypeInfo::compare, it supports
/// user-defined classes. A comparison that fails throws BoundOrderFailure.
class ValueOrder {
  public:
    explicit ValueOrder(Oid type);

    /// Returns whether the type's definition involves no user-defined function, which could contradict itself.
    bool is_built_in() const { return built_in_ != nullptr; }
    /// Returns <0, 0 or >0.
    int compare(Datum left, Datum right) const {
        return built_in_ ? built_in_(left, right) : user_compare(left, right);
    }
    bool equals(Datum left, Datum right) const {
        return built_in_ ? built_in_(left, right) == 0 : user_equals(left, right);
    }

  private:
    int user_compare(Datum left, Datum right) const;
    bool user_equals(Datum left, Datum right) const;

    Oid type_;
    int (*built_in_)(Datum, Datum);
};

/// Returns whether two arrays of one type are equal. The elements need no order. May throw BoundOrderFailure.
bool are_arrays_equal(std::string_view left, std::string_view right);

}  // namespace aerolith
