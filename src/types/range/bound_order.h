#pragma once

#include "types/range/range.h"
#include "types/range/user_range.h"

namespace aerolith {

/// The order of the bounds of one range type: by its collation if it has one, and then as its subtype compares them.
/// The collation is deterministic, so equality and hashes are those of the subtype.
class BoundOrder {
  public:
    explicit BoundOrder(const RangeTypeInfo& facts) : element_(type_info(facts.element)) {
        if (facts.range >= kFirstUserOid)
            strings_ = static_cast<const UserRangeType&>(type_info(facts.range)).strings;
    }

    /// Returns the collation, or null if the subtype alone defines the order.
    const Collation* collation() const { return strings_.collation; }

    /// Compares two values of the subtype, returning <0, 0 or >0.
    int compare(Datum a, Datum b) const {
        const int order = collation() ? collate(a, b) : 0;
        return order ? order : element_.compare(a, b);
    }
    /// Like compare_bounds(), but applies the collation.
    int compare(const RangeBound& a, const RangeBound& b) const {
        const int order =
            collation() && !a.is_infinite && !b.is_infinite ? collate(a.value, b.value) : 0;
        return order ? order : compare_bounds(element_, a, b);
    }
    /// Appends a key for a value of the subtype. memcmp() orders the keys as compare() orders the values.
    void encode_key(Datum value, std::string& out) const {
        if (collation()) out += sort_key(value);
        element_.encode_key(value, out);
    }

  private:
    std::string sort_key(Datum value) const;
    int collate(Datum a, Datum b) const { return sort_key(a).compare(sort_key(b)); }

    const TypeInfo& element_;
    RangeCollation strings_;
};

}  // namespace aerolith
