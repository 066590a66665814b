#pragma once

#include "types/range/range.h"
#include "types/range/user_order.h"
#include "types/range/user_range.h"

namespace aerolith {

/// The order and equality of the bounds of one range type: those of its subtype, with each string in a bound compared
/// by its collation. The fields of a composite subtype are looked up on each use, because ALTER TYPE can change them.
class BoundOrder {
  public:
    explicit BoundOrder(const RangeTypeInfo& facts)
        : element_(type_info(facts.element)), range_(facts.range) {
        if (facts.range < kFirstUserOid) return;
        ordering_ = static_cast<const UserRangeType&>(type_info(facts.range)).ordering;
        if (element_.physical == Physical::kBytes) find_collations();
    }

    const RangeOrdering& ordering() const { return ordering_; }
    /// Returns the collations with a locale that apply to a bound. If there are none, the subtype defines the order.
    std::span<const Collation* const> collations() const { return collations_; }
    /// Returns the collation of a field of a composite type within the subtype, or null for byte order.
    const Collation* field_collation(const TypeInfo& row, std::size_t position) const;

    /// Compares two values of the subtype, returning <0, 0 or >0. May throw BoundOrderFailure.
    int compare(Datum a, Datum b) const {
        if (ordering_.is_user_defined) return compare_by_user_order(range_, a, b);
        return collations_.empty() ? element_.compare(a, b) : compare_collated(a, b);
    }
    /// Compares two bounds. If the values are equal, an exclusive lower bound sorts just after the value and an
    /// exclusive upper bound just before it.
    int compare(const RangeBound& a, const RangeBound& b) const;
    /// Returns a hash that is the same for values that compare() considers equal.
    std::uint64_t hash(Datum value) const;
    /// Appends a key for a value of the subtype. memcmp() orders the keys as compare() orders the values.
    void encode_key(Datum value, std::string& out) const;
    /// Appends ICU's sort key for the first megabyte of a string, and returns the rest of the string.
    std::string append_string_key(Oid type, Datum value, const Collation& collation,
                                  std::string& out) const;

  private:
    void find_collations();
    int compare_collated(Datum a, Datum b) const;
    std::string key_of(Datum value) const;
    void append_key(Oid oid, Datum value, const Collation* collation, std::string& out) const;

    const TypeInfo& element_;
    Oid range_;
    RangeOrdering ordering_;
    std::vector<const Collation*> collations_;
};

}  // namespace aerolith
