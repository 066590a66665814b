#pragma once

#include <atomic>
#include <mutex>

#include "cluster/digests/digest_round_monitor.h"
#include "storage/ordered_store.h"

namespace aerolith {

/// The progress of the running scrub, or the result of the last one.
struct ScrubProgress {
    /// kFiles, kDigests and kRows are the phases of a running scrub. kFailed means that corruption was found, and
    /// kIncomplete that the check could not be carried out.
    enum class State : std::uint8_t {
        kNever,
        kFiles,
        kDigests,
        kRows,
        kDone,
        kCancelled,
        kFailed,
        kIncomplete
    };
    State state = State::kNever;
    std::int64_t started_micros = 0;   ///< wall clock
    std::int64_t finished_micros = 0;  ///< 0 until the scrub ends
    std::uint64_t files = 0, files_checked = 0;
    std::uint64_t bytes = 0, bytes_checked = 0;  ///< total and verified size of the files
    RaftIndex index = 0;  ///< log index of the digest round that the rows are compared with
    std::uint64_t buckets = 0, buckets_checked = 0;
    std::uint64_t rows_checked = 0;
    /// Number of key ranges (DigestBucket) whose digest differs from the quorum's
    std::uint64_t differences = 0;
    Diagnostic failure;  ///< set for kFailed and kIncomplete

    bool runs() const {
        return state == State::kFiles || state == State::kDigests || state == State::kRows;
    }
};

struct ScrubOptions {
    std::chrono::milliseconds interval{0};  ///< time between automatic scrubs; 0 disables them
    std::function<void(Severity, const std::string&)> report = [](Severity, const std::string&) {};
};

/// Checks this node's data for corruption, throttled in the background. First reads all store files from disk and
/// verifies their checksums. Then recomputes the row digests as of the last agreed digest round and compares them with
/// those that a quorum signed. Thread-safe.
class Scrub {
  public:
    Scrub(ScrubOptions options, DigestService& digests, MvccStore& store, Runtime& runtime);
    ~Scrub();

    void start();
    void stop();

    /// Starts a scrub. Returns false if one is already running.
    bool begin();
    void cancel() { cancelled_.store(true); }
    ScrubProgress progress() const;
    /// Starts a scrub, or joins the running one, and waits for its result. Cancelling `cancel` cancels the scrub.
    Result<ScrubProgress> run(CancelToken& cancel);

  private:
    using State = ScrubProgress::State;
    static constexpr std::chrono::milliseconds kEvery{50};
    static constexpr std::size_t kRowsAtOnce = 4096;
    static constexpr std::size_t kBytesAtOnce = 1u << 20;
    static constexpr std::uint64_t kFileBytesPerSecond = 64u << 20;
    /// Maximum number of digest rounds that one scrub requests. It requests another if a round's row versions are
    /// deleted before it can read them.
    static constexpr unsigned kMaxRounds = 50;

    /// A point-in-time view of the store, with its GC horizon and the log index of its last DropIndex. The iterators
    /// pin the row versions against later garbage collection.
    struct PinnedRows {
        std::unique_ptr<StoreIterator> rows, history;
        Timestamp horizon;
        RaftIndex indexes_dropped_at = 0;
    };

    bool step();
    void check_files();
    Status find_round();
    Status request_round();
    Result<PinnedRows> pin_rows();
    /// Starts hashing the rows as of `round`. Returns false if some of those rows no longer exist.
    Result<bool> walk_from(const DigestRound& round);
    void check_rows();
    void compare();
    void fail(const Error& failure);
    void finish(State state, Diagnostic failure = {});
    template <class Change>
    void change(Change change) {
        std::lock_guard lock(mutex_);
        change(progress_);
    }

    ScrubOptions options_;
    DigestService& digests_;
    MvccStore& store_;
    Runtime& runtime_;
    std::atomic<bool> cancelled_{false};
    std::atomic<bool> stopped_{false};
    mutable std::mutex mutex_;
    ScrubProgress progress_;  // under mutex_

    // Accessed only on the service's thread.
    std::vector<StoreFile> files_;
    std::int64_t not_before_ = 0;
    std::optional<DigestRoundMonitor> requested_;
    std::optional<PinnedRows> pinned_;  // taken when the requested digest round began
    unsigned rounds_requested_ = 0;
    Deadline leader_deadline_;  // when to give up while requests for a digest round keep failing
    std::int64_t begun_at_;
    bool begins_ = false;
    DigestRound round_;
    std::unique_ptr<DigestScan> walk_;
    CancelToken asking_;

    std::unique_ptr<Service> service_;  // under mutex_
};

}  // namespace aerolith
