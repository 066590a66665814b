#include "catalog/partition_index.h"

#include "catalog/key_forms.h"
#include "catalog/value_bytes.h"
#include "functions/misc/hash_partition.h"
#include "types/range/user_order.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

std::optional<std::int64_t> integer_of(const Value& value, Oid type) {
    if (type == type_oid::kInt2) return value.as<std::int16_t>();
    if (type == type_oid::kInt4) return value.as<std::int32_t>();
    return type == type_oid::kInt8 ? std::optional(value.as<std::int64_t>()) : std::nullopt;
}

/// Maps all types whose values compare and hash identically to one representative type.
Oid comparison_family(Oid type) {
    const Oid base = base_type({type}).oid;
    if (base == type_oid::kInt2 || base == type_oid::kInt4) return type_oid::kInt8;
    return base == type_oid::kVarchar ? type_oid::kText : base;
}

}  // namespace

[[gnu::noinline]] std::shared_ptr<const PartitionIndex> PartitionIndex::of(
    const RelationDescriptor& table, const Catalog& catalog) {
    constexpr std::size_t kMaxCached = 64;
    thread_local std::map<std::pair<std::uint64_t, Oid>, std::shared_ptr<const PartitionIndex>>
        cache;
    const std::pair key(catalog.number(), table.oid);
    if (const auto found = cache.find(key); found != cache.end()) return found->second;
    auto index = std::make_shared<const PartitionIndex>(table, catalog);
    if (cache.size() >= kMaxCached) cache.clear();
    return cache[key] = std::move(index);
}

PartitionIndex::PartitionIndex(const RelationDescriptor& table, const Catalog& catalog)
    : type_(base_type(table.partition_key->columns[0].type).oid),
      strategy_(table.partition_key->strategy),
      has_one_column_(table.partition_key->columns.size() == 1),
      is_opaque_(has_collated_keys(table.partition_key->columns[0]) ||
                 table.partition_key->columns[0].user_class || contains_user_order(type_) ||
                 !type_info(type_).compare) {
    for (const Oid oid : catalog.children(table.oid)) add(*catalog.relation(oid));
    if (is_opaque_) return;
    std::ranges::sort(intervals_, [&](const Interval& a, const Interval& b) {
        if (a.low.has_value() != b.low.has_value()) return !a.low;
        if (const int order = a.low ? compare(*a.low, *b.low) : 0) return order < 0;
        return a.high && (!b.high || compare(*a.high, *b.high) < 0);
    });
}

void PartitionIndex::add(const RelationDescriptor& partition) {
    const PartitionBound& bound = *partition.partition_bound;
    const auto value_of = [&](const BoundValue& end) {
        return end.kind == BoundValue::Kind::kValue
                   ? std::optional(value_from_bytes({type_}, end.bytes))
                   : std::nullopt;
    };
    all_.push_back(partition.oid);
    if (bound.is_default) {
        default_ = partition.oid;
    } else if (strategy_ == 'h') {
        by_modulus_[bound.modulus][bound.remainder] = partition.oid;
    } else if (strategy_ == 'r') {
        intervals_.push_back(
            {value_of(bound.values[0]), value_of(bound.upper[0]), !has_one_column_, partition.oid});
    } else {
        for (const BoundValue& listed : bound.values) {
            if (const std::optional<Value> value = value_of(listed))
                intervals_.push_back({value, value, true, partition.oid});
            else
                null_ = partition.oid;
        }
    }
}

bool PartitionIndex::takes(Oid type) const {
    return !is_opaque_ && comparison_family(type) == comparison_family(type_);
}

int PartitionIndex::compare(const Value& left, const Value& right) const {
    const std::optional<std::int64_t> one = integer_of(left, base_type(left.type()).oid);
    if (!one) return type_info(type_).compare(left.datum(), right.datum());
    const std::int64_t other = *integer_of(right, base_type(right.type()).oid);
    return (*one > other) - (*one < other);
}

std::span<const PartitionIndex::Interval> PartitionIndex::overlapping(const Value* low,
                                                                      const Value* high) const {
    const auto first = std::ranges::partition_point(intervals_, [&](const Interval& each) {
        return low && each.high && compare(*each.high, *low) < (each.includes_high ? 0 : 1);
    });
    return {first, std::partition_point(first, intervals_.end(), [&](const Interval& each) {
                return !high || !each.low || compare(*each.low, *high) <= 0;
            })};
}

void PartitionIndex::find_equal(const Value& value, std::vector<Oid>& out) const {
    if (is_opaque_) return find_between(nullptr, nullptr, out);
    if (strategy_ == 'h') {
        const Result<std::uint64_t> hash = partition_hash(value);
        if (!has_one_column_ || !hash.ok()) return find_between(nullptr, nullptr, out);
        for (const auto& [modulus, partitions] : by_modulus_) {
            const auto found = partitions.find(
                static_cast<std::int32_t>(*hash % static_cast<std::uint64_t>(modulus)));
            if (found != partitions.end()) out.push_back(found->second);
        }
        return;
    }
    const std::size_t before = out.size();
    if (!value.is_null())
        for (const Interval& each : overlapping(&value, &value)) out.push_back(each.partition);
    else if (null_ != kInvalidOid)
        out.push_back(null_);
    if (default_ != kInvalidOid && (out.size() == before || !has_one_column_))
        out.push_back(default_);
}

void PartitionIndex::find_between(const Value* low, const Value* high, std::vector<Oid>& out,
                                  bool includes_high) const {
    if (strategy_ == 'h' || (!low && !high)) {
        out.insert(out.end(), all_.begin(), all_.end());
        return;
    }
    for (const Interval& each : overlapping(low, high))
        if (includes_high || !high || !each.low || compare(*each.low, *high) < 0)
            out.push_back(each.partition);
    if (default_ != kInvalidOid) out.push_back(default_);
}

}  // namespace aerolith
