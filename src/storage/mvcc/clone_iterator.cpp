#include "storage/mvcc/clone_iterator.h"

#include <algorithm>

#include "common/short_bytes.h"
#include "common/statement_meter.h"
#include "storage/mvcc/mvcc_format.h"

namespace aerolith {

static std::string_view without_index_id(std::string_view key) {
    key.remove_prefix(sizeof(std::uint32_t));
    return key;
}

Error shared_rows_lost() {
    return Error(SqlState::kSnapshotTooOld,
                 "could not read a cloned table: this node lacks the rows of its template")
        .detail("The node had removed them before it applied the creation of the clone.")
        .hint(
            "The node is copying the rows from another replica. If no replica has them, drop the "
            "clone and create it again.");
}

// An entry of a source hides the sources after it even if it is too new, because the write that replaces a shared row
// moves that row to the history.
Result<bool> read_shared_row(OrderedStore& store, const ShareChain& chain, std::string_view key,
                             std::string& value) {
    if (chain.is_lost) return shared_rows_lost();
    std::string source_key(key);
    for (const auto& [index, at] : chain.sources) {
        set_index_id(source_key, index);
        if (!TRY(store.get(Family::kRows, source_key, value))) continue;
        const VersionHead head = TRY(read_version_head(value));
        if (head.timestamp <= at ? head.deleted
                                 : !TRY(HistoryReader(store).get_version(source_key, at, value)))
            return false;
        store_little(value.data(), chain.commit.value);
        return true;
    }
    return false;
}

CloneIterator::CloneIterator(OrderedStore& store, Family family, std::vector<ShareChain> chains,
                             Caching caching)
    : chains_(std::move(chains)) {
    std::vector<KeySpan> bounds;
    for (const ShareChain& chain : chains_) {
        for (std::size_t i = 0; i <= chain.sources.size(); ++i) {
            KeySpan keys =
                i == 0 ? chain.keys : span_in_index(chain.keys, chain.sources[i - 1].index);
            if (i == bounds.size()) bounds.push_back(keys);
            if (keys.start < bounds[i].start) bounds[i].start = std::move(keys.start);
            if (keys.end > bounds[i].end) bounds[i].end = std::move(keys.end);
        }
    }
    // A loan does not cover the blocks that the seeks into the next chain load.
    if (caching == Caching::kLend && chains_.size() > 1) caching = Caching::kKeep;
    levels_.resize(bounds.size());
    for (std::size_t i = 0; i < bounds.size(); ++i) {
        levels_[i].rows = store.iterate(family, bounds[i].start, bounds[i].end, caching);
        if (i > 0) levels_[i].history.emplace(store);
        levels_[i].keys = std::move(bounds[i]);
    }
}

void CloneIterator::seek(std::string_view target) {
    is_forward_ = true;
    const auto chain = std::ranges::partition_point(
        chains_, [&](const ShareChain& each) { return each.keys.end <= target; });
    enter(static_cast<std::size_t>(chain - chains_.begin()), target);
    settle();
}

void CloneIterator::seek_before(std::string_view target) {
    is_forward_ = false;
    const auto after = std::ranges::partition_point(
        chains_, [&](const ShareChain& each) { return each.keys.start < target; });
    enter(static_cast<std::size_t>(after - chains_.begin()) - 1, target);
    settle();
}

void CloneIterator::next() {
    if (!is_forward_) return seek(std::string(key()) + '\0');
    step();
    settle();
}

void CloneIterator::previous() {
    if (is_forward_) return seek_before(std::string(key()));
    step();
    settle();
}

void CloneIterator::enter(std::size_t position, std::string_view target) {
    chain_ = position;
    used_levels_ = 0;
    if (position >= chains_.size()) return;
    const ShareChain& chain = chains_[position];
    if (chain.is_lost) {
        error_ = shared_rows_lost();
        return;
    }
    used_levels_ = chain.sources.size() + 1;
    const bool is_inside = chain.keys.start < target && target < chain.keys.end;
    std::string inside(is_inside ? target : std::string_view());
    key_.assign(chain.keys.start, 0, sizeof(std::uint32_t));
    for (std::size_t i = 0; i < used_levels_; ++i) {
        Level& level = levels_[i];
        if (chains_.size() > 1)
            level.keys =
                i == 0 ? chain.keys : span_in_index(chain.keys, chain.sources[i - 1].index);
        if (i > 0 && is_inside) set_index_id(inside, chain.sources[i - 1].index);
        if (is_forward_)
            level.rows->seek(is_inside ? inside : level.keys.start);
        else
            level.rows->seek_before(is_inside ? inside : level.keys.end);
        note_position(level);
    }
}

void CloneIterator::note_position(Level& level) {
    level.key = {};
    if (level.rows->valid()) {
        const std::string_view key = level.rows->key();
        if (chains_.size() == 1 || level.keys.contains(key)) level.key = key;
    } else if (Status failed = level.rows->status(); !failed.ok()) {
        error_ = failed.take_error();
    }
}

// The current level moves last, because the others are compared with its key.
void CloneIterator::step() {
    for (Level* level = &levels_[used_levels_ - 1];; --level) {
        if (level == current_ ||
            (level->key.data() &&
             equal_short(without_index_id(level->key), without_index_id(current_->key)))) {
            if (is_forward_)
                level->rows->next();
            else
                level->rows->previous();
            note_position(*level);
        }
        if (level == current_) return;
    }
}

void CloneIterator::settle() {
    constexpr std::size_t kStepsPerCheck = 4096;
    for (std::size_t steps = 1; !error_ && used_levels_ > 0; ++steps) {
        current_ = nullptr;
        for (Level& level : std::span(levels_).first(used_levels_)) {
            if (!level.key.data()) continue;
            if (current_) {
                const auto order =
                    compare_short(without_index_id(level.key), without_index_id(current_->key));
                if (is_forward_ ? order >= 0 : order <= 0) continue;
            }
            current_ = &level;
        }
        if (!current_) {
            enter(is_forward_ ? chain_ + 1 : chain_ - 1, {});
            continue;
        }
        if (!is_shared() || take_shared_row()) return;
        step();
        // The source may have gained any number of rows.
        if (steps % kStepsPerCheck != 0) continue;
        if (const StatementUse* use = StatementMeter::running_use();
            use && use->stop.is_cancelled())
            error_ = use->stop.error();
    }
    current_ = nullptr;
}

bool CloneIterator::take_shared_row() {
    const Timestamp at =
        chains_[chain_].sources[static_cast<std::size_t>(current_ - levels_.data()) - 1].at;
    const auto [stamp, stored] = current_->rows->stamped_value();
    if (stored.size() < VersionHead::kBytes) [[unlikely]] {
        error_ = read_version_head(stored).take_error();
        return false;
    }
    if (stamp <= at.value) [[likely]] {
        if (stored[sizeof stamp] & VersionHead::kDeleted) return false;
        value_ = stored;
    } else {
        Result<bool> found = current_->history->get_version(current_->key, at, older_);
        if (!found.ok()) error_ = found.take_error();
        if (error_ || !*found) return false;
        value_ = loan_ ? loan_->older.copy(older_) : std::string_view(older_);
    }
    const std::string_view rest = without_index_id(current_->key);
    key_.resize(current_->key.size());
    copy_short(key_.data() + sizeof(std::uint32_t), rest);
    return true;
}

std::string_view CloneIterator::value() const {
    if (!is_shared()) return current_->rows->value();
    store_little(stamped_.assign(value_).data(), chains_[chain_].commit.value);
    return stamped_;
}

StoreIterator::Stamped CloneIterator::stamped_value() const {
    return is_shared() ? Stamped{chains_[chain_].commit.value, value_}
                       : current_->rows->stamped_value();
}

std::shared_ptr<const void> CloneIterator::lend() {
    const auto loan = std::make_shared<Loan>();
    for (Level& level : std::span(levels_).first(used_levels_)) {
        if (!level.key.data()) continue;
        // Either all levels can lend, or none.
        if (!loan->blocks.emplace_back(level.rows->lend())) return nullptr;
        note_position(level);
    }
    loan_ = loan;
    settle();
    return loan;
}

}  // namespace aerolith
