#pragma once

#include <charconv>
#include <vector>

#include "common/stop_point.h"
#include "types/json/json_tape.h"

namespace aerolith::ml {

/// Reads a value of a JsonTape. Safe on any document: reading a missing value, or one of another kind, returns zero or an
/// empty result, and sets the flag `failed`. The tape and the flag must outlive the reader.
class JsonReader {
  public:
    JsonReader(const JsonTape& tape, bool& failed) : tape_(&tape), failed_(&failed) {}

    bool is(JsonKind kind) const { return at_ != kAbsent && node().kind == kind; }
    /// Returns a member of an object, which may be missing.
    JsonReader operator[](std::string_view key) const {
        if (expect(JsonKind::kObject))
            for (std::uint32_t at = at_ + 1; at < node().end; at = tape_->nodes[at + 1].end)
                if (tape_->nodes[at].text() == key) return moved_to(at + 1);
        return moved_to(kAbsent);
    }
    /// Returns `read(element)` for each element of an array.
    template <class Read>
    auto map(Read read) const {
        std::vector<std::invoke_result_t<Read, JsonReader>> all;
        if (!expect(JsonKind::kArray)) return all;
        all.reserve(node().size);
        for (std::uint32_t at = at_ + 1; at < node().end; at = tape_->nodes[at].end) {
            frequent_stop_point();
            all.push_back(read(moved_to(at)));
        }
        return all;
    }
    std::vector<JsonReader> items() const {
        return map([](JsonReader item) { return item; });
    }
    std::string text() const { return std::string(expect(JsonKind::kString) ? node().text() : ""); }
    /// Returns a finite number. Fails if T cannot hold it.
    template <class T>
    T number() const {
        T value{};
        if (!expect(JsonKind::kNumber)) return value;
        const char* end = node().data + node().size;
        const auto [rest, problem] = std::from_chars(node().data, end, value);
        require(problem == std::errc() && rest == end);
        return value;
    }
    template <class T>
    std::vector<T> numbers() const {
        return map([](JsonReader item) { return item.number<T>(); });
    }
    /// Sets the flag unless `holds`, which it returns.
    bool require(bool holds) const {
        *failed_ |= !holds;
        return holds;
    }

  private:
    static constexpr std::uint32_t kAbsent = UINT32_MAX;

    const JsonTape::Node& node() const { return tape_->nodes[at_]; }
    bool expect(JsonKind kind) const { return require(is(kind)); }
    JsonReader moved_to(std::uint32_t at) const {
        JsonReader other = *this;
        other.at_ = at;
        return other;
    }

    const JsonTape* tape_;
    bool* failed_;
    std::uint32_t at_ = 0;
};

}  // namespace aerolith::ml
