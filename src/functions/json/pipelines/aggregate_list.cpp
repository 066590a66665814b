// The accumulators of $group. Those that depend on the order of the documents take a sort key, so that all of them run
// in parallel and on other nodes. As usual in SQL, the result is NULL if no value was accumulated.
#include <algorithm>

#include "functions/aggregate/aggregate_state.h"
#include "functions/aggregate/arena_string_buffer.h"
#include "functions/families.h"
#include "functions/json/pipelines/values.h"

namespace aerolith {
namespace pipelines {
namespace {

void set_result(DocumentField value, Vector& out, std::size_t row) {
    if (value)
        out.set(row, Datum::of<std::string_view>(value->bytes()));
    else
        out.set_null(row);
}

struct StateBytes : ArenaStringBuffer {
    void fields(auto& archive) {
        const char* begin = text;
        archive.bytes(begin, size);
        if (begin != text) text = const_cast<char*>(begin);
    }
    std::string_view view() const { return {text, size}; }
    Status assign(std::string_view bytes, Arena& arena) {
        size = 0;
        return append(bytes, arena);
    }
};

template <bool is_average>
struct TotalState {
    NumberSum sum;

    void fields(auto& archive) { archive(sum); }
    void add(const VectorView* arguments, std::size_t row, Arena&) {
        sum.add(JsonbView(arguments[0].get<std::string_view>(row)));
    }
    void merge(const TotalState& other, Arena&) { sum.merge(other.sum); }
    Status finish(Vector& out, std::size_t row) const {
        ValueArena values;
        DocumentField result;
        if (sum.count > 0) result = TRY(values.number(is_average ? sum.average() : sum.total()));
        set_result(result, out, row);
        return {};
    }
};

/// Keeps the least or the greatest value other than null or, `by_key`, the value with the least or the greatest key.
template <bool is_greatest, bool by_key>
struct BestState {
    StateBytes value, key;

    void fields(auto& archive) { archive(value, key); }
    Status add(const VectorView* arguments, std::size_t row, Arena& arena) {
        return offer(arguments[0].get<std::string_view>(row),
                     by_key ? arguments[1].get<std::string_view>(row) : "", arena);
    }
    Status merge(const BestState& other, Arena& arena) {
        return other.value.size > 0 ? offer(other.value.view(), other.key.view(), arena) : Status();
    }
    void finish(Vector& out, std::size_t row) const {
        set_result(value.size > 0 ? DocumentField(value.view()) : std::nullopt, out, row);
    }

  private:
    Status offer(std::string_view new_value, std::string_view new_key, Arena& arena) {
        if (!by_key && is_nullish(JsonbView(new_value))) return {};
        if (value.size > 0) {
            if (value.size > kMaxCheapBytes) stop_point();
            const int order =
                by_key ? new_key.compare(key.view())
                       : compare_document_values(JsonbView(new_value), JsonbView(value.view()));
            if (is_greatest ? order <= 0 : order >= 0) return {};
        }
        TRY(key.assign(new_key, arena));
        return value.assign(new_value, arena);
    }

    static constexpr std::uint32_t kMaxCheapBytes = 1024;
};

/// Collects values into an array, ordered by key and then by value. Omits repeated pairs of both.
struct ArrayState {
    StateBytes entries;  // each is `value size u32 | key size u32 | value | key`

    void fields(auto& archive) { archive(entries); }
    Status add(const VectorView* arguments, std::size_t row, Arena& arena) {
        const auto value = arguments[0].get<std::string_view>(row);
        const auto key = arguments[1].get<std::string_view>(row);
        char sizes[8];
        store_little(sizes, static_cast<std::uint32_t>(value.size()));
        store_little(sizes + 4, static_cast<std::uint32_t>(key.size()));
        for (const std::string_view part : {std::string_view(sizes, sizeof sizes), value, key})
            TRY(entries.append(part, arena));
        return {};
    }
    Status merge(const ArrayState& other, Arena& arena) {
        return entries.append(other.entries.view(), arena);
    }
    Status finish(Vector& out, std::size_t row) const {
        using Entry = std::pair<std::string_view, JsonbView>;
        std::vector<Entry> all;
        for (std::string_view rest = entries.view(); !rest.empty();) {
            const std::size_t value_size = load_little<std::uint32_t>(rest.data());
            const std::size_t key_size = load_little<std::uint32_t>(rest.data() + 4);
            all.emplace_back(rest.substr(8 + value_size, key_size), rest.substr(8, value_size));
            rest.remove_prefix(8 + value_size + key_size);
        }
        WorkCounter work;
        const auto precedes = [&](const Entry& left, const Entry& right) {
            work.add(left.first.size() + left.second.bytes().size() + right.second.bytes().size());
            const int order = left.first.compare(right.first);
            return (order != 0 ? order : compare_document_values(left.second, right.second)) < 0;
        };
        if (!std::is_sorted(all.begin(), all.end(), precedes))
            std::sort(all.begin(), all.end(), precedes);
        Items items;
        for (std::size_t at = 0; at < all.size(); ++at)
            if (at == 0 || precedes(all[at - 1], all[at])) items.push_back(all[at].second);
        ValueArena values;
        set_result(items.empty() ? std::nullopt : TRY(values.array(items)), out, row);
        return {};
    }
};

constexpr AggregateSpec kPipelineAggregates[] = {
    aggregate(15571, "aerolith.document_sum(jsonb) -> jsonb", kAggregateCode<TotalState<false>>,
              "Adds the numbers among the values, as the accumulator $sum does."),
    aggregate(15572, "aerolith.document_avg(jsonb) -> jsonb", kAggregateCode<TotalState<true>>,
              "Averages the numbers among the values, as the accumulator $avg does."),
    aggregate(15573, "aerolith.document_min(jsonb) -> jsonb",
              kAggregateCode<BestState<false, false>>,
              "Returns the least value other than null, in MongoDB's order."),
    aggregate(15574, "aerolith.document_max(jsonb) -> jsonb",
              kAggregateCode<BestState<true, false>>,
              "Returns the greatest value other than null, in MongoDB's order."),
    aggregate(15575, "aerolith.document_first(jsonb, bytea) -> jsonb",
              kAggregateCode<BestState<false, true>>, "Returns the value with the least key."),
    aggregate(15576, "aerolith.document_last(jsonb, bytea) -> jsonb",
              kAggregateCode<BestState<true, true>>, "Returns the value with the greatest key."),
    aggregate(15577, "aerolith.document_push(jsonb, bytea) -> jsonb", kAggregateCode<ArrayState>,
              "Collects the distinct pairs of value and key, and returns the values in key order."),
};

}  // namespace
}  // namespace pipelines

std::span<const AggregateSpec> pipeline_aggregates() {
    return pipelines::kPipelineAggregates;
}

}  // namespace aerolith
