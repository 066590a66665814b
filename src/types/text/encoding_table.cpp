#include "types/text/encoding_table.h"

#include <iconv.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <mutex>

#include "common/assert.h"
#include "common/node_owned.h"

namespace aerolith {
namespace {

constexpr char32_t kFirst = 0x80;
constexpr char32_t kFirstSurrogate = 0xD800, kLastSurrogate = 0xDFFF;
/// Only GB18030, which covers all of Unicode, has characters beyond the second supplementary plane.
constexpr char32_t kEnd = 0x30000;

/// Converts one character at a time with iconv, so that it is never combined with preceding characters.
class Converter {
  public:
    Converter(const std::string& to, const std::string& from)
        : handle_(iconv_open(to.c_str(), from.c_str())) {
        ASSERT(handle_ != reinterpret_cast<iconv_t>(-1));
    }
    ~Converter() { iconv_close(handle_); }
    Converter(const Converter&) = delete;
    Converter& operator=(const Converter&) = delete;

    /// Returns an empty string if the target encoding lacks the character.
    std::string_view convert(std::string_view character) {
        iconv(handle_, nullptr, nullptr, nullptr, nullptr);
        char* in = const_cast<char*>(character.data());
        std::size_t in_left = character.size();
        char* out = buffer_.data();
        std::size_t out_left = buffer_.size();
        if (iconv(handle_, &in, &in_left, &out, &out_left) != 0) return {};
        if (iconv(handle_, nullptr, nullptr, &out, &out_left) != 0) return {};
        return {buffer_.data(), buffer_.size() - out_left};
    }

  private:
    iconv_t handle_;
    std::array<char, 16> buffer_{};
};

std::uint32_t packed(std::string_view bytes) {
    std::uint32_t number = 0;
    for (char c : bytes) number = number << 8 | static_cast<unsigned char>(c);
    return number;
}

template <class Key, class Value>
Value find_in(const std::vector<std::pair<Key, Value>>& entries, Key key) {
    auto found = std::ranges::lower_bound(entries, key, {}, &std::pair<Key, Value>::first);
    return found != entries.end() && found->first == key ? found->second : Value{};
}

}  // namespace

EncodingTable::EncodingTable(const Encoding& encoding) {
    constexpr char kUnicode[] = "UTF-32LE";
    const std::string name(encoding.converter);
    Converter to(name, kUnicode), from(kUnicode, name);
    for (char32_t code = kFirst; code < kEnd; ++code) {
        if (code == kFirstSurrogate) code = kLastSurrogate + 1;
        const std::string_view as_bytes(reinterpret_cast<const char*>(&code), sizeof code);
        const std::string bytes(to.convert(as_bytes));
        if (bytes.empty() || bytes.size() > sizeof(std::uint32_t)) continue;
        // iconv has single bytes for the C1 controls in EUC, which PostgreSQL rejects.
        if (bytes.size() != encoded_length(encoding.lengths, bytes)) continue;
        if (from.convert(bytes) != as_bytes) continue;
        by_code_.emplace_back(code, packed(bytes));
        by_bytes_.emplace_back(packed(bytes), code);
    }
    std::ranges::sort(by_bytes_);
}

char32_t EncodingTable::decode(std::string_view character) const {
    return find_in(by_bytes_, packed(character));
}

bool EncodingTable::encode(char32_t code, std::string& out) const {
    const std::uint32_t bytes = find_in(by_code_, code);
    for (int shift = 24; shift >= 0; shift -= 8)
        if (bytes >> shift) out += static_cast<char>(bytes >> shift);
    return bytes != 0;
}

const EncodingTable& encoding_table(const Encoding& encoding) {
    constexpr std::size_t kMax = 64;
    static std::array<std::atomic<const EncodingTable*>, kMax> tables;
    const auto at = static_cast<std::size_t>(encoding.number);
    ASSERT(at < kMax);
    if (const EncodingTable* table = tables[at].load(std::memory_order_acquire)) return *table;
    // Not std::call_once, which under TSan stays locked after an allocation has failed in it.
    static std::mutex mutex;
    const std::lock_guard lock(mutex);
    const NodeOwned permanent;
    if (!tables[at]) tables[at] = new EncodingTable(encoding);
    return *tables[at];
}

}  // namespace aerolith
