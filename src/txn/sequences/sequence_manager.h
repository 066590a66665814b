#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>

#include "txn/sequences/sequence_source.h"

namespace aerolith {

/// The sequence state of one session: preallocated values (CACHE n) and the results for currval() and lastval().
class SequenceCache {
  public:
    /// Implements currval(): returns the sequence's last value in this session, or nullopt if there is none.
    std::optional<std::int64_t> current(Oid sequence) const;
    /// Records a value that the session got from SequenceManager::take(), for currval() and lastval().
    void set_current(Oid sequence, std::int64_t value) {
        entries_[last_sequence_ = sequence] = {.has_current = true, .current = value};
    }
    /// Implements DISCARD SEQUENCES.
    void clear() { entries_.clear(); }
    /// Implements lastval(). Returns nullopt if the session has not yet generated a value.
    std::optional<std::int64_t> last() const;

  private:
    friend class SequenceManager;
    struct Entry {
        std::uint64_t generation = 0;
        bool has_current = false;
        std::int64_t current = 0;
        std::int64_t cached_left = 0;
        std::int64_t increment = 1;
    };
    std::map<Oid, Entry> entries_;
    Oid last_sequence_ = kInvalidOid;
};

/// Implements nextval() and setval() on top of a SequenceSource and each session's SequenceCache. Thread-safe.
class SequenceManager {
  public:
    explicit SequenceManager(SequenceSource& source) : source_(source) {}

    /// Returns the next value. Fails with 2200H if the sequence is exhausted. `name` is used in error messages.
    Result<std::int64_t> nextval(SequenceCache& cache, SequenceId id,
                                 const SequenceOptions& options, std::string_view name);
    /// Sets the sequence's value and discards the session's preallocated values. Fails with 22003 if `value` is out of
    /// bounds.
    Status setval(SequenceCache& cache, SequenceId id, const SequenceOptions& options,
                  std::int64_t value, bool is_called, std::string_view name);
    /// Allocates between 1 and options.cache values, bypassing the session's cache. Returns nullopt if the sequence is
    /// exhausted.
    Result<std::optional<SequenceValues>> take(SequenceId id, const SequenceOptions& options) {
        return source_.take(id, options);
    }
    Result<SequenceState> state(SequenceId id, const SequenceOptions& options) {
        return source_.state(id, options);
    }
    /// Deletes the sequence's stored state. Call it after DROP SEQUENCE has committed.
    Status discard(SequenceId id) { return source_.discard(id); }

  private:
    SequenceSource& source_;
};

}  // namespace aerolith
