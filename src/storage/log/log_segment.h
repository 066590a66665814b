#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "runtime/disk.h"
#include "storage/log/log_store.h"

namespace aerolith {

// Format of a log segment file, little endian. This on-disk format must never change.
//   segment = head(4096) batch* zeros
//   head    = "AEROLOG1" number(u64) salt(u64) size(u64) crc(u32, of the preceding bytes) zeros
//   batch   = crc(u32, of the rest of the batch head, seeded with the salt) mark(u32) sequence(u64) durable(u64)
//             body size(u64) records(u32) body crc(u32, seeded with the salt) body
//   body    = record*
//   record  = data size(u32) kind(u32) group(u64) index(u64) term(u64) data padding to 8
// `sequence` numbers the batches of the whole log. `durable` is the last sequence known to be synced when the batch was
// written. An invalid batch at or below the `durable` of a later valid batch was acknowledged, so the log is corrupt;
// any other invalid batch is a torn write at the end of the log. A file gets a new salt each time it is recycled.

/// Reads and writes one segment file of the write-ahead log.
class LogSegment {
  public:
    static constexpr std::size_t kHeadBytes = 4096;
    static constexpr std::size_t kBatchHeadBytes = 40;
    static constexpr std::size_t kRecordHeadBytes = 32;

    /// Starts a segment by writing a new header to a zero-filled or recycled file. The header becomes durable with the
    /// first sync.
    static Result<std::unique_ptr<LogSegment>> begin(std::unique_ptr<File> file, std::string name,
                                                     std::uint64_t number, std::uint64_t salt,
                                                     std::uint64_t size);
    /// Opens an existing segment. Returns nullptr if the file has no valid header.
    static Result<std::unique_ptr<LogSegment>> open(std::unique_ptr<File> file, std::string name);

    std::uint64_t number() const { return number_; }
    std::uint64_t size() const { return size_; }
    const std::string& name() const { return name_; }
    std::uint64_t end() const { return end_.load(std::memory_order_relaxed); }
    bool fits(std::uint64_t bytes) const { return end_ + bytes <= size_; }
    File& file() { return *file_; }

    /// Encodes `records` into `out` as the batch numbered `sequence`. `durable` is the number of the last batch known
    /// to be synced. If the last record is large, its data is not copied but returned, and must be passed to write() as
    /// `rest`. Otherwise returns an empty view.
    std::string_view encode_batch(std::span<const LogRecord> records, std::uint64_t sequence,
                                  std::uint64_t durable, std::string& out) const;
    /// Writes `batch` and then `rest` at end(), without syncing. May append zero padding to `batch`.
    Status write(std::string& batch, std::string_view rest);

    struct BatchHead {
        std::uint64_t sequence, durable, body_bytes;
        std::uint32_t records, body_crc;
    };
    /// Calls `each` for the records of all valid batches with consecutive sequence numbers, starting at `sequence` (0
    /// accepts any). Afterwards end() is after the last such batch, `sequence` is the next expected number, and
    /// `durable` has been raised to the highest value seen.
    Status read(std::uint64_t& sequence, std::uint64_t& durable,
                const std::function<Status(const LogRecord&)>& each);
    /// Searches for valid batches after end(), and returns the highest sequence number that any of them records as
    /// synced. Returns nullopt if there is no such batch.
    Result<std::optional<std::uint64_t>> durable_after_end();
    /// Returns the sequence number of the first batch, or 0 if there is none.
    Result<std::uint64_t> first_sequence();
    /// Frees the copy of the file that read(), durable_after_end() and first_sequence() keep in memory.
    void release_content() { content_.reset(); }

    /// Returns the highest log index of each Raft group in this segment.
    std::map<std::uint64_t, std::uint64_t>& last_indexes() { return last_indexes_; }

  private:
    LogSegment(std::unique_ptr<File> file, std::string name)
        : file_(std::move(file)), name_(std::move(name)) {}
    Result<bool> batch_at(std::string_view content, std::uint64_t at, BatchHead& head) const;
    Result<std::string_view> content();
    Status read_records(std::string_view body, std::uint32_t count,
                        const std::function<Status(const LogRecord&)>& each);

    std::unique_ptr<File> file_;
    std::string name_;
    std::uint64_t number_ = 0;
    std::uint64_t salt_ = 0;
    std::uint64_t size_ = 0;
    // Atomic because the maintenance thread reads it while the log thread writes.
    std::atomic<std::uint64_t> end_{kHeadBytes};
    std::unique_ptr<char[]> content_;
    std::size_t content_bytes_ = 0;
    std::map<std::uint64_t, std::uint64_t> last_indexes_;
};

/// Returns the size of the batch that LogSegment::encode_batch() produces for `records`.
std::uint64_t encoded_batch_bytes(std::span<const LogRecord> records);

}  // namespace aerolith
