#include "storage/segments/symbol_table.h"

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <numeric>
#include <vector>

#include "common/assert.h"
#include "common/bytes.h"

namespace aerolith {
namespace {

std::uint64_t first_word(std::string_view text) {
    std::uint64_t word = 0;
    if (text.size() >= sizeof word) return load_little<std::uint64_t>(text.data());
    std::memcpy(&word, text.data(), text.size());
    return word;
}

std::vector<std::string_view> sample_of(std::span<const std::string_view> texts) {
    constexpr std::size_t kSampleBytes = 32 << 10, kPieceBytes = 512;
    std::size_t bytes = 0;
    for (const std::string_view text : texts) bytes += std::min(text.size(), kPieceBytes);
    std::vector<std::string_view> sample;
    for (std::size_t i = 0; i < texts.size(); i += 1 + bytes / kSampleBytes)
        sample.push_back(texts[i].substr(0, kPieceBytes));
    return sample;
}

}  // namespace

/// Each round encodes the sample with the previous table and keeps the symbols, and concatenations of two symbols, that
/// cover the most bytes.
SymbolTable SymbolTable::train(std::span<const std::string_view> texts) {
    constexpr int kRounds = 5;
    const std::vector<std::string_view> sample = sample_of(texts);
    SymbolTable table(std::span<std::string_view>{});
    for (int round = 0; round < kRounds; ++round) {
        boost::unordered_flat_map<std::string_view, std::size_t> gains;
        const auto count = [&](std::string_view symbol) {
            gains[symbol] += std::max<std::size_t>(symbol.size(), 2);
        };
        for (const std::string_view text : sample) {
            for (std::size_t at = 0, before = 0; at < text.size();) {
                const std::uint8_t code = table.code_of(text.substr(at));
                const std::size_t length = code == kEscape ? 1 : table.lengths_[code];
                count(text.substr(at, length));
                if (length > 1) count(text.substr(at, 1));
                if (at > 0 && at - before < kSymbolBytes && round + 1 < kRounds)
                    count(text.substr(before, std::min(at + length - before, kSymbolBytes)));
                before = std::exchange(at, at + length);
            }
        }
        std::vector<std::pair<std::size_t, std::string_view>> ranked;
        for (const auto& [symbol, gain] : gains) ranked.emplace_back(gain, symbol);
        std::vector<std::string_view> best(std::min<std::size_t>(ranked.size(), kEscape));
        std::ranges::partial_sort(ranked, ranked.begin() + std::ssize(best), std::greater());
        for (std::size_t i = 0; i < best.size(); ++i) best[i] = ranked[i].second;
        table = SymbolTable(best);
    }
    return table;
}

SymbolTable::SymbolTable(std::span<std::string_view> symbols) {
    const auto first_byte = [](std::string_view symbol) {
        return static_cast<std::uint8_t>(symbol[0]);
    };
    std::ranges::sort(symbols, {}, [&](std::string_view each) {
        return std::pair(first_byte(each), -std::ssize(each));
    });
    for (std::size_t code = 0; code < symbols.size(); ++code) {
        symbols_[code] = first_word(symbols[code]);
        lengths_[code] = static_cast<std::uint8_t>(symbols[code].size());
        ++first_with_[first_byte(symbols[code]) + 1];
    }
    std::partial_sum(first_with_.begin(), first_with_.end(), first_with_.begin());
}

SymbolTable::SymbolTable(std::string_view& bytes) {
    std::memcpy(static_cast<void*>(this), bytes.data(), sizeof *this);
    bytes.remove_prefix(sizeof *this);
}

void SymbolTable::write(std::string& out) const {
    out.append(reinterpret_cast<const char*>(this), sizeof *this);
}

std::uint8_t SymbolTable::code_of(std::string_view text) const {
    DEBUG_ASSERT(!text.empty());
    const std::uint64_t word = first_word(text);
    for (std::uint8_t code = first_with_[word & 0xff]; code < first_with_[(word & 0xff) + 1];
         ++code)
        if (lengths_[code] <= text.size() &&
            (word ^ symbols_[code]) << (64 - 8 * lengths_[code]) == 0)
            return code;
    return kEscape;
}

void SymbolTable::encode(std::string_view text, std::string& out) const {
    while (!text.empty()) {
        const std::uint8_t code = code_of(text);
        out += static_cast<char>(code);
        if (code == kEscape) out += text[0];
        text.remove_prefix(code == kEscape ? 1 : lengths_[code]);
    }
}

char* SymbolTable::decode(std::string_view codes, char* out) const {
    for (const char* at = codes.begin(); at != codes.end();) {
        const auto code = static_cast<std::uint8_t>(*at++);
        if (code == kEscape) [[unlikely]] {
            *out++ = *at++;
            continue;
        }
        store_little(out, symbols_[code]);
        out += lengths_[code];
    }
    return out;
}

}  // namespace aerolith
