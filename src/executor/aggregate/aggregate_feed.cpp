#include "executor/aggregate/aggregate_feed.h"

#include "common/bytes.h"
#include "common/machine.h"

namespace aerolith {

/// A chunk of input rows with their group numbers and evaluated arguments.
struct AggregateFeed::Input {
    Chunk rows;
    std::vector<std::uint32_t> groups;
    std::vector<Vector> arguments;

    template <class Keep>
    void select(Keep&& keep) {
        auto kept = std::make_shared<Selection>(rows.size);
        std::size_t count = 0;
        for (std::uint32_t row = 0; row < rows.size; ++row) {
            (*kept)[count] = row;
            count += keep(row);
        }
        kept->resize(count);
        if (kept->size() == rows.size) return;
        for (std::size_t i = 0; i < kept->size(); ++i) groups[i] = groups[(*kept)[i]];
        groups.resize(kept->size());
        rows.select(kept);
        for (Vector& argument : arguments) argument = argument.slice(kept);
    }
};

Status AggregateFeed::add(const Chunk& rows, const std::vector<std::uint32_t>& groups,
                          std::span<const RowsOfGroup> by_group,
                          const std::vector<std::byte*>& states) {
    if (!step_.filter && !step_.sorted() && !step_.call->distinct) {
        std::vector<Vector> arguments = TRY(evaluate_all(step_.arguments, rows));
        if (!step_.spec->skips_nulls || std::ranges::none_of(arguments, &Vector::has_nulls))
            return by_group.empty() || !step_.spec->update_one
                       ? update(arguments, groups, states)
                       : update_by_group(arguments, rows.size, by_group, states);
        Input input{rows, groups, std::move(arguments)};
        drop_nulls(input);
        return update(input.arguments, input.groups, states);
    }
    Input input{rows, groups, {}};
    TRY(filter(input));
    TRY(evaluate_arguments(input));
    if (input.rows.size == 0) return {};
    if (step_.sorted()) return sort_later(input, row_numbers(0, input.rows.size));
    if (step_.call->distinct) TRY(drop_duplicates(input));
    return update(input.arguments, input.groups, states);
}

Status AggregateFeed::filter(Input& input) const {
    if (!step_.filter) return {};
    Vector truth = TRY(step_.filter->evaluate(input.rows));
    const VectorView view = truth.view();
    input.select([view](std::uint32_t row) { return !view.is_null(row) && view.get<bool>(row); });
    return {};
}

Status AggregateFeed::evaluate_arguments(Input& input) const {
    if (input.rows.size == 0) return {};
    input.arguments = TRY(evaluate_all(step_.arguments, input.rows));
    if (step_.spec->skips_nulls && std::ranges::any_of(input.arguments, &Vector::has_nulls))
        drop_nulls(input);
    return {};
}

void AggregateFeed::drop_nulls(Input& input) {
    std::vector<VectorView> arguments;
    arguments.reserve(input.arguments.size());
    for (const Vector& argument : input.arguments) arguments.push_back(argument.nulls_view());
    input.select([&](std::uint32_t row) {
        return std::ranges::none_of(arguments,
                                    [&](const VectorView& values) { return values.is_null(row); });
    });
}

Status AggregateFeed::drop_duplicates(Input& input) {
    if (!seen_) seen_ = std::make_unique<KeyTable>();
    std::vector<bool> fresh(input.rows.size);
    Selection unknown;
    std::string key, integers;
    const std::size_t size =
        step_.argument_encoder.encode_integers(input.arguments, input.rows.size, integers);
    KeyBatch keys;
    for (std::uint32_t row = 0; row < input.rows.size; ++row) {
        key.clear();
        append_big(key, input.groups[row]);
        if (size > 0)
            key.append(integers, row * size, size);
        else
            step_.argument_encoder.encode(input.arguments, row, key);
        keys.append(key, true);
    }
    std::size_t next_id = seen_->size();
    std::vector<std::uint32_t> ids;
    seen_->find_or_insert(keys, frozen_, ids);
    for (std::uint32_t row = 0; row < input.rows.size; ++row) {
        if (ids[row] == KeyTable::kNone) unknown.push_back(row);
        fresh[row] = ids[row] == next_id;
        next_id += fresh[row];
    }
    if (!unknown.empty()) TRY(sort_later(input, unknown));
    input.select([&](std::uint32_t row) { return fresh[row]; });
    return {};
}

Status AggregateFeed::sort_later(const Input& input, const Selection& rows) {
    if (!sorter_) {
        sorter_ = std::make_unique<ExternalSorter>(step_.argument_types, context_.temp,
                                                   context_.eval, context_.settings.work_mem_bytes);
    }
    std::vector<Vector> order = TRY(evaluate_all(step_.order, input.rows));
    if (step_.call->distinct && !step_.call->is_distinct_by_order)
        order.insert(order.end(), input.arguments.begin(), input.arguments.end());
    sort_keys_.clear();
    std::string key;
    for (std::uint32_t row : rows) {
        key.clear();
        append_big(key, input.groups[row]);
        step_.order_encoder.encode(order, row, key);
        sort_keys_.append(key, true);
    }
    Chunk arguments{input.arguments, input.rows.size};
    if (rows.size() < arguments.size) arguments.select(std::make_shared<Selection>(rows));
    return sorter_->add(arguments, sort_keys_);
}

Status AggregateFeed::update(const std::vector<Vector>& arguments,
                             const std::vector<std::uint32_t>& groups,
                             const std::vector<std::byte*>& states) {
    const std::size_t count = groups.size(), offset = step_.state_offset;
    if (states.size() == 1 && step_.spec->update_one) {
        TRY(step_.spec->update_one(arguments, count, states[0] + offset, arena_));
    } else {
        targets_.resize(count);
        std::ranges::transform(groups, targets_.begin(), [offset, of = states.data()](auto group) {
            return of[group] + offset;
        });
        TRY(step_.spec->update(context_.eval, arguments, count, targets_.data(), arena_));
    }
    return check_state_memory(arena_.bytes_reserved());
}

Status AggregateFeed::update_by_group(const std::vector<Vector>& arguments, std::size_t count,
                                      std::span<const RowsOfGroup> by_group,
                                      const std::vector<std::byte*>& states) {
    for (const auto& [group, rows] : by_group) {
        Chunk own{arguments, count};
        if (rows) own.select(rows);
        TRY(step_.spec->update_one(own.columns, own.size, states[group] + step_.state_offset,
                                   arena_));
    }
    return check_state_memory(arena_.bytes_reserved());
}

Status AggregateFeed::finish(const std::vector<std::byte*>& states) {
    if (!sorter_) return {};
    std::string last;
    bool any = false;
    // The last column of the sorted rows is the sort key, which starts with the group number.
    CallbackSink sorted([&](Chunk& chunk) -> Status {
        VectorView keys = chunk.columns.back().view();
        auto kept = std::make_shared<Selection>();
        std::vector<std::uint32_t> groups;
        for (std::uint32_t row = 0; row < chunk.size; ++row) {
            std::string_view key = keys.get<std::string_view>(row);
            if (step_.call->distinct) {
                if (any && key == last) continue;
                last = key;
                any = true;
            }
            kept->push_back(row);
            groups.push_back(load_big<std::uint32_t>(key.data()));
        }
        chunk.columns.pop_back();
        if (kept->size() < chunk.size) chunk.select(kept);
        return chunk.size > 0 ? update(chunk.columns, groups, states) : Status();
    });
    return sorter_->finish(sorted, true);
}

Status check_state_memory(std::size_t bytes) {
    static const std::size_t kMax = machine_memory_bytes() / 4;
    if (bytes <= kMax) return {};
    return Error(SqlState::kOutOfMemory, "out of memory")
        .detail(fmt::format("Aggregate states would need more than {} MB.", kMax >> 20));
}

}  // namespace aerolith
