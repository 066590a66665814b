#include "executor/aggregate/group_table.h"

#include "common/short_bytes.h"

namespace aerolith {
namespace {

/// Finds the first row of each run of equal values in a single column of integers or plain strings, as in sorted
/// input or with a dominant value. Returns false for other keys, or if the runs are too short to pay off.
bool find_runs(const std::vector<Vector>& values, std::size_t rows, Selection& firsts) {
    if (values.size() != 1 || values[0].has_nulls() || rows == 0 ||
        values[0].dictionary_size() > 0 || values[0].decimal_form() || values[0].wide_form())
        return false;
    const VectorView view = values[0].view();
    return dispatch_physical(values[0].physical(), [&]<class T>() {
        if constexpr (std::is_integral_v<T> || std::is_same_v<T, std::string_view>) {
            constexpr std::size_t kTrialRows = 32;
            firsts.resize(rows);
            std::size_t count = 1;
            for (std::uint32_t row = 1; row < rows; ++row) {
                if (row == kTrialRows && count * 2 > kTrialRows) return false;
                firsts[count] = row;
                if constexpr (std::is_integral_v<T>)
                    count += view.get<T>(row) != view.get<T>(row - 1);
                else
                    count += !equal_short(view.get<T>(row), view.get<T>(row - 1));
            }
            firsts.resize(count);
            return count * 2 <= rows;
        }
        return false;
    });
}

}  // namespace

GroupTable::GroupTable(const AggregateSteps& steps, const std::vector<Type>& group_types,
                       const std::vector<std::uint32_t>& value_slots, int level,
                       ExecContext& context)
    : steps_(steps),
      value_slots_(value_slots),
      context_(context),
      budget_(context.settings.hash_mem_bytes),
      cache_(std::min<std::size_t>(context.settings.hash_mem_bytes / 4, 2u << 20)),
      values_(group_types),
      spilled_(context.temp, level, context.settings.hash_mem_bytes),
      spilled_states_(context.temp, level, context.settings.hash_mem_bytes) {
    for (const AggregateStep& step : steps) feeds_.emplace_back(step, *arena_, context);
}

std::size_t GroupTable::bytes() const {
    std::size_t bytes = keys_.bytes() + arena_->bytes_reserved() +
                        states_.capacity() * sizeof(std::byte*) + values_.bytes();
    for (const AggregateFeed& feed : feeds_) bytes += feed.bytes();
    return bytes;
}

void GroupTable::divert(std::size_t max_groups, GroupOverflow& overflow) {
    max_groups_ = max_groups;
    overflow_ = &overflow;
    frozen_ = size() >= max_groups;
}

Selection GroupTable::find_groups(const KeyBatch& keys, std::vector<std::uint32_t>& groups) {
    if (chunks_to_divert_ > 0)
        groups.assign(keys.size(), KeyTable::kNone);
    else
        keys_.find_or_insert(keys, frozen_, groups);
    Selection fresh;
    for (std::uint32_t i = 0; frozen_ && i < groups.size(); ++i)
        groups[i] = std::min(
            groups[i], kAbsent + static_cast<std::uint32_t>(Partitions::part_of(keys.hash(i), 0)));
    for (std::uint32_t i = 0; states_.size() < keys_.size(); ++i) {
        if (groups[i] != states_.size()) continue;
        states_.push_back(steps_.new_states(*arena_));
        fresh.push_back(i);
    }
    return fresh;
}

Status GroupTable::set_aside(Chunk& rows, GroupInput kind, const KeyBatch& keys) {
    constexpr std::size_t kChunksBetweenTrials = 31;
    if (!frozen_) return {};
    auto here = std::make_shared<Selection>(rows.size);
    Selection there(rows.size);
    std::size_t kept = 0;
    for (std::uint32_t row = 0; row < rows.size; ++row) {
        (*here)[kept] = there[row - kept] = row;
        kept += groups_[row] < kAbsent;
    }
    if (kept == rows.size) return {};
    here->resize(kept);
    there.resize(rows.size - kept);
    std::array<Selection, Partitions::kCount> parts;
    if (overflow_) {
        for (Selection& part : parts) part.reserve(2 * there.size() / parts.size());
        for (const std::uint32_t row : there) parts[groups_[row] - kAbsent].push_back(row);
        if (chunks_to_divert_ > 0)
            --chunks_to_divert_;
        else if (kept < there.size())
            chunks_to_divert_ = kChunksBetweenTrials;
    }
    TRY(overflow_ ? overflow_->add(rows, kind, std::move(parts))
                  : spilled(kind).add(rows, keys, there));
    for (std::size_t i = 0; i < kept; ++i) groups_[i] = groups_[(*here)[i]];
    groups_.resize(kept);
    rows.select(here);
    return {};
}

Result<bool> GroupTable::push(Chunk& rows, const KeyBatch& keys) {
    keep_values(rows, find_groups(keys, groups_));
    TRY(set_aside(rows, GroupInput::kRows, keys));
    TRY(feed(rows));
    return true;
}

Result<bool> GroupTable::push_values(Chunk& rows, std::vector<Vector> values,
                                     const KeyEncoder& encoder, KeyBatch& keys) {
    auto unknown = std::make_shared<Selection>();
    const bool has_runs = (!frozen_ || overflow_) && find_runs(values, rows.size, *unknown);
    if (!has_runs) unknown->clear();
    if (!has_runs && (frozen_ || !cache_.find(values, rows.size, size(), groups_, *unknown))) {
        keys.encode(encoder, values, rows.size);
        return push(rows, keys);
    }
    groups_.resize(rows.size);
    for (Vector& column : values) column = column.slice(unknown);
    keys.encode(encoder, values, unknown->size());
    std::vector<std::uint32_t> found;
    Selection fresh = find_groups(keys, found);
    for (std::size_t i = 0; const std::uint32_t row : *unknown) {
        const std::uint32_t group = groups_[row] = found[i++];
        if (has_runs)
            std::fill(groups_.begin() + row,
                      groups_.begin() + (i < unknown->size() ? (*unknown)[i] : std::ssize(groups_)),
                      group);
        else
            cache_.learn(row, group);
    }
    for (std::uint32_t& position : fresh) position = (*unknown)[position];
    keep_values(rows, std::move(fresh));
    TRY(set_aside(rows, GroupInput::kRows, keys));
    TRY(feed(rows));
    return true;
}

Result<bool> GroupTable::push_to_one_group(Chunk& rows) {
    if (states_.empty()) add_empty_group();
    groups_.resize(rows.size);  // always zeros
    TRY(feed(rows));
    return true;
}

/// Returns nothing unless the chunk has so few groups that updating one state at a time, in registers, pays.
std::vector<RowsOfGroup> GroupTable::rows_by_group() const {
    constexpr std::size_t kMaxGroups = 8, kMinRows = 512, kMinAggregates = 2;
    if (size() == 1 || std::equal(groups_.begin() + 1, groups_.end(), groups_.begin()))
        return {{groups_[0], nullptr}};
    if (size() > kMaxGroups || groups_.size() < kMinRows || feeds_.size() < kMinAggregates)
        return {};
    const std::size_t count = groups_.size();
    const auto rows = std::make_unique_for_overwrite<std::uint32_t[]>(size() * count);
    std::array<std::size_t, kMaxGroups> sizes{};
    for (std::uint32_t row = 0; const std::uint32_t group : groups_)
        rows[group * count + sizes[group]++] = row++;
    std::vector<RowsOfGroup> all;
    for (std::uint32_t group = 0; group < size(); ++group)
        if (const std::uint32_t* first = &rows[group * count]; sizes[group] > 0)
            all.push_back({group, std::make_shared<Selection>(first, first + sizes[group])});
    return all;
}

/// REQUIRES: groups_ holds the group of every row.
Status GroupTable::feed(const Chunk& rows) {
    if (rows.size == 0) return {};
    const std::vector<RowsOfGroup> by_group = rows_by_group();
    for (AggregateFeed& feed : feeds_) TRY(feed.add(rows, groups_, by_group, states_));
    freeze_when_full();
    return {};
}

void GroupTable::freeze_when_full() {
    if (frozen_ || (size() < max_groups_ && !budget_.exceeded(bytes()))) return;
    frozen_ = true;
    for (AggregateFeed& feed : feeds_) feed.freeze();
}

void GroupTable::keep_values(const Chunk& rows, Selection fresh) {
    if (fresh.empty() || value_slots_.empty()) return;
    values_.add(select_rows(select_columns(rows, value_slots_), std::move(fresh)));
}

void GroupTable::add_empty_group() {
    keys_.insert("");
    states_.push_back(steps_.new_states(*arena_));
}

std::array<Selection, Partitions::kCount> GroupTable::groups_by_partition() const {
    std::array<Selection, Partitions::kCount> parts;
    for (std::uint32_t group = 0; group < size(); ++group)
        parts[Partitions::part_of(hash_key(keys_.key(group)), 0)].push_back(group);
    return parts;
}

Status GroupTable::combine(const GroupTable& other, Selection& groups, bool adds_groups) {
    const Selection all = std::exchange(groups, {});
    KeyBatch keys;
    std::vector<std::uint32_t> found;
    for (std::size_t begin = 0; begin < all.size(); begin += kVectorSize) {
        TRY(context_.eval.check_interrupts());
        const auto some = std::span(all).subspan(begin, std::min(kVectorSize, all.size() - begin));
        keys.clear();
        for (const std::uint32_t group : some) keys.append(other.keys_.key(group), true);
        keys_.find_or_insert(keys, !adds_groups, found);
        auto fresh = std::make_shared<Selection>();
        for (std::size_t i = 0; i < some.size(); ++i) {
            std::byte* const states = other.states_[some[i]];
            if (found[i] == KeyTable::kNone) {
                groups.push_back(some[i]);
            } else if (found[i] == states_.size()) {
                states_.push_back(states);
                fresh->push_back(some[i]);
            } else {
                for (const AggregateStep& step : steps_)
                    TRY(step.spec->combine(context_.eval, states + step.state_offset,
                                           states_[found[i]] + step.state_offset, *arena_));
            }
        }
        if (!fresh->empty() && !value_slots_.empty()) values_.add(other.values_.chunk_of(fresh));
    }
    return {};
}

/// Appends the key values of `out.size` groups, starting at `begin`.
void GroupTable::gather_values(std::size_t begin, Chunk& out) const {
    if (value_slots_.empty()) return;
    values_.gather(std::make_shared<Selection>(row_numbers(begin, begin + out.size)), out);
}

Status GroupTable::combine_states(Chunk& rows, const KeyBatch& keys) {
    const std::size_t values = value_slots_.size();
    if (Selection fresh = find_groups(keys, groups_); !fresh.empty() && values > 0)
        values_.add(select_rows(select_columns(rows, row_numbers(0, values)), std::move(fresh)));
    TRY(set_aside(rows, GroupInput::kStates, keys));
    Arena arena;
    for (std::uint32_t row = 0; row < rows.size; ++row) {
        std::byte* received = steps_.new_states(arena);
        for (std::size_t i = 0; i < steps_.size(); ++i) {
            const AggregateStep& step = steps_[i];
            std::string_view bytes = rows.columns[values + i].at(row).as<std::string_view>();
            TRY(step.spec->decode(bytes, received + step.state_offset, arena));
            TRY(step.spec->combine(context_.eval, received + step.state_offset,
                                   states_[groups_[row]] + step.state_offset, *arena_));
        }
    }
    freeze_when_full();
    return check_state_memory(arena_->bytes_reserved());
}

/// Serializes up to kVectorSize groups, fewer if their states are large.
Chunk GroupTable::states_from(std::size_t begin) const {
    Chunk out;
    out.size = std::min(kVectorSize, states_.size() - begin);
    std::vector<Vector> columns;
    std::string bytes;
    for (const AggregateStep& step : steps_) {
        Vector column(Type{type_oid::kBytea}, out.size);
        for (std::size_t row = 0; row < out.size; ++row) {
            bytes.clear();
            step.spec->encode(states_[begin + row] + step.state_offset, bytes);
            column.data<std::string_view>()[row] = column.copy_bytes(bytes);
            if (column.heap().bytes_reserved() > kVectorBytes) out.size = row + 1;
        }
        columns.push_back(std::move(column));
    }
    gather_values(begin, out);
    std::ranges::move(columns, std::back_inserter(out.columns));
    return out;
}

Status GroupTable::emit_states(PushTarget& target) {
    for (std::size_t begin = 0; begin < states_.size();) {
        TRY(context_.eval.check_interrupts());
        Chunk out = states_from(begin);
        begin += out.size;
        TRY(target.push(out));
    }
    return {};
}

/// Finalizes up to kVectorSize groups, fewer if their results are large.
Result<Chunk> GroupTable::results_from(std::size_t begin) {
    std::size_t count = std::min(kVectorSize, states_.size() - begin);
    std::vector<Vector> results;
    for (const AggregateStep& step : steps_) {
        Vector column(step.result);
        bool is_bytes = column.physical() == Physical::kBytes;
        for (std::size_t row = 0; row < count; ++row) {
            TRY(step.spec->finish(context_.eval, states_[begin + row] + step.state_offset, column,
                                  row));
            if (is_bytes && column.heap().bytes_reserved() > kVectorBytes) count = row + 1;
        }
        results.push_back(std::move(column));
    }
    Chunk out;
    out.size = count;
    gather_values(begin, out);
    std::ranges::move(results, std::back_inserter(out.columns));
    return out;
}

Result<bool> GroupTable::emit(PushTarget& target) {
    for (AggregateFeed& feed : feeds_) TRY(feed.finish(states_));
    for (std::size_t begin = 0; begin < states_.size();) {
        TRY(context_.eval.check_interrupts());
        Chunk out = TRY(results_from(begin));
        begin += out.size;
        if (!TRY(target.push(out))) return false;
    }
    return true;
}

}  // namespace aerolith
