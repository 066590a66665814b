#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "common/result.h"
#include "storage/ordered_store.h"
#include "storage/timestamp.h"

namespace aerolith {

/// Looks up superseded row versions in the history family. Construct it after reading from the rows family: if a
/// version found there is too new, the same write that stored it moved its predecessor to the history.
class HistoryReader {
  public:
    explicit HistoryReader(OrderedStore& engine)
        : HistoryReader(engine.iterate(Family::kHistory, {}, {})) {}
    explicit HistoryReader(std::unique_ptr<StoreIterator> history)
        : iterator_(std::move(history)) {}

    /// Sets `row` to the version of `key` visible at `at`, or returns false if there is none. `row` is valid until the
    /// next call.
    Result<bool> get(std::string_view key, Timestamp at, std::string_view& row);
    /// Like get(), but returns the version in the format of the rows family, with its commit timestamp and flags.
    Result<bool> get_version(std::string_view key, Timestamp at, std::string& version);

  private:
    Result<bool> find(std::string_view key, Timestamp at);

    std::unique_ptr<StoreIterator> iterator_;
    std::string target_;
    bool positioned_ = false;
};

}  // namespace aerolith
