#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "common/result.h"
#include "runtime/wait.h"
#include "storage/encoding/key_value.h"
#include "txn/protocol/read_time.h"

namespace aerolith {

class CommitGroups;
class ReadBatcher;
struct ScanPage;
struct SpanRead;

/// Optional information about a scan, with which it needs fewer round trips.
struct ScanHints {
    ReadBatcher* batcher = nullptr;
    /// The spans that the caller scans next, in the same direction. They must outlive the cursor.
    std::span<const KeySpan> next_spans{};
    bool reads_all = false;  ///< the caller does not expect to stop early
};

/// Combines the snapshot reads of one operator tree into few requests to the commit groups; see
/// docs/internals/batched-reads.md. A read that needs the network takes along the reads that will follow it, and the
/// batcher caches their results, in at most about 8 MB. A batcher affects only speed. Not thread-safe.
class ReadBatcher {
  public:
    /// A loop that can predict the reads of its later iterations. It is registered during its lifetime.
    class Loop {
      public:
        explicit Loop(ReadBatcher& batcher) : batcher_(batcher), outer_(batcher.innermost_) {
            batcher.innermost_ = this;
        }
        Loop(const Loop&) = delete;
        /// Performs the later iterations without their effects, until is_full(). is_dry_run() holds meanwhile.
        virtual Status dry_run() = 0;

      protected:
        ~Loop() { batcher_.innermost_ = outer_; }
        ReadBatcher& batcher_;

      private:
        friend ReadBatcher;
        Loop* const outer_;
    };

    ReadBatcher();
    ReadBatcher(ReadBatcher&&) noexcept;
    ReadBatcher& operator=(ReadBatcher&&) noexcept;
    ~ReadBatcher();

    /// Returns whether a Loop is running. A read that would need the network is then added to the next request, and
    /// finds no rows.
    bool is_dry_run() const { return is_dry_run_; }
    /// Returns whether the next request has no room for further reads.
    bool is_full() const;
    /// Returns the number of reads that dry runs could not answer so far.
    std::uint64_t misses() const { return misses_; }
    /// Returns a number that changes whenever cached results are evicted.
    std::uint64_t evictions() const { return evictions_; }

    // --- For CommittedRows. Both methods return nullptr if the caller must perform the read itself.
    struct Source {
        CommitGroups& groups;
        ReadTime time;
        CancelToken& cancel;
    };
    using Row = std::optional<std::string>;  ///< nullopt if the key has no row
    /// Returns the row at `key`, valid until the next call. The caller reads `next_keys` next.
    Result<const Row*> row(const Source& source, std::string_view key,
                           std::span<const std::string_view> next_keys);
    /// Returns the first page of `scan`, whose span one group owns and this node cannot read. The caller scans the
    /// keys of `rest` and then `hints.next_spans` next.
    Result<std::shared_ptr<const ScanPage>> page(const Source& source, const SpanRead& scan,
                                                 const KeySpan& rest, const ScanHints& hints);

  private:
    class Batch;
    struct State;

    State& state_at(Timestamp at);
    /// Adds the reads of all loops to the next request, and sends it.
    Status send_with_loops(const Source& source);
    Status send(const Source& source, Batch batch);

    std::unique_ptr<State> state_;  // null until a read is batched
    Loop* innermost_ = nullptr;
    std::uint64_t misses_ = 0, evictions_ = 0;
    bool is_dry_run_ = false;
};

}  // namespace aerolith
