#include "executor/expression/hashed_subquery.h"

#include "executor/expression/evaluator.h"

namespace aerolith {
namespace {

/// The rows of a chunk whose keys have NULL in the same columns.
struct KeyGroup {
    Selection rows;
    Chunk keys;
};

/// Computes the keys of `rows`, and groups them by their non-null columns.
Result<std::map<std::vector<bool>, KeyGroup>> key_groups(const Chunk& rows,
                                                         const std::vector<EvaluatorPtr>& keys) {
    std::map<std::vector<bool>, KeyGroup> groups;
    if (rows.size == 0) return groups;
    Chunk all{TRY(evaluate_all(keys, rows)), rows.size};
    std::vector<bool> present(keys.size(), true);
    if (std::ranges::none_of(all.columns, &Vector::has_nulls)) {
        groups[present] = {row_numbers(0, rows.size), std::move(all)};
        return groups;
    }
    for (std::uint32_t row = 0; row < rows.size; ++row) {
        for (std::size_t i = 0; i < keys.size(); ++i) present[i] = !all.columns[i].is_null(row);
        groups[present].rows.push_back(row);
    }
    for (auto& [columns, group] : groups) group.keys = select_rows(all, group.rows);
    return groups;
}

}  // namespace

HashedSubquery::HashedSubquery(const PhysicalSubquery& subquery, ExecContext& context)
    : keys_(subquery.hash_keys), context_(context) {
    for (const SubqueryKey& key : keys_) {
        outer_.push_back(make_evaluator(*key.outer, context));
        inner_.push_back(make_evaluator(*key.inner, context));
    }
}

std::size_t HashedSubquery::next_memory_share() {
    constexpr std::size_t kMinBytes = 64 << 10;
    return std::max(kMinBytes, context_.settings.hash_mem_bytes / ++memory_shares_);
}

KeyBatch HashedSubquery::encode(const Chunk& keys, const Columns& columns) const {
    std::vector<KeyEncoder::Column> types;
    std::vector<Vector> values;
    for (std::size_t i = 0; i < columns.size(); ++i) {
        if (!columns[i]) continue;
        types.push_back({keys_[i].type});
        values.push_back(keys.columns[i]);
    }
    KeyBatch batch;
    batch.encode(KeyEncoder(std::move(types)), values, keys.size);
    return batch;
}

Result<KeySet*> HashedSubquery::set_of(NullPattern& pattern, const Columns& columns) {
    if (const auto known = pattern.sets.find(columns); known != pattern.sets.end())
        return known->second.get();
    // Wide keys have exponentially many subsets of columns.
    constexpr std::size_t kMaxSets = 8;
    if (pattern.sets.size() == kMaxSets) pattern.sets.erase(pattern.sets.begin());
    auto set = std::make_unique<KeySet>(context_.temp, context_.eval, next_memory_share());
    CallbackSink sink([&](const Chunk& keys) { return set->add(encode(keys, columns)); });
    if (pattern.keys) TRY(pattern.keys->read(sink, context_.eval));
    return (pattern.sets[columns] = std::move(set)).get();
}

Status HashedSubquery::add(const Chunk& rows) {
    TRY(context_.eval.check_interrupts());
    for (const auto& [columns, group] : TRY(key_groups(rows, inner_))) {
        NullPattern& pattern = patterns_[columns];
        if (keys_.size() == 1) {
            if (columns[0]) TRY(TRY(set_of(pattern, columns))->add(encode(group.keys, columns)));
            continue;
        }
        if (!pattern.keys) {
            std::vector<Type> types;
            for (const SubqueryKey& key : keys_) types.push_back(key.inner->type);
            pattern.keys = std::make_unique<RowSpool>(types, context_.temp, next_memory_share());
        }
        TRY(pattern.keys->add(group.keys));
    }
    return {};
}

Status HashedSubquery::build(Operator& subquery) {
    patterns_.clear();
    memory_shares_ = 0;
    CallbackSink sink([this](const Chunk& rows) { return add(rows); });
    TRY(subquery.run(sink));
    for (auto& [columns, pattern] : patterns_)
        if (pattern.keys) TRY(pattern.keys->finish());
    return {};
}

/// Two keys differ if they differ in a column where neither has NULL. Otherwise they are equal if neither has a NULL,
/// and else the comparison is unknown.
Result<Vector> HashedSubquery::evaluate(const Chunk& chunk) {
    std::vector<bool> is_equal(chunk.size), is_unknown(chunk.size), found;
    for (const auto& [outer_columns, group] : TRY(key_groups(chunk, outer_))) {
        for (auto& [inner_columns, pattern] : patterns_) {
            TRY(context_.eval.check_interrupts());
            Columns compared(keys_.size());
            for (std::size_t i = 0; i < compared.size(); ++i)
                compared[i] = outer_columns[i] && inner_columns[i];
            const auto count = std::ranges::count(compared, true);
            if (count == 0)
                found.assign(group.rows.size(), true);
            else
                TRY(TRY(set_of(pattern, compared))->find(encode(group.keys, compared), found));
            std::vector<bool>& outcome = count == std::ssize(keys_) ? is_equal : is_unknown;
            for (std::size_t i = 0; i < group.rows.size(); ++i)
                if (found[i]) outcome[group.rows[i]] = true;
        }
    }
    Vector out({type_oid::kBool}, std::max<std::size_t>(chunk.size, 1));
    bool* truth = out.data<bool>();
    for (std::size_t row = 0; row < chunk.size; ++row) {
        truth[row] = is_equal[row];
        if (is_unknown[row] && !is_equal[row]) out.set_null(row);
    }
    return out;
}

}  // namespace aerolith
