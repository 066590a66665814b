#include "functions/aggregate/aggregate_state.h"
#include "functions/aggregate/arena_string_buffer.h"
#include "functions/families.h"
#include "types/range/multirange.h"
#include "types/range/user_order.h"

namespace aerolith {
namespace {

/// Stores the input values, each prefixed with its size, and combines them only once, in finish().
template <bool intersects>
struct GatheredRanges {
    ArenaStringBuffer values;

    Status add(const VectorView* arguments, std::size_t row, Arena& arena) {
        const auto value = arguments[0].get<std::string_view>(row);
        std::string size;
        append_little(size, static_cast<std::uint32_t>(value.size()));
        TRY(values.append(size, arena));
        return values.append(value, arena);
    }
    Status merge(const GatheredRanges& other, Arena& arena) {
        return values.append({other.values.text, other.values.size}, arena);
    }
    Status finish(Vector& out, std::size_t row) const {
        return catch_bound_failure([&] {
            store_result(out, row);
            return Status();
        });
    }
    void store_result(Vector& out, std::size_t row) const {
        std::optional<Multirange> all;
        for (std::string_view rest(values.text, values.size); !rest.empty();) {
            const auto size = load_little<std::uint32_t>(rest.data());
            const Multirange more = ranges_of(rest.substr(sizeof size, size));
            rest.remove_prefix(sizeof size + size);
            if (!all)
                all = more;
            else if (intersects)
                all = multirange_intersection(*all, more);
            else
                all->ranges.insert(all->ranges.end(), more.ranges.begin(), more.ranges.end());
        }
        if (!all) return out.set_null(row);
        std::string stored;
        if (out.type().oid == all->facts->multirange)
            store_multirange(make_multirange(*all->facts, std::move(all->ranges)), stored);
        else
            store_range(all->ranges.empty() ? Range{all->facts} : all->ranges.front(), stored);
        out.set(row, Datum::of<std::string_view>(stored));
    }
};

constexpr AggregateCode kUnion = kAggregateCode<GatheredRanges<false>>,
                        kIntersection = kAggregateCode<GatheredRanges<true>>;

constexpr AggregateSpec kRangeAggregates[] = {
    aggregate(4301, "range_agg(anyrange) -> anymultirange", kUnion,
              "Union of the non-null input ranges, as a multirange.",
              {"SELECT range_agg(int4range(x, x + 2)) FROM (VALUES (1), (2), (7)) t(x)",
               "{[1,4),[7,9)}"}),
    aggregate(6227, "range_agg(anymultirange) -> anymultirange", kUnion,
              "Union of the non-null input ranges, as a multirange."),
    aggregate(
        4450, "range_intersect_agg(anyrange) -> anyrange", kIntersection,
        "Intersection of the non-null input ranges.",
        {"SELECT range_intersect_agg(int4range(x, x + 2)) FROM (VALUES (1), (2)) t(x)", "[2,3)"}),
    aggregate(4389, "range_intersect_agg(anymultirange) -> anymultirange", kIntersection,
              "Intersection of the non-null input ranges."),
};

}  // namespace

std::span<const AggregateSpec> range_aggregates() {
    return kRangeAggregates;
}

}  // namespace aerolith
