#pragma once

#include <optional>
#include <set>
#include <string>
#include <type_traits>
#include <vector>

#include "common/bytes.h"

namespace aerolith {

/// A type that is serialized as its little-endian bytes.
template <class T>
concept FixedWidthField =
    std::is_arithmetic_v<T> || std::is_enum_v<T> || std::is_same_v<T, __int128>;

/// Serializes values in order, without tags. Strings, vectors and sets begin with a 32-bit size, and an optional with a
/// presence byte. A struct lists its fields once, in a `fields(archive)` method that serves both writing and reading.
///
/// `Derived` may overload write() for the types of its layer. `Buffer` is `std::string&` to append to the caller's
/// string.
template <class Derived, class Buffer = std::string>
class BasicFieldWriter {
  public:
    static constexpr bool kReads = false;

    BasicFieldWriter() = default;
    explicit BasicFieldWriter(std::string& out) : out_(out) {}

    template <class... T>
    void operator()(const T&... values) {
        (static_cast<Derived&>(*this).write(values), ...);
    }
    /// Writes the last field without a size.
    void remainder(std::string_view bytes) { out_.append(bytes); }
    /// Moves the output out of the writer.
    std::string take() { return std::move(out_); }

  protected:
    template <class T>
    void write(const T& value) {
        if constexpr (FixedWidthField<T>) {
            append_little(out_, value);
        } else if constexpr (std::is_convertible_v<const T&, std::string_view>) {
            const std::string_view text(value);
            append_little(out_, static_cast<std::uint32_t>(text.size()));
            out_.append(text);
        } else {
            const_cast<T&>(value).fields(static_cast<Derived&>(*this));
        }
    }
    template <class T>
    void write(const std::vector<T>& values) {
        write_elements(values);
    }
    template <class T>
    void write(const std::set<T>& values) {
        write_elements(values);
    }
    template <class T>
    void write(const std::optional<T>& value) {
        (*this)(value.has_value());
        if (value) (*this)(*value);
    }

  private:
    void write_elements(const auto& values) {
        (*this)(static_cast<std::uint32_t>(values.size()));
        for (const auto& value : values) (*this)(value);
    }

    Buffer out_;
};

/// Deserializes the output of BasicFieldWriter. Safe on arbitrary input: once failed() is true, the values read must not
/// be used. String views point into the input. `Derived` may overload read() for the types of its layer.
template <class Derived>
class BasicFieldReader {
  public:
    static constexpr bool kReads = true;

    explicit BasicFieldReader(std::string_view bytes) : rest_(bytes) {}

    template <class... T>
    void operator()(T&... values) {
        (static_cast<Derived&>(*this).read(values), ...);
    }
    /// Reads the last field, which has no size and extends to the end of the input.
    void remainder(std::string_view& bytes) { bytes = consume(rest_.size()); }
    /// Marks the input as malformed. Further numbers are read as zero, and strings and containers as empty.
    void fail() {
        failed_ = true;
        rest_ = {};
    }
    bool failed() const { return failed_; }
    /// Returns whether the whole input has been read without a failure.
    bool is_complete() const { return !failed_ && rest_.empty(); }

  protected:
    template <class T>
    void read(T& value) {
        if constexpr (std::is_same_v<T, bool>) {
            value = number<std::uint8_t>() != 0;
        } else if constexpr (FixedWidthField<T>) {
            value = number<T>();
        } else if constexpr (std::is_same_v<T, std::string> ||
                             std::is_same_v<T, std::string_view>) {
            value = consume(number<std::uint32_t>());
        } else {
            value.fields(static_cast<Derived&>(*this));
        }
    }
    template <class T>
    void read(std::vector<T>& values) {
        const auto count = number<std::uint32_t>();
        if (count > rest_.size()) fail();  // each element takes at least one byte
        values.clear();
        for (std::uint32_t i = 0; i < count && !failed_; ++i) (*this)(values.emplace_back());
    }
    template <class T>
    void read(std::set<T>& values) {
        std::vector<T> listed;
        read(listed);
        values = {listed.begin(), listed.end()};
    }
    template <class T>
    void read(std::optional<T>& value) {
        value.reset();
        if (number<std::uint8_t>() != 0) (*this)(value.emplace());
    }
    template <class T>
    T number() {
        const std::string_view bytes = consume(sizeof(T));
        return bytes.empty() ? T{} : load_little<T>(bytes.data());
    }

  private:
    std::string_view consume(std::size_t size) {
        if (rest_.size() < size) {
            fail();
            return {};
        }
        const std::string_view bytes(rest_.data(), size);
        rest_.remove_prefix(size);
        return bytes;
    }

    std::string_view rest_;
    bool failed_ = false;
};

}  // namespace aerolith
