#include "cluster/digests/scrub.h"

#include "cluster/state/state_names.h"
#include "common/bytes.h"
#include "runtime/timeout_scale.h"

namespace aerolith {

Scrub::Scrub(ScrubOptions options, DigestService& digests, MvccStore& store, Runtime& runtime)
    : options_(std::move(options)),
      digests_(digests),
      store_(store),
      runtime_(runtime),
      begun_at_(runtime.clock.monotonic_nanos()) {}

Scrub::~Scrub() {
    stop();
}

void Scrub::start() {
    const auto interval = [this] { return progress().runs() ? kEvery : 20 * kEvery; };
    const std::lock_guard lock(mutex_);
    service_ = runtime_.scheduler.start_service({"scrub", {}, kEvery, interval},
                                                [this] { return step(); });
}

void Scrub::stop() {
    stopped_.store(true);
    asking_.cancel(CancelReason::kShutdown);
    std::unique_lock lock(mutex_);
    std::unique_ptr<Service> service = std::move(service_);
    lock.unlock();
    service.reset();
    walk_.reset();
    pinned_.reset();
}

bool Scrub::begin() {
    std::lock_guard lock(mutex_);
    if (progress_.runs()) return false;
    progress_ = {};
    progress_.state = State::kFiles;
    progress_.started_micros = runtime_.clock.wall_micros();
    begins_ = true;
    cancelled_.store(false);
    if (service_) service_->wake();
    return true;
}

ScrubProgress Scrub::progress() const {
    std::lock_guard lock(mutex_);
    return progress_;
}

Result<ScrubProgress> Scrub::run(CancelToken& cancel) {
    (void)begin();
    for (;;) {
        ScrubProgress progress = this->progress();
        if (!progress.runs()) return progress;
        if (stopped_.load()) return Error(SqlState::kCannotConnectNow, "the node is stopping");
        if (Status paused = pause_for(kEvery, &cancel); !paused.ok()) {
            this->cancel();
            return paused.take_error();
        }
    }
}

bool Scrub::step() {
    const std::int64_t now = runtime_.clock.monotonic_nanos();
    const State state = progress().state;
    if (!progress().runs()) {
        const std::int64_t interval = std::chrono::nanoseconds(options_.interval).count();
        if (interval != 0 && now >= begun_at_ + interval) (void)begin();
        return false;
    }
    if (cancelled_.load()) {
        finish(State::kCancelled);
    } else if (now >= not_before_) {
        if (state == State::kFiles) check_files();
        if (state == State::kDigests)
            if (const Status found = find_round(); !found.ok()) fail(found.error());
        if (state == State::kRows) check_rows();
    }
    return false;
}

void Scrub::check_files() {
    bool begins;
    {
        std::lock_guard lock(mutex_);
        begins = std::exchange(begins_, false);
    }
    if (begins) {
        begun_at_ = runtime_.clock.monotonic_nanos();
        rounds_requested_ = 0;
        leader_deadline_ = Deadline::never();
        files_ = store_.engine().files();
        std::uint64_t bytes = 0;
        for (const StoreFile& file : files_) bytes += file.bytes;
        change([&](ScrubProgress& progress) {
            progress.files = files_.size();
            progress.bytes = bytes;
        });
    }
    if (files_.empty())
        return change([](ScrubProgress& progress) { progress.state = State::kDigests; });
    const StoreFile file = std::move(files_.back());
    files_.pop_back();
    Status verified = store_.engine().verify(file);
    if (!verified.ok()) {
        digests_.report_corruption(verified.error());
        return fail(Error(verified.error().state(), file.path + ": " + verified.error().message()));
    }
    change([&](ScrubProgress& progress) {
        ++progress.files_checked;
        progress.bytes_checked += file.bytes;
    });
    constexpr std::int64_t kSecond = 1'000'000'000;
    not_before_ =
        runtime_.clock.monotonic_nanos() + static_cast<std::int64_t>(file.bytes) * kSecond /
                                               static_cast<std::int64_t>(kFileBytesPerSecond);
}

/// Uses the last agreed round, or requests a new one if the rows of that round no longer exist.
Status Scrub::find_round() {
    std::optional<DigestRound> round = TRY(digests_.comparable_round());
    if (round && TRY(walk_from(*round))) {
        round_ = std::move(*round);
        change([&](ScrubProgress& progress) {
            progress.index = round_.index;
            progress.buckets = round_.plan.size();
            progress.state = State::kRows;
        });
        return {};
    }
    // Rows may have moved, or an index been dropped, since the requested round too.
    if (!requested_ || (round && round->index >= requested_->index())) return request_round();
    // A round can take longer than old versions are kept.
    std::string plan;
    if (!pinned_ && !digests_.has_groups() &&
        TRY(store_.get_state(state_names::digest_plan(requested_->index()), plan)))
        pinned_ = TRY(pin_rows());
    return requested_->check(asking_);
}

Status Scrub::request_round() {
    requested_.reset();
    pinned_.reset();
    if (rounds_requested_ == kMaxRounds)
        return Error(SqlState::kObjectInUse,
                     "could not compare rows with digests because rows keep moving between nodes "
                     "or tables keep being dropped")
            .hint("This does not indicate corrupt data. Try again later.");
    Result<RaftIndex> index = digests_.begin_round(asking_);
    if (index.ok()) {
        ++rounds_requested_;
        leader_deadline_ = Deadline::never();
        requested_.emplace(digests_, store_, *index);
    } else if (leader_deadline_.is_never()) {
        leader_deadline_ = Deadline::after(std::chrono::seconds(10) * failure_timeout_scale);
    } else if (leader_deadline_.passed()) {
        return index.take_error().hint(
            "The scrub could not request digests. Check the nodes with \"aerolith cluster "
            "status\", then try again.");
    }
    return {};
}

static Result<RaftIndex> index_of_last_change(std::string_view state, MvccStore& store) {
    std::string at;
    if (!TRY(store.get_state(state, at))) return RaftIndex{0};
    return ByteReader(at).get<RaftIndex>();
}

// Create the iterators first: they still see data that is dropped afterwards.
Result<Scrub::PinnedRows> Scrub::pin_rows() {
    PinnedRows pinned;
    pinned.rows = store_.engine().iterate(Family::kRows, {}, {}, Caching::kNoFill);
    pinned.history = store_.engine().iterate(Family::kHistory, {}, {}, Caching::kNoFill);
    pinned.horizon = store_.horizon();
    pinned.indexes_dropped_at = TRY(index_of_last_change(state_names::kIndexesDropped, store_));
    return pinned;
}

Result<bool> Scrub::walk_from(const DigestRound& round) {
    if (digests_.has_groups()) {
        // Since an earlier round, rows may have moved to this node.
        if (!requested_ || round.index < requested_->index()) return false;
        walk_ = TRY(digests_.scan_with_groups(round.index, asking_));
        return walk_ != nullptr;
    }
    Timestamp commit;
    for (const auto& [node, answer] : round.answers) {
        if (round.differing_buckets(digests_.jury(), node).empty()) commit = answer.commit;
    }
    const bool is_pinned = pinned_ && requested_->index() == round.index;
    PinnedRows then = is_pinned ? *std::exchange(pinned_, std::nullopt) : TRY(pin_rows());
    if (then.horizon > commit || then.indexes_dropped_at > round.index ||
        TRY(index_of_last_change(state_names::kUnloggedLoad, store_)) > round.index)
        return false;
    pinned_.reset();
    walk_ = std::make_unique<DigestScan>(round.plan, std::move(then.rows), std::move(then.history),
                                         commit);
    return true;
}

void Scrub::check_rows() {
    const Result<bool> more = walk_->advance(kRowsAtOnce, kBytesAtOnce);
    if (!more.ok()) return fail(more.error());
    change([&](ScrubProgress& progress) {
        progress.rows_checked = walk_->rows();
        progress.buckets_checked = walk_->buckets_done();
    });
    if (!*more) compare();
}

void Scrub::compare() {
    const DigestQuorum jury = digests_.jury();
    const NodeDigests here = walk_->digests();
    const auto then = round_.answers.find(digests_.self());
    std::uint64_t differences = 0;
    for (std::size_t bucket = 0; bucket < round_.plan.size(); ++bucket) {
        std::optional<Digest> right = round_.agreed_bucket(jury, bucket);
        // For rows that no other node stores, compare with this node's own earlier digest.
        if (!right && then != round_.answers.end()) right = then->second.buckets[bucket];
        differences += here.buckets[bucket] != kNotHere && right && right != kNotHere &&
                       *right != here.buckets[bucket];
    }
    change([&](ScrubProgress& progress) { progress.differences = differences; });
    if (differences == 0) return finish(State::kDone);
    fail(error(SqlState::kDataCorrupted,
               "the rows of this node do not match the digests recorded at entry {} of the log",
               round_.index)
             .hint("aerolith.digest_buckets shows where the rows differ."));
    (void)digests_.begin_round(asking_);  // shows the difference to all nodes
}

void Scrub::fail(const Error& failure) {
    const Diagnostic& diagnostic = failure.diagnostic();
    const bool is_corrupt = failure.state() == SqlState::kDataCorrupted;
    options_.report(
        Severity::kWarning,
        fmt::format("scrub of the node's data{}: {}{}{}", is_corrupt ? "" : " is incomplete",
                    diagnostic.message, diagnostic.detail.empty() ? "" : ". ", diagnostic.detail));
    finish(is_corrupt ? State::kFailed : State::kIncomplete, diagnostic);
}

void Scrub::finish(State state, Diagnostic failure) {
    walk_.reset();
    requested_.reset();
    pinned_.reset();
    change([&](ScrubProgress& progress) {
        progress.state = state;
        progress.finished_micros = runtime_.clock.wall_micros();
        progress.failure = std::move(failure);
    });
}

}  // namespace aerolith
