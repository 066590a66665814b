#pragma once

#include <algorithm>
#include <atomic>
#include <functional>

#include "common/stop_request.h"
#include "runtime/temp_space.h"

namespace aerolith {

/// Called every few hundred microseconds during long work, with no mutex held. It may yield the
/// fiber. An error, such as a cancellation, ends the work.
using Pause = std::function<Status()>;

/// Returns a Pause that yields the calling fiber when its time slice is used up. `cancel` may be null;
/// otherwise it must outlive the result.
Pause yielding_pause(const StopRequest* cancel);

/// The directory and the memory limits for the uncommitted state of a node's transactions.
/// Thread-safe; must outlive every SpillSet.
class SpillSpace {
  public:
    /// Fails with 53100 if the disk does not have space for `bytes` more bytes.
    using CheckRoom = std::function<Status(std::uint64_t bytes)>;

    /// `transaction_bytes` is the memory that one transaction may use for its writes before they spill.
    SpillSpace(Disk& disk, std::string directory, std::size_t transaction_bytes,
               CheckRoom check_room = {})
        : directory_(disk, std::move(directory)),
          transaction_bytes_(transaction_bytes),
          check_room_(std::move(check_room)) {}

    /// Creates the directory and removes the files that a crash has left in it.
    Status prepare() { return directory_.prepare(); }

    std::size_t transaction_bytes() const { return transaction_bytes_; }
    /// Returns the memory that one transaction may use for its row locks before they spill.
    std::size_t lock_bytes() const { return transaction_bytes_ / 2; }
    /// Returns the uncompressed size of a block, the unit in which spill files are read.
    std::size_t block_bytes() const {
        return std::clamp<std::size_t>(transaction_bytes_ / 64, 128, 16u << 10);
    }
    /// Returns the size of all spill files.
    std::uint64_t file_bytes() const { return files_.used(); }

    Result<std::shared_ptr<TempFile>> create_file() { return files_.create(); }
    Status check_room(std::uint64_t bytes) const {
        return check_room_ ? check_room_(bytes) : Status();
    }

    /// Reserves memory for a Bloom filter. Returns false if the filters of all transactions would
    /// exceed their limit.
    bool reserve_filter(std::size_t bytes) {
        if (filter_bytes_.fetch_add(bytes) + bytes <= 2 * transaction_bytes_) return true;
        release_filter(bytes);
        return false;
    }
    void release_filter(std::size_t bytes) { filter_bytes_.fetch_sub(bytes); }

  private:
    TempDirectory directory_;
    TempSpace files_{directory_};
    const std::size_t transaction_bytes_;
    const CheckRoom check_room_;
    std::atomic<std::size_t> filter_bytes_{0};
};

}  // namespace aerolith
