#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

namespace aerolith {

/// A list of byte strings in one allocation. While all have the same length, it needs no offsets.
class PackedStrings {
  public:
    std::uint32_t size() const { return shape_.count; }
    std::size_t bytes() const { return bytes_.size() + starts_.size() * sizeof(std::uint64_t); }
    std::string_view operator[](std::uint32_t i) const {
        if (starts_.empty()) return {bytes_.data() + std::size_t{i} * shape_.length, shape_.length};
        return {bytes_.data() + starts_[i], starts_[i + 1] - starts_[i]};
    }

    /// Returns the address of the reserved memory.
    const void* reserve(std::size_t bytes) {
        bytes_.reserve(bytes);
        return bytes_.data();
    }
    void push_back(std::string_view text) {
        if (shape_.count == 0) shape_.length = static_cast<std::uint32_t>(text.size());
        if (starts_.empty() && text.size() != shape_.length)
            for (std::uint64_t i = 0; i <= shape_.count; ++i) starts_.push_back(i * shape_.length);
        bytes_.insert(bytes_.end(), text.begin(), text.end());
        if (!starts_.empty()) starts_.push_back(bytes_.size());
        ++shape_.count;
    }

    void fields(auto& archive) { archive(shape_, bytes_, starts_); }

  private:
    struct {
        std::uint32_t count = 0, length = 0;
    } shape_;
    std::vector<char> bytes_;
    std::vector<std::uint64_t> starts_;
};

}  // namespace aerolith
