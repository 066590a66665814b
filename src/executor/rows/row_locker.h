#pragma once

#include "executor/expression/evaluator.h"
#include "executor/rows/seen_keys.h"
#include "executor/rows/table_format.h"
#include "planner/nodes/lock_rows.h"

namespace aerolith {

RowLockMode lock_mode(RowLockStrength strength);

/// Returns the error (SQLSTATE 21000) for a MERGE in which several source rows modify one target row.
Error merged_twice();
/// Returns the error (SQLSTATE 27000) for a row that a function or trigger has changed before the statement could.
/// `change` is a participle, such as "updated".
Error already_modified(std::string_view change);

/// Stored in a tombstone in place of the row's new key, if the row moved to another partition. No real key is this
/// short. This is an on-disk value: never change it.
inline constexpr std::string_view kToOtherPartition = "p";

/// Locks the rows of a chunk and brings them up to date. Under READ COMMITTED, a row changed by a concurrent
/// transaction is reread and rechecked against the statement's conditions (PostgreSQL's EvalPlanQual). Stricter
/// isolation levels fail with SQLSTATE 40001.
class RowLocker {
  public:
    enum class For : std::uint8_t { kSelect, kUpdate, kMerge, kDelete };
    RowLocker(const PhysicalRowMark& mark, const std::vector<ExprPtr>& recheck, For purpose,
              ExecContext& context)
        : mark_(mark),
          purpose_(purpose),
          format_(table_format(mark.table)),
          conditions_(recheck),
          context_(context) {}

    /// Locks the rows. Removes from `chunk` those that were deleted, skipped (SKIP LOCKED) or fail the recheck, and, if
    /// `once`, those already seen in this statement. `strengths` gives a lock strength per row; if it is empty, that of
    /// the PhysicalRowMark applies.
    Status lock(Chunk& chunk, bool once, std::span<const RowLockStrength> strengths = {});

    enum class Fate : std::uint8_t { kSame, kChanged, kMoved, kGone };
    using Strengths = std::span<const RowLockStrength>;
    /// Returns true if a data-modifying WITH query of the same statement has changed the row. That change takes
    /// precedence.
    Result<bool> written_by_cte(std::string_view key);
    /// Like lock(), but keeps all rows in `chunk` and returns the outcome for each. Rows that lock() would remove are
    /// kGone. kMoved is never returned.
    Result<std::vector<Fate>> lock_all(Chunk& chunk, bool once, Strengths strengths);

  private:
    /// The latest version of a row that has changed since the snapshot.
    struct Fresh {
        std::uint32_t row;
        std::string key;
        std::string bytes;
        LatestVersion version;
    };
    /// Locks a batch of rows starting at `row`, stopping at the first lock that would block. Returns the row at which
    /// the next batch starts.
    std::size_t lock_ahead(const VectorView& keys, std::size_t row, std::size_t rows,
                           Strengths strengths);
    Result<Fate> lock_one(std::string& key, RowLockStrength strength);
    /// `arrival` is the commit that moved the row to `key`, or nullopt if the row has that key in the snapshot.
    Result<Fate> lock_key(std::string_view key, RowLockStrength strength,
                          std::optional<Timestamp> arrival);
    /// Returns the fate of the row whose version is in changed_to_ and buffer_. `strict` is false in READ COMMITTED.
    Result<Fate> fate_of_changed(std::string_view key, bool strict);
    Result<Fate> unless_written_by_cte(std::string_view key, Fate fate);
    Status refresh(Chunk& chunk, const std::vector<Fresh>& changed, std::vector<Fate>& fates);

    static constexpr std::size_t kMaxAhead = 4096;

    const PhysicalRowMark& mark_;
    For purpose_;
    std::size_t ahead_ = kMaxAhead;  // batch size; shrinks under contention
    TableFormatPtr format_;
    const std::vector<ExprPtr>& conditions_;
    std::optional<Predicate> recheck_;  // created at the first changed row
    ExecContext& context_;
    SeenKeys seen_{context_};
    RowBuffer buffer_;
    LatestVersion changed_to_;  // version of the row in buffer_
    std::string key_;
};

}  // namespace aerolith
