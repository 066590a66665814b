#pragma once

#include <map>
#include <memory>
#include <span>

#include "catalog/catalog.h"

namespace aerolith {

/// Finds the partitions of one table by the first column of its partition key, in logarithmic time. A result includes
/// every partition that can hold a matching row, and may include others. Immutable.
class PartitionIndex {
  public:
    /// Returns the PartitionIndex of a partitioned table. Each thread caches the result per catalog.
    static std::shared_ptr<const PartitionIndex> of(const RelationDescriptor& table,
                                                    const Catalog& catalog);
    PartitionIndex(const RelationDescriptor& table, const Catalog& catalog);

    /// Returns whether values of `type` are comparable with the first partition key column, and so can be looked up.
    bool takes(Oid type) const;
    /// Appends to `out` the partitions that may hold keys equal to `value`, which may be NULL.
    /// REQUIRES: takes() is true for the value's type.
    void find_equal(const Value& value, std::vector<Oid>& out) const;
    /// Appends the partitions for keys from `low`, inclusive, to `high`. A null pointer means unbounded.
    /// REQUIRES: takes() for both types, and neither value is SQL NULL.
    void find_between(const Value* low, const Value* high, std::vector<Oid>& out,
                      bool includes_high = true) const;

  private:
    /// A range partition, or one value of a list partition. A missing end is unbounded.
    struct Interval {
        std::optional<Value> low, high;
        bool includes_high = true;
        Oid partition = kInvalidOid;
    };
    void add(const RelationDescriptor& partition);
    int compare(const Value& left, const Value& right) const;
    /// Returns the partition intervals that overlap [low, high]. A null pointer means unbounded.
    std::span<const Interval> overlapping(const Value* low, const Value* high) const;

    Oid type_;
    char strategy_;
    bool has_one_column_;
    bool is_opaque_;  // keys do not compare or hash as their type does, so every lookup finds all
    std::vector<Interval> intervals_;  // ascending
    std::map<std::int32_t, std::map<std::int32_t, Oid>> by_modulus_;
    std::vector<Oid> all_;
    Oid default_ = kInvalidOid, null_ = kInvalidOid;
};

}  // namespace aerolith
