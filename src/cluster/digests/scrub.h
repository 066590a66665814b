#pragma once

#include <atomic>
#include <mutex>

#include "cluster/digests/round_watch.h"
#include "storage/ordered_store.h"

namespace aerolith {

/// How far a scrub is, or what became of the last one.
struct ScrubProgress {
    /// kFailed: corruption was found. kIncomplete: the check could not be carried out.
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
    std::int64_t finished_micros = 0;  ///< 0: not yet
    std::uint64_t files = 0, files_checked = 0;
    std::uint64_t bytes = 0, bytes_checked = 0;  ///< of files
    RaftIndex index = 0;                         ///< of the digests it compares with
    std::uint64_t buckets = 0, buckets_checked = 0;
    std::uint64_t rows_checked = 0;
    std::uint64_t differences = 0;  ///< buckets
    Diagnostic failure;             ///< of kFailed and kIncomplete

    bool runs() const {
        return state == State::kFiles || state == State::kDigests || state == State::kRows;
    }
};

struct ScrubOptions {
    std::chrono::milliseconds interval{0};  ///< 0: only when it is asked for
    std::function<void(Severity, const std::string&)> report = [](Severity, const std::string&) {};
};

/// Looks whether this node still has what it had: reads all files of the store with their checksums
/// from the disk, then computes digests of the rows as they were when all nodes last signed theirs,
/// and compares them with what a quorum signed. A little at a time. Thread-safe.
class Scrub {
  public:
    Scrub(ScrubOptions options, DigestService& digests, MvccStore& store, Runtime& runtime);
    ~Scrub();

    void start();
    void stop();

    /// False: one runs already.
    bool begin();
    void cancel() { cancelled_.store(true); }
    ScrubProgress progress() const;
    /// Begins one, or joins the one that runs, and waits for its end; a cancellation ends it.
    Result<ScrubProgress> run(CancelToken& cancel);

  private:
    using State = ScrubProgress::State;
    static constexpr std::chrono::milliseconds kEvery{50};
    static constexpr std::size_t kRowsAtOnce = 4096;
    static constexpr std::size_t kBytesAtOnce = 1u << 20;
    static constexpr std::uint64_t kFileBytesPerSecond = 64u << 20;
    /// Rounds that a scrub requests before it gives up because their rows are gone again.
    static constexpr unsigned kMaxRounds = 50;

    /// The store as it was when `horizon` and `indexes_dropped_at` were read. The iterators keep
    /// versions that are collected later.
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
    /// False: what there was at the round is not all there any more.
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

    // Of the service's thread.
    std::vector<StoreFile> files_;
    std::int64_t not_before_ = 0;
    std::optional<RoundWatch> requested_;
    std::optional<PinnedRows> pinned_;  // since the requested round began
    unsigned rounds_requested_ = 0;
    Deadline leader_deadline_;  // while requests for a round fail
    std::int64_t begun_at_;
    bool begins_ = false;
    DigestRound round_;
    std::unique_ptr<DigestWalk> walk_;
    CancelToken asking_;
    std::unique_ptr<Service> service_;
};

}  // namespace aerolith
