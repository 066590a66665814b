#include "executor/joins/hash_join_probe.h"
#include "common/stop_point.h"

namespace aerolith {

Result<bool> HashJoinProbe::push(Chunk& rows, const KeyBatch& keys) {
    selected_.reset();
    if (waiting_) {
        TRY(set_aside(rows, keys));
        if (rows.size == 0) return true;
    }
    found_.assign(rows.size, false);
    if (found_before_)
        found_before_->resize(std::max(found_before_->size(), rows_before_ + rows.size));
    const std::size_t max_pairs = plan_.conditions.is_row_at_a_time() ? 1 : kVectorSize;
    if (!TRY(plan_.left_bounds ? pair_by_bounds(rows, max_pairs)
                               : pair_by_key(rows, keys, max_pairs)))
        return false;
    if (!TRY(flush(rows))) return false;
    if (!found_before_) return emit_left_only(rows);
    for (std::size_t row = 0; row < rows.size; ++row) {
        if (found_[row]) (*found_before_)[rows_before_ + row] = true;
    }
    rows_before_ += rows.size;
    return true;
}

Result<bool> HashJoinProbe::pair_by_key(const Chunk& rows, const KeyBatch& keys,
                                        std::size_t max_pairs) {
    for (std::size_t row = 0; row < rows.size; ++row) {
        std::uint32_t place = original(row);
        if (found_before_ && plan_.first_match_suffices() && (*found_before_)[rows_before_ + row])
            continue;
        table_.prefetch_after(keys.hashes(), place);
        const PackedKey key(keys.key(place));
        const auto hash = static_cast<std::uint32_t>(keys.hash(place));
        // A key with a NULL matches nothing, because the table has no entry for one.
        for (const HashJoinTable::Entry& entry : table_.bucket(hash)) {
            if (entry.hash != hash || entry.key != key) continue;
            left_rows_.push_back(static_cast<std::uint32_t>(row));
            right_rows_.push_back(entry.row);
            if (left_rows_.size() == max_pairs && !TRY(flush(rows))) return false;
            // One match decides a semi or anti join when nothing else is tested.
            if (plan_.first_match_suffices()) break;
        }
    }
    return true;
}

Result<bool> HashJoinProbe::pair_by_bounds(const Chunk& rows, std::size_t max_pairs) {
    if (table_.size() == 0) return true;
    std::vector<JoinBounds> bounds;
    TRY(plan_.left_bounds->evaluate(rows, bounds));
    std::vector<std::uint32_t> candidates;
    for (std::uint32_t row = 0; row < rows.size; ++row) {
        stop_point();
        table_.spatial_index().search(bounds[row], candidates);
        for (const std::uint32_t candidate : candidates) {
            if (plan_.left_rows_only() && found_[row]) break;
            left_rows_.push_back(row);
            right_rows_.push_back(candidate);
            if (left_rows_.size() == max_pairs && !TRY(flush(rows))) return false;
        }
    }
    return true;
}

/// Spills the rows that belong to spilled partitions. Keeps the others, and rows that cannot match.
Status HashJoinProbe::set_aside(Chunk& rows, const KeyBatch& keys) {
    auto here = std::make_shared<Selection>();
    Selection there;
    for (std::uint32_t row = 0; row < rows.size; ++row) {
        std::size_t part = waiting_->part_of(keys.hash(row));
        bool waits = part >= resident_ && keys.complete(row) && (*build_)[part].rows > 0;
        (waits ? there : *here).push_back(row);
    }
    TRY(waiting_->add(rows, keys, there));
    if (there.empty()) return {};
    rows.select(here);
    selected_ = std::move(here);
    return {};
}

/// Tests and emits the pairs gathered so far.
Result<bool> HashJoinProbe::flush(const Chunk& rows) {
    if (left_rows_.empty()) return true;
    TRY(plan_.context.eval.check_interrupts());
    const auto left = std::make_shared<Selection>(left_rows_),
               right = std::make_shared<Selection>(right_rows_);
    left_rows_.clear();
    right_rows_.clear();
    Chunk pairs = rows;
    pairs.select(left);
    table_.rows().gather(right, pairs);
    SelectionPtr passed;
    if (!plan_.conditions.empty()) {
        passed = TRY(plan_.conditions.matching(pairs));
        if (passed->size() == pairs.size) passed.reset();
    }
    std::size_t count = passed ? passed->size() : pairs.size;
    const bool notes_pairs = plan_.node.join != JoinKind::kInner;
    for (std::size_t i = 0; notes_pairs && i < count; ++i) {
        std::size_t pair = passed ? (*passed)[i] : i;
        found_[(*left)[pair]] = true;
        if (plan_.keeps_right())
            table_.mark_matched((*right)[pair]);  // skipped otherwise: the table may be shared
    }
    if (plan_.left_rows_only() || count == 0) return true;
    if (passed) pairs.select(passed);
    bool more = TRY(target_.push(pairs));
    stopped_ = !more;
    return more;
}

/// Emits the left rows without a match (outer and anti joins) or with one (semi joins).
Result<bool> HashJoinProbe::emit_left_only(Chunk& rows) {
    if (!plan_.left_decided()) return true;
    auto chosen = std::make_shared<Selection>();
    for (std::size_t row = 0; row < rows.size; ++row) {
        if (found_[row] == (plan_.node.join == JoinKind::kSemi))
            chosen->push_back(static_cast<std::uint32_t>(row));
    }
    if (chosen->empty()) return true;
    if (chosen->size() < rows.size) rows.select(chosen);
    if (!plan_.left_rows_only()) append_null_columns(plan_.node.child(1).types, rows);
    bool more = TRY(target_.push(rows));
    stopped_ = !more;
    return more;
}

Result<bool> emit_unmatched_right(const HashJoinPlan& plan, const HashJoinTable& table,
                                  PushTarget& target) {
    for (std::uint32_t row = 0; row < table.size();) {
        TRY(plan.context.eval.check_interrupts());
        auto part = std::make_shared<Selection>();
        for (; row < table.size() && part->size() < kVectorSize; ++row) {
            if (!table.matched(row)) part->push_back(row);
        }
        if (part->empty()) break;
        Chunk chunk;
        chunk.size = part->size();
        append_null_columns(plan.node.child(0).types, chunk);
        table.rows().gather(part, chunk);
        if (!TRY(target.push(chunk))) return false;
    }
    return true;
}

void append_null_columns(const std::vector<Type>& types, Chunk& rows) {
    for (const Type& type : types) rows.columns.push_back(Vector::constant(Value::null(type)));
}

}  // namespace aerolith
