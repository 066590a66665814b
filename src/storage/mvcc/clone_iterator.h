#pragma once

#include "common/arena.h"
#include "storage/mvcc/history_reader.h"
#include "storage/mvcc/share_map.h"

namespace aerolith {

/// Returns the error (72000) for a read of keys whose ShareChain is lost.
Error shared_rows_lost();

/// Reads the row that `key` inherits from the sources of `chain` into `value`, in the format of the rows family. Returns
/// false if there is none. Ignores the key's own entry.
Result<bool> read_shared_row(OrderedStore& store, const ShareChain& chain, std::string_view key,
                             std::string& value);

/// Iterates over the rows family as if the shared rows had been copied: merges the entries of each ShareChain's keys with
/// the rows of its sources.
class CloneIterator final : public StoreIterator {
  public:
    /// Takes its snapshot of `store` at once. Omits the keys between the chains.
    /// REQUIRES: `chains` are sorted and disjoint, and have sources only if `family` is Family::kRows.
    CloneIterator(OrderedStore& store, Family family, std::vector<ShareChain> chains,
                  Caching caching);

    bool valid() const override { return current_ != nullptr; }
    void seek(std::string_view target) override;
    void seek_before(std::string_view target) override;
    void next() override;
    void previous() override;
    std::string_view key() const override { return is_shared() ? key_ : current_->key; }
    std::string_view value() const override;
    Stamped stamped_value() const override;
    std::shared_ptr<const void> lend() override;
    Status status() const override { return error_ ? Status(error_->clone()) : Status(); }

    /// Returns whether the current entry is a row of a source. REQUIRES: valid().
    bool is_shared() const { return current_ != levels_.data(); }

  private:
    /// Reads the chains' own keys (the first level), or their sources at one position of ShareChain::sources.
    struct Level {
        std::unique_ptr<StoreIterator> rows;
        std::optional<HistoryReader> history;
        KeySpan keys;          // for the current chain
        std::string_view key;  // of `rows`; has no data unless that is within `keys`
    };
    struct Loan {
        std::vector<std::shared_ptr<const void>> blocks;
        Arena older;  // rows from the history
    };

    /// Positions the levels at `target`, which is clamped to the keys of the chain.
    void enter(std::size_t chain, std::string_view target);
    void note_position(Level& level);
    /// Moves all levels past the key of `current_`.
    void step();
    /// Makes `current_` the level with the next row, or nullptr.
    void settle();
    /// Returns whether the source at `current_` has a row for its key, and sets `key_` and `value_` to it.
    bool take_shared_row();

    const std::vector<ShareChain> chains_;
    std::vector<Level> levels_;
    std::size_t chain_ = 0, used_levels_ = 0;
    bool is_forward_ = true;
    Level* current_ = nullptr;
    std::optional<Error> error_;
    std::string key_, older_;
    std::string_view value_;  // with any timestamp
    mutable std::string stamped_;
    std::shared_ptr<Loan> loan_;
};

}  // namespace aerolith
