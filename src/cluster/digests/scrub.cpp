#include "cluster/digests/scrub.h"

#include "cluster/state_names.h"
#include "common/bytes.h"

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
    service_ = runtime_.scheduler.start_service({"scrub", {}, kEvery}, [this] { return step(); });
}

void Scrub::stop() {
    stopped_.store(true);
    asking_.cancel(CancelReason::kShutdown);
    service_.reset();
    walk_.reset();
}

bool Scrub::begin() {
    std::lock_guard lock(mutex_);
    if (progress_.runs()) return false;
    progress_ = {};
    progress_.state = State::kFiles;
    progress_.started_micros = runtime_.clock.wall_micros();
    begins_ = true;
    cancelled_.store(false);
    return true;
}

ScrubProgress Scrub::progress() const {
    std::lock_guard lock(mutex_);
    return progress_;
}

Result<ScrubProgress> Scrub::run(CancelToken& cancel) {
    (void)begin();
    Event never;
    for (;;) {
        ScrubProgress progress = this->progress();
        if (!progress.runs()) return progress;
        if (stopped_.load()) return Error(SqlState::kCannotConnectNow, "the node is stopping");
        if (wait(never, Deadline::after(kEvery), &cancel) == WaitResult::kCancelled) {
            this->cancel();
            return cancel.error();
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
        finish(State::kCancelled, {});
    } else if (now >= not_before_) {
        if (state == State::kFiles) check_files();
        if (state == State::kDigests) find_round();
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
        round_asked_at_ = 0;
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
        digests_.note_damage(verified.error());
        return finish(State::kFailed, file.path + ": " + verified.error().message());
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

/// The last round, or a new one where what there was then is gone.
void Scrub::find_round() {
    Result<std::optional<DigestRound>> round = digests_.comparable_round();
    if (!round.ok()) return finish(State::kFailed, round.error().message());
    if (round->has_value() && walk_from(**round)) {
        round_ = std::move(**round);
        return change([&](ScrubProgress& progress) {
            progress.index = round_.index;
            progress.buckets = round_.plan.size();
            progress.state = State::kRows;
        });
    }
    // Rows have moved, or an index was dropped, since the round that was asked for, too.
    if (round->has_value() && std::exchange(round_, **round).index != (*round)->index)
        round_asked_at_ = 0;
    const std::int64_t now = runtime_.clock.monotonic_nanos();
    if (round_asked_at_ == 0) {
        const Result<RaftIndex> asked = digests_.begin_round(asking_);
        if (asked.ok()) round_asked_at_ = now;
        not_before_ = now + std::chrono::nanoseconds(kEvery).count();
        if (now - begun_at_ > kRoundPatienceNanos)
            finish(State::kFailed, asked.ok() ? "rows keep moving or indexes being dropped"
                                              : asked.error().message());
    } else if (now - round_asked_at_ > kRoundPatienceNanos) {
        finish(State::kFailed, "no quorum of the nodes has signed digests to compare with");
    }
}

// The iterators first: what is dropped later they still have.
bool Scrub::walk_from(const DigestRound& round) {
    Timestamp commit;
    for (const auto& [node, answer] : round.answers) {
        if (round.differing_buckets(digests_.jury(), node).empty()) commit = answer.commit;
    }
    auto rows = store_.engine().iterate(Family::kRows, {}, {}, Caching::kSpare);
    auto history = store_.engine().iterate(Family::kHistory, {}, {}, Caching::kSpare);
    if (store_.horizon() > commit) return false;
    for (const std::string_view change :
         {state_names::kIndexesDropped, state_names::kPlacesChanged}) {
        std::string at;
        const Result<bool> found = store_.get_state(change, at);
        if (!found.ok() || (*found && ByteReader(at).get<RaftIndex>().value() > round.index))
            return false;
    }
    walk_ = std::make_unique<DigestWalk>(round.plan, std::move(rows), std::move(history), commit);
    walk_->set_places(digests_.places_of(round.plan, commit));
    return true;
}

void Scrub::check_rows() {
    const Result<bool> more = walk_->advance(kRowsAtOnce, kBytesAtOnce);
    if (!more.ok()) return finish(State::kFailed, more.error().message());
    change([&](ScrubProgress& progress) {
        progress.rows_checked = walk_->rows();
        progress.buckets_checked = walk_->buckets_done();
    });
    if (!*more) compare();
}

void Scrub::compare() {
    const DigestJury jury = digests_.jury();
    const NodeDigests here = walk_->digests();
    const auto then = round_.answers.find(digests_.self());
    std::uint64_t differences = 0;
    for (std::size_t bucket = 0; bucket < round_.plan.size(); ++bucket) {
        std::optional<Digest> right = round_.agreed_bucket(jury, bucket);
        // Rows that no other node has are what they were.
        if (!right && then != round_.answers.end()) right = then->second.buckets[bucket];
        differences += here.buckets[bucket] != kNotHere && right && right != kNotHere &&
                       *right != here.buckets[bucket];
    }
    change([&](ScrubProgress& progress) { progress.differences = differences; });
    if (differences == 0) return finish(State::kDone, {});
    finish(State::kFailed,
           fmt::format("rows of this node are not those that it had at entry {} of the log",
                       round_.index));
    (void)digests_.begin_round(asking_);  // in which all nodes will see it
}

void Scrub::finish(State state, std::string message) {
    walk_.reset();
    if (state == State::kFailed)
        options_.report(Severity::kWarning, "scrub of the node's data: " + message);
    change([&](ScrubProgress& progress) {
        progress.state = state;
        progress.finished_micros = runtime_.clock.wall_micros();
        progress.message = std::move(message);
    });
}

}  // namespace aerolith
