#include "storage/spill/spill_section.h"

#include <lz4.h>

#include "common/varint.h"
#include "storage/encoding/crc32c.h"

namespace aerolith {
namespace {

/// A register-blocked Bloom filter (Putze, Sanders and Singler 2007): four bits in one word.
struct FilterProbe {
    FilterProbe(std::string_view key, std::size_t words) {
        const std::uint64_t hash = std::hash<std::string_view>()(key);
        word = (hash >> 32) * words >> 32;
        for (int shift = 0; shift < 24; shift += 6)
            bits |= std::uint64_t{1} << (hash >> shift & 63);
    }
    std::size_t word;
    std::uint64_t bits = 0;
};

Error corrupt_spill_block() {
    return Error(SqlState::kIoError, "a spill file of the transaction is corrupt");
}

}  // namespace

std::string_view SpillSection::separator(std::size_t block) const {
    const std::size_t start = block == 0 ? 0 : blocks_[block - 1].separator_end;
    return std::string_view(separators_).substr(start, blocks_[block].separator_end - start);
}

std::size_t SpillSection::block_of(std::string_view key) const {
    std::size_t low = 0, high = blocks_.size();
    while (high - low > 1) {
        const std::size_t middle = (low + high) / 2;
        (separator(middle) < key ? low : high) = middle;
    }
    return low;
}

Result<SpillBlockPtr> SpillSection::read(std::size_t number) const {
    const BlockHandle& handle = blocks_[number];
    std::string stored;
    TRY(file_->read(handle.offset, handle.stored_bytes, stored));
    auto block = std::make_shared<SpillBlock>();
    if (crc32c(0, stored) != handle.checksum) return corrupt_spill_block();
    if (handle.stored_bytes == handle.plain_bytes) {
        block->bytes = std::move(stored);
    } else {
        const auto plain_bytes = static_cast<int>(handle.plain_bytes);
        block->bytes.resize(handle.plain_bytes);
        if (LZ4_decompress_safe(stored.data(), block->bytes.data(), static_cast<int>(stored.size()), plain_bytes) != plain_bytes)
            return corrupt_spill_block();
    }
    block->entries.reserve(entries / blocks_.size() + 8);
    for (std::string_view rest = block->bytes; !rest.empty();) {
        SpillEntry& entry = block->entries.emplace_back();
        if (!take_sized(rest, entry.key) || !take_varint(rest, entry.sequence) ||
            !take_sized(rest, entry.value))
            return corrupt_spill_block();
    }
    return SpillBlockPtr(std::move(block));
}

bool SpillSection::may_contain(std::string_view key) const {
    if (!has_filter_.load(std::memory_order_acquire)) return true;
    const FilterProbe probe(key, filter_.size());
    return (filter_[probe.word] & probe.bits) == probe.bits;
}

Status SpillSection::note_miss() const {
    return misses_.fetch_add(1) == blocks_.size() / 4 ? build_filter() : Status();
}

Status SpillSection::build_filter() const {
    constexpr std::size_t kBitsPerKey = 12;
    const std::size_t words = entries * kBitsPerKey / 64 + 1;
    if (!space_.reserve_filter(words * sizeof(std::uint64_t))) return {};
    filter_.resize(words);
    for (std::size_t number = 0; number < blocks_.size(); ++number) {
        const SpillBlockPtr block = TRY(read(number));
        for (const SpillEntry& entry : block->entries) {
            const FilterProbe probe(entry.key, words);
            filter_[probe.word] |= probe.bits;
        }
    }
    has_filter_.store(true, std::memory_order_release);
    return {};
}

}  // namespace aerolith
