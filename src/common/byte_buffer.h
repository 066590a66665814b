#pragma once

#include <memory>
#include <string_view>

#include "common/short_bytes.h"

namespace aerolith {

/// An append-only buffer for output that consists of many short strings. It is faster than std::string, where each
/// append costs two function calls.
class ByteBuffer {
  public:
    std::string_view view() const { return {bytes_.get(), size_}; }
    std::size_t size() const { return size_; }
    /// Keeps the first `size` bytes. Does not release memory.
    void truncate(std::size_t size) { size_ = size; }

    /// Returns a pointer to at least `bytes` writable bytes after the content. The caller then passes the end of the
    /// written bytes to end_at().
    char* room(std::size_t bytes) {
        if (bytes > capacity_ - size_) [[unlikely]]
            grow(size_ + bytes);
        return bytes_.get() + size_;
    }
    void end_at(const char* end) { size_ = static_cast<std::size_t>(end - bytes_.get()); }

    void operator+=(char byte) {
        *room(1) = byte;
        ++size_;
    }
    /// REQUIRES: `bytes` does not point into this buffer.
    void operator+=(std::string_view bytes) {
        copy_short(room(bytes.size()), bytes);
        size_ += bytes.size();
    }

  private:
    [[gnu::noinline]] void grow(std::size_t least) {
        const std::size_t capacity = std::max({least, 2 * capacity_, std::size_t{256}});
        auto larger = std::make_unique_for_overwrite<char[]>(capacity);
        view().copy(larger.get(), size_);
        bytes_ = std::move(larger);
        capacity_ = capacity;
    }

    std::unique_ptr<char[]> bytes_;
    std::size_t size_ = 0, capacity_ = 0;
};

}  // namespace aerolith
