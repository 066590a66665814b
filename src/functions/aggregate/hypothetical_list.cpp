// Hypothetical-set aggregates: the rank that a row would have in the sorted input. The binder passes the sort order,
// then the values of the hypothetical row, then those of the input row.
#include "functions/aggregate/aggregate_state.h"
#include "functions/aggregate/hypothetical.h"
#include "functions/families.h"
#include "types/type_info.h"
#include "types/user_defined/value_order.h"

namespace aerolith {
namespace {

struct HypotheticalRank {
    struct Key {
        bool is_null;
        Datum value;
    };
    std::int64_t rows, rows_before, peers, groups_before;
    Key* last_group;  // the sort keys of the last group that was counted

    /// Counts a new group unless `row` equals the previous one. REQUIRES: the rows arrive in sort order.
    void count_group(std::span<const Vector> keys, std::size_t row, Arena& arena) {
        bool is_same = last_group != nullptr;
        for (std::size_t i = 0; is_same && i < keys.size(); ++i)
            is_same = keys[i].is_null(row) == last_group[i].is_null &&
                      (last_group[i].is_null ||
                       ValueOrder(keys[i].type().oid).equals(keys[i].at(row), last_group[i].value));
        if (is_same) return;
        ++groups_before;
        if (!last_group)
            last_group = static_cast<Key*>(arena.allocate(keys.size() * sizeof(Key), alignof(Key)));
        for (std::size_t i = 0; i < keys.size(); ++i) {
            Datum value = keys[i].is_null(row) ? Datum() : keys[i].at(row);
            if (!keys[i].is_null(row) && keys[i].physical() == Physical::kBytes)
                value = Datum::of<std::string_view>(arena.copy(value.as<std::string_view>()));
            new (last_group + i) Key{keys[i].is_null(row), value};
        }
    }
};

/// Returns a negative number if the input row sorts before the hypothetical row, and 0 if they are peers.
int compare_with_hypothetical(std::span<const Vector> arguments, std::size_t row) {
    const auto orders = arguments[0].at(row).as<std::string_view>();
    for (std::size_t i = 0; i < orders.size(); ++i) {
        const Vector &wanted = arguments[1 + i], &key = arguments[1 + orders.size() + i];
        const HypotheticalOrder order = HypotheticalOrder::decode(orders[i]);
        if (key.is_null(row) && wanted.is_null(row)) continue;
        if (key.is_null(row) || wanted.is_null(row))
            return key.is_null(row) == order.nulls_first ? -1 : 1;
        if (const int sign = ValueOrder(key.type().oid).compare(key.at(row), wanted.at(row)))
            return (sign < 0) != order.descending ? -1 : 1;
    }
    return 0;
}

template <bool counts_groups>
Status rank_rows(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                 std::byte* const* states, Arena& arena) {
    for (std::size_t row = 0; row < count; ++row) {
        HypotheticalRank& state = state_in<HypotheticalRank>(states[row]);
        const int order = compare_with_hypothetical(arguments, row);
        ++state.rows;
        state.rows_before += order < 0;
        state.peers += order == 0;
        if (counts_groups && order < 0)
            state.count_group(arguments.last(arguments.size() / 2), row, arena);
    }
    return {};
}

template <WindowKind kind>
Status finish_rank(EvalContext&, const std::byte* from, Vector& out, std::size_t row) {
    const auto& state = state_in<HypotheticalRank>(from);
    const auto share = [](std::int64_t part, std::int64_t all) {
        return Datum::of(all == 0 ? 0.0 : static_cast<double>(part) / static_cast<double>(all));
    };
    out.set(row, kind == WindowKind::kRank        ? Datum::of<std::int64_t>(state.rows_before + 1)
                 : kind == WindowKind::kDenseRank ? Datum::of<std::int64_t>(state.groups_before + 1)
                 : kind == WindowKind::kPercentRank
                     ? share(state.rows_before, state.rows)
                     : share(state.rows_before + state.peers + 1, state.rows + 1));
    return {};
}

template <WindowKind kind>
constexpr AggregateSpec hypothetical(Oid oid, std::string_view signature, std::string_view summary,
                                     FunctionSpec::Example example) {
    constexpr AggregateCode kCode = sequential_code<HypotheticalRank>(
        rank_rows<kind == WindowKind::kDenseRank>, finish_rank<kind>);
    AggregateSpec spec = non_strict_aggregate(aggregate(oid, signature, kCode, summary, example));
    spec.ordered_set = true;
    return spec;
}

constexpr AggregateSpec kHypotheticalSetAggregates[] = {
    hypothetical<WindowKind::kRank>(
        3986, "rank(variadic \"any\") -> bigint", "Rank of a hypothetical row, with gaps.",
        {"SELECT rank(2) WITHIN GROUP (ORDER BY x) FROM (VALUES (1), (1), (3)) t(x)", "3"}),
    hypothetical<WindowKind::kDenseRank>(
        3992, "dense_rank(variadic \"any\") -> bigint", "Rank of a hypothetical row, without gaps.",
        {"SELECT dense_rank(2) WITHIN GROUP (ORDER BY x) FROM (VALUES (1), (1), (3)) t(x)", "2"}),
    hypothetical<WindowKind::kPercentRank>(
        3988, "percent_rank(variadic \"any\") -> double precision",
        "Relative rank of a hypothetical row, from 0 to 1.",
        {"SELECT percent_rank(2) WITHIN GROUP (ORDER BY x) FROM (VALUES (1), (3)) t(x)", "0.5"}),
    hypothetical<WindowKind::kCumeDist>(
        3990, "cume_dist(variadic \"any\") -> double precision",
        "Fraction of the rows that precede a hypothetical row or are its peers, including that "
        "row.",
        {"SELECT cume_dist(2) WITHIN GROUP (ORDER BY x) FROM (VALUES (1), (1), (3)) t(x)", "0.75"}),
};

}  // namespace

std::span<const AggregateSpec> hypothetical_set_aggregates() {
    return kHypotheticalSetAggregates;
}

}  // namespace aerolith
