#include <unistd.h>

#include <atomic>
#include <cstdio>
#include <deque>
#include <mutex>

#include "common/assert.h"
#include "common/mutex_held.h"
#include "runtime/disk.h"
#include "runtime/io_counts.h"
#include "runtime/random.h"
#include "storage/log/log_segment.h"
#include "storage/log/log_store.h"

namespace aerolith {

namespace {

constexpr std::string_view kSegmentPrefix = "segment-";
constexpr std::string_view kSpareName = "spare";

class SegmentLog final : public LogStore {
  public:
    SegmentLog(std::string directory, SegmentLogOptions options, Runtime& runtime)
        : directory_(std::move(directory)), options_(std::move(options)), runtime_(runtime) {
        if (!options_.on_fatal) options_.on_fatal = &stop_node;
    }

    Status open();
    Status append(std::span<const LogRecord> records, bool sync) override;
    Status sync() override;
    Status replay(const std::function<Status(const LogRecord&)>& each) override;
    Status drop_below(const std::map<std::uint64_t, std::uint64_t>& index_by_group) override;
    Status prepare() override;
    LogStatistics statistics() override;

  private:
    using SegmentPointer = std::shared_ptr<LogSegment>;

    std::string path(const std::string& name) const { return directory_ + "/" + name; }
    static std::string segment_name(std::uint64_t number) {
        return fmt::format("{}{:016x}", kSegmentPrefix, number);
    }
    /// Writes one batch and returns its sequence number.
    Result<std::uint64_t> write_batch(std::span<const LogRecord> records);
    /// Makes all batches up to `sequence` durable. A caller that arrives during another sync waits for it, and then
    /// syncs on behalf of all waiters.
    Status sync_up_to(std::uint64_t sequence);
    /// Records that `target` contains `record`. Entries of the same group at or above its index in other segments are
    /// superseded and need not be retained.
    void note(const LogRecord& record, LogSegment& target);
    Result<SegmentPointer> new_segment(std::uint64_t bytes_needed);
    Status make_spare();
    Status check_gap(std::size_t corrupt, std::uint64_t expected);
    Status retire(const std::string& name, std::uint64_t size);
    Status fatal(Error error);

    std::string directory_;
    SegmentLogOptions options_;
    Runtime& runtime_;

    std::mutex append_mutex_;  // acquired before the others
    std::mutex sync_mutex_;    // acquired before mutex_
    std::mutex mutex_;         // guards the list and the counters
    std::mutex spare_mutex_;   // guards the spare; acquired before mutex_
    std::deque<SegmentPointer> segments_;
    // Group -> number of the segment with its latest vote.
    std::map<std::uint64_t, std::uint64_t> last_vote_;
    std::map<std::uint64_t, std::uint64_t> last_index_;  // by group
    std::uint64_t next_number_ = 1;
    std::uint64_t next_sequence_ = 1;
    std::uint64_t durable_sequence_ = 0;
    bool spare_ready_ = false;
    /// Forces the next append to start a new segment. Set if unacknowledged batches follow the end of the log, because
    /// appending in front of them could make them valid again. See also SegmentLogOptions::is_encrypted.
    std::atomic<bool> start_segment_ = false;
    std::uint64_t syncs_ = 0;
    std::uint64_t appended_bytes_ = 0;
    std::string buffer_;  // under append_mutex_
};

Status SegmentLog::fatal(Error error) {
    options_.on_fatal(error);
    return error;
}

Status SegmentLog::open() {
    TRY(runtime_.disk.create_directories(directory_));
    for (const std::string& name : TRY(runtime_.disk.list(directory_))) {
        if (name == kSpareName) spare_ready_ = true;
        if (!name.starts_with(kSegmentPrefix)) continue;
        std::unique_ptr<File> file = TRY(runtime_.disk.open(path(name), OpenMode::kReadWrite));
        std::unique_ptr<LogSegment> segment = TRY(LogSegment::open(std::move(file), name));
        if (!segment ||
            segment_name(segment->number()) != name) {  // its first batch was never durable
            TRY(runtime_.disk.remove(path(name)));
            continue;
        }
        next_number_ = segment->number() + 1;
        segments_.push_back(std::move(segment));
    }
    // A partly filled spare file is harmless: it is extended before it is used.
    // Writes of a killed process may exist only in the page cache. Sync them, because replay treats them as durable.
    return segments_.empty() ? Status() : segments_.back()->file().sync_data();
}

Status SegmentLog::replay(const std::function<Status(const LogRecord&)>& each) {
    DEBUG_ASSERT(appended_bytes_ == 0);
    std::uint64_t sequence = 0, durable = 0;
    for (std::size_t i = 0; i < segments_.size(); ++i) {
        if (i > 0) {
            std::uint64_t first = TRY(segments_[i]->first_sequence());
            if (sequence != 0 && first != sequence) {  // the log ends before this segment
                TRY(check_gap(i - 1, sequence));
                while (segments_.size() > i) {
                    TRY(retire(segments_.back()->name(), segments_.back()->size()));
                    segments_.pop_back();
                }
                break;
            }
        }
        TRY(segments_[i]->read(sequence, durable, [&](const LogRecord& record) {
            note(record, *segments_[i]);
            return each(record);
        }));
        if (i > 0) segments_[i - 1]->release_content();
    }
    if (!segments_.empty()) {
        TRY(check_gap(segments_.size() - 1, std::max<std::uint64_t>(sequence, 1)));
        start_segment_ = TRY(segments_.back()->durable_after_end()).has_value() ||
                         (spare_ready_ && options_.is_encrypted());
        for (const SegmentPointer& segment : segments_) segment->release_content();
    }
    next_sequence_ = std::max<std::uint64_t>(sequence, 1);
    durable_sequence_ = next_sequence_ - 1;
    return {};
}

/// Batch `expected` is missing after segment `corrupt`. Fails if a later batch shows that it had been acknowledged.
Status SegmentLog::check_gap(std::size_t corrupt, std::uint64_t expected) {
    for (std::size_t i = corrupt; i < segments_.size(); ++i) {
        if (TRY(segments_[i]->durable_after_end()).value_or(0) < expected) continue;
        return error(SqlState::kDataCorrupted,
                     "log segment \"{}\" is corrupt before the end of the log",
                     path(segments_[corrupt]->name()))
            .detail("An acknowledged batch cannot be read, but a later one can.");
    }
    return {};
}

Status SegmentLog::append(std::span<const LogRecord> records, bool sync_now) {
    const std::uint64_t sequence = TRY(write_batch(records));
    return sync_now ? sync_up_to(sequence) : Status();
}

Result<std::uint64_t> SegmentLog::write_batch(std::span<const LogRecord> records) {
    std::lock_guard appending(append_mutex_);
    std::uint64_t bytes = encoded_batch_bytes(records);
    SegmentPointer segment;
    std::uint64_t durable;
    {
        std::lock_guard lock(mutex_);
        if (!segments_.empty()) segment = segments_.back();
        durable = durable_sequence_;
    }
    SegmentPointer target = segment;
    if (!segment || start_segment_ || !segment->fits(bytes)) {
        TRY(sync());
        target = TRY(new_segment(bytes));
        // Otherwise each restart would keep the space of a whole segment. A failure wastes only that space.
        if (segment && start_segment_ && options_.is_encrypted())
            (void)segment->file().truncate(segment->end());
        start_segment_ = false;
    }
    const std::string_view rest = target->encode_batch(records, next_sequence_, durable, buffer_);
    Status written = target->write(buffer_, rest);
    if (!written.ok()) {
        if (written.error().state() == SqlState::kDiskFull) return written.take_error();
        (void)fatal(written.error().clone());
        return written.take_error();
    }
    if (buffer_.capacity() > 4u << 20) std::string().swap(buffer_);
    std::lock_guard lock(mutex_);
    for (const LogRecord& record : records) note(record, *target);
    appended_bytes_ += bytes;
    return next_sequence_++;
}

void SegmentLog::note(const LogRecord& record, LogSegment& target) {
    if (record.kind == LogRecordKind::kVote) last_vote_[record.group] = target.number();
    if (!is_entry(record.kind)) return;
    std::uint64_t& last = last_index_[record.group];
    if (record.index <= last) {
        for (const SegmentPointer& segment : segments_) {
            auto found = segment->last_indexes().find(record.group);
            if (found != segment->last_indexes().end() && found->second >= record.index)
                found->second = record.index - 1;
        }
    }
    last = record.index;
    target.last_indexes()[record.group] = record.index;
}

Status SegmentLog::sync() {
    std::uint64_t written;
    {
        std::lock_guard lock(mutex_);
        written = next_sequence_ - 1;
    }
    return sync_up_to(written);
}

Status SegmentLog::sync_up_to(std::uint64_t sequence) {
    std::lock_guard syncing(sync_mutex_);
    SegmentPointer segment;
    std::uint64_t written;
    {
        std::lock_guard lock(mutex_);
        if (durable_sequence_ >= sequence || segments_.empty()) return {};
        written = next_sequence_ - 1;
        segment = segments_.back();
    }
    Status synced = counted_io(IoSource::kLog, IoOperation::kSync, 0,
                               [&] { return segment->file().sync_data(); });
    if (!synced.ok()) return fatal(synced.take_error());
    std::lock_guard lock(mutex_);
    durable_sequence_ = std::max(durable_sequence_, written);
    ++syncs_;
    return {};
}

Result<SegmentLog::SegmentPointer> SegmentLog::new_segment(std::uint64_t bytes_needed) {
    std::uint64_t size = options_.segment_bytes;
    std::uint64_t number;
    {
        std::lock_guard lock(mutex_);
        number = next_number_++;
    }
    const std::string name = segment_name(number);
    // A large batch gets its own segment without zero-filling, which would cost as much as writing the batch. The extra
    // metadata journaling is a small part of its sync.
    if (bytes_needed > size / 4) {
        size = LogSegment::kHeadBytes + bytes_needed;
        std::unique_ptr<File> file = TRY(runtime_.disk.open(path(name), OpenMode::kCreate));
        Status reserved = file->reserve(size);
        if (!reserved.ok()) {
            (void)runtime_.disk.remove(path(name));
            return reserved.take_error();
        }
    } else {
        std::lock_guard lock(spare_mutex_);
        TRY(make_spare());
        TRY(runtime_.disk.rename(path(std::string(kSpareName)), path(name)));
        spare_ready_ = false;
    }
    TRY(runtime_.disk.sync_directory(directory_));
    std::unique_ptr<File> file = TRY(runtime_.disk.open(path(name), OpenMode::kReadWrite));
    SegmentPointer segment =
        TRY(LogSegment::begin(std::move(file), name, number, runtime_.random.next(), size));
    std::lock_guard lock(mutex_);
    segments_.push_back(segment);
    return segment;
}

/// REQUIRES: spare_mutex_ held.
Status SegmentLog::make_spare() {
    DEBUG_ASSERT(is_held(spare_mutex_));
    const std::string spare = path(std::string(kSpareName));
    std::unique_ptr<File> file = TRY(runtime_.disk.open(spare, OpenMode::kCreate));
    if (TRY(file->size()) >= options_.segment_bytes) return {};
    Status filled = file->fill_zero(options_.segment_bytes);
    if (filled.ok()) return filled;
    (void)runtime_.disk.remove(spare);  // frees space on the full disk
    return filled;
}

Status SegmentLog::prepare() {
    if (!options_.is_encrypted()) {
        std::lock_guard lock(mutex_);
        if (!segments_.empty() && segments_.back()->end() < segments_.back()->size() / 2 &&
            !start_segment_)
            return {};
    }
    std::lock_guard lock(spare_mutex_);
    if (spare_ready_) return {};
    TRY(make_spare());
    spare_ready_ = true;
    return {};
}

Status SegmentLog::retire(const std::string& name, std::uint64_t size) {
    std::lock_guard lock(spare_mutex_);
    if (spare_ready_ || size != options_.segment_bytes) return runtime_.disk.remove(path(name));
    TRY(runtime_.disk.rename(path(name), path(std::string(kSpareName))));
    spare_ready_ = true;
    return {};
}

Status SegmentLog::drop_below(const std::map<std::uint64_t, std::uint64_t>& index_by_group) {
    TRY(sync());  // superseding records may not be durable yet
    for (;;) {
        SegmentPointer oldest;
        {
            std::lock_guard lock(mutex_);
            if (segments_.size() < 2) return {};
            for (auto [group, last] : segments_.front()->last_indexes()) {
                auto needed = index_by_group.find(group);
                if (needed == index_by_group.end() || needed->second < last) return {};
            }
            oldest = segments_.front();
            for (auto [group, number] : last_vote_) {
                if (number == oldest->number()) return {};
            }
            segments_.pop_front();
        }
        TRY(retire(oldest->name(), TRY(oldest->file().size())));
    }
}

LogStatistics SegmentLog::statistics() {
    std::lock_guard lock(mutex_);
    LogStatistics result;
    result.segments = segments_.size();
    for (const SegmentPointer& segment : segments_) result.bytes += segment->end();
    result.syncs = syncs_;
    result.appended_bytes = appended_bytes_;
    return result;
}

}  // namespace

Result<std::unique_ptr<LogStore>> open_segment_log(const std::string& directory,
                                                   SegmentLogOptions options, Runtime& runtime) {
    auto log = std::make_unique<SegmentLog>(directory, std::move(options), runtime);
    TRY(log->open());
    return std::unique_ptr<LogStore>(std::move(log));
}

void stop_node(const Error& error) {
    std::fprintf(stderr, "PANIC:  %s\n", error.message().c_str());
    const std::string& detail = error.diagnostic().detail;
    if (!detail.empty()) std::fprintf(stderr, "DETAIL:  %s\n", detail.c_str());
    std::fflush(stderr);
    _exit(1);
}

}  // namespace aerolith
