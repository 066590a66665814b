#pragma once

#include "executor/expression/evaluator.h"
#include "executor/rows/seen_keys.h"
#include "executor/rows/table_format.h"
#include "planner/nodes/lock_rows.h"

namespace aerolith {

/// 21000: several source rows of a MERGE change one row.
Error merged_twice();

/// In place of the key that a row has moved to; no key is so short. Stored: never change.
inline constexpr std::string_view kToOtherPartition = "p";

/// Locks the rows a chunk stands for and brings them up to date. In READ COMMITTED a row that
/// another transaction changed meanwhile is read again and must meet the statement's conditions
/// again (PostgreSQL's EvalPlanQual); in the stricter levels it fails with 40001.
class RowLocker {
  public:
    enum class For : std::uint8_t { kSelect, kChange, kMerge };
    RowLocker(const PhysicalRowMark& mark, const std::vector<ExprPtr>& recheck, For purpose,
              ExecContext& context)
        : mark_(mark),
          purpose_(purpose),
          format_(table_format(mark.table)),
          conditions_(recheck),
          context_(context) {}

    /// Drops rows that are gone, skipped, no longer wanted, or came before in this statement when
    /// `once`. `strengths`: row by row; without them the mark's.
    Status lock(Chunk& chunk, bool once, std::span<const RowLockStrength> strengths = {});

    enum class Fate : std::uint8_t { kSame, kChanged, kMoved, kGone };
    using Strengths = std::span<const RowLockStrength>;
    /// Returns whether a data-changing WITH query of the same statement has changed the row. Its change stands.
    Result<bool> written_beside(std::string_view key);
    /// The same for a chunk that keeps all rows. What became of each: those that lock() drops are
    /// kGone, and none is kMoved.
    Result<std::vector<Fate>> lock_all(Chunk& chunk, bool once, Strengths strengths);

  private:
    /// A row of the chunk that is another by now.
    struct Fresh {
        std::uint32_t row;
        std::string key;
        std::string bytes;
        LatestVersion version;
    };
    /// Asks for the locks of rows from `row` on together, as far as none has to be waited for; from
    /// which row on it has to ask again.
    std::size_t lock_ahead(const VectorView& keys, std::size_t row, std::size_t rows,
                           Strengths strengths);
    Result<Fate> lock_one(std::string& key, RowLockStrength strength);
    Result<Fate> lock_key(std::string_view key, RowLockStrength strength);
    Status refresh(Chunk& chunk, const std::vector<Fresh>& changed, std::vector<Fate>& fates);

    static constexpr std::size_t kMostAhead = 4096;

    const PhysicalRowMark& mark_;
    For purpose_;
    std::size_t ahead_ =
        kMostAhead;  // rows to ask for together: few where many wait for each other
    TableFormatPtr format_;
    const std::vector<ExprPtr>& conditions_;
    std::optional<Predicate> recheck_;  // once a row has turned out to be another
    ExecContext& context_;
    SeenKeys seen_{context_};
    RowBuffer buffer_;
    LatestVersion changed_to_;  // of the row in it
    std::string key_;
};

}  // namespace aerolith
