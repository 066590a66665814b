#pragma once

#include <memory>
#include <optional>
#include <string_view>
#include <unordered_map>

#include "common/stop_point.h"

namespace aerolith {

/// Maps each character of `from` to the character at the same position of `to`, as trim() and translate() need. A
/// lookup takes amortized constant time and is a stop point. Both strings must outlive the map.
class CharacterMap {
  public:
    explicit CharacterMap(std::string_view from, std::string_view to = {}) : from_(from), to_(to) {}

    /// Returns the replacement of `character`, which is empty if `to` is too short, or nullopt if `from` lacks it.
    std::optional<std::string_view> find(std::string_view character);

  private:
    const std::string_view from_, to_;
    std::size_t searches_ = 0;
    /// Built once a long `from` has been searched several times.
    std::unique_ptr<std::unordered_map<std::string_view, std::string_view>> table_;
    WorkCounter work_;
};

/// Returns `bytes` without the leading bytes that occur in `set`.
std::string_view trim_bytes_left(std::string_view bytes, std::string_view set);
/// Returns `bytes` without the trailing bytes that occur in `set`.
std::string_view trim_bytes_right(std::string_view bytes, std::string_view set);

}  // namespace aerolith
