#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"

namespace aerolith {

/// Splits a transaction's encoded writes into parts of a limited size. The input
/// may arrive in chunks that are cut at any byte.
class PartSplitter {
  public:
    /// `max_bytes` is the maximum size of a transaction part, that is, of one batch of writes.
    explicit PartSplitter(std::size_t max_bytes) : max_bytes_(max_bytes) {}

    using OnKey = std::function<void(std::string_view key)>;
    /// Returns the parts for the next chunk of encoded writes, and calls `on_key` with each key.
    Result<std::vector<std::string>> cut(std::string_view writes, const OnKey& on_key);
    /// Returns whether the input so far ends at the boundary of a write.
    bool is_at_end() const { return left_ == 0 && begun_.empty(); }

  private:
    std::size_t max_bytes_;
    std::string begun_;     // start of a write whose key is still incomplete
    std::size_t left_ = 0;  // bytes of the last write still to come
};

}  // namespace aerolith
