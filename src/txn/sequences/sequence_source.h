#pragma once

#include <compare>
#include <cstdint>
#include <optional>

#include "common/oid.h"
#include "common/result.h"

namespace aerolith {

/// Identifies the stored counter of a sequence. A restart that must be transactional (TRUNCATE RESTART IDENTITY)
/// switches to a new generation.
struct SequenceId {
    Oid oid = kInvalidOid;
    std::uint64_t generation = 0;
    auto operator<=>(const SequenceId&) const = default;
};

struct SequenceOptions {
    std::int64_t start = 1;
    std::int64_t increment = 1;
    std::int64_t min = 1;
    std::int64_t max = INT64_MAX;
    bool cycle = false;
    std::int64_t cache = 1;
};

/// The row that SELECT * FROM a sequence returns.
struct SequenceState {
    std::int64_t last_value = 1;
    bool is_called = false;
    std::int64_t log_count = 0;
    void fields(auto& archive) { archive(last_value, is_called, log_count); }
};

/// A range of values allocated to one session: `count` values that start at `first` and step by the increment.
struct SequenceValues {
    std::int64_t first = 0;
    std::int64_t count = 0;
    void fields(auto& archive) { archive(first, count); }
};

/// The interface that allocates sequence values, locally in single-node mode or at the leader in a cluster. Changes are
/// not transactional and are never rolled back. Thread-safe.
class SequenceSource {
  public:
    virtual ~SequenceSource() = default;
    /// Allocates between 1 and options.cache values. Returns nullopt if the sequence is exhausted.
    virtual Result<std::optional<SequenceValues>> take(SequenceId id,
                                                       const SequenceOptions& options) = 0;
    virtual Status set(SequenceId id, std::int64_t value, bool is_called) = 0;
    virtual Result<SequenceState> state(SequenceId id, const SequenceOptions& options) = 0;
    /// Deletes the sequence's stored state. Call it after DROP SEQUENCE has committed.
    virtual Status discard(SequenceId id) = 0;
};

}  // namespace aerolith
