#include "executor/filters/key_filter.h"

#include <algorithm>
#include <cstring>

namespace aerolith {

namespace {

constexpr double kBytesPerKey = 1.5;
constexpr std::size_t kMinBytes = 1024;
/// Arbitrary odd multipliers, so that each word of a block uses different bits of the hash.
constexpr std::uint32_t kFactors[] = {0x9e3779b1, 0x85ebca77, 0xc2b2ae3d, 0x27d4eb2f,
                                      0x165667b1, 0xd3a2646d, 0xfd7046c5, 0xb55a4f09};

}  // namespace

std::size_t KeyFilter::bytes_for(double keys) {
    const double bytes = std::max<double>(keys * kBytesPerKey, kMinBytes);
    if (bytes > static_cast<double>(kMaxBytes)) return 0;
    return static_cast<std::size_t>(bytes) / sizeof(Block) * sizeof(Block);
}

Result<KeyFilter> KeyFilter::decode(std::string_view bytes) {
    if (bytes.size() > kMaxBytes || bytes.size() % sizeof(Block) != 0)
        return Error(SqlState::kProtocolViolation,
                     "received an invalid Bloom filter from another node");
    KeyFilter filter(bytes.size());
    if (!bytes.empty()) std::memcpy(filter.blocks_.data(), bytes.data(), bytes.size());
    return filter;
}

std::string KeyFilter::encode() const {
    return {reinterpret_cast<const char*>(blocks_.data()), blocks_.size() * sizeof(Block)};
}

KeyFilter::Block KeyFilter::bits_of(std::uint64_t hash) {
    Block bits;
    for (std::size_t i = 0; i < bits.size(); ++i)
        bits[i] = std::uint32_t{1} << (static_cast<std::uint32_t>(hash) * kFactors[i] >> 27);
    return bits;
}

void KeyFilter::add(std::uint64_t hash) {
    if (blocks_.empty()) return;
    Block& block = blocks_[block_of(hash)];
    const Block bits = bits_of(hash);
    for (std::size_t i = 0; i < bits.size(); ++i) block[i] |= bits[i];
}

bool KeyFilter::may_have(std::uint64_t hash) const {
    if (blocks_.empty()) return true;
    const Block& block = blocks_[block_of(hash)];
    const Block bits = bits_of(hash);
    std::uint32_t missing = 0;
    for (std::size_t i = 0; i < bits.size(); ++i) missing |= bits[i] & ~block[i];
    return missing == 0;
}

bool KeyFilter::add_all(const KeyFilter& other) {
    if (blocks_.size() != other.blocks_.size()) return false;
    for (std::size_t i = 0; i < blocks_.size(); ++i) {
        for (std::size_t word = 0; word < blocks_[i].size(); ++word)
            blocks_[i][word] |= other.blocks_[i][word];
    }
    return true;
}

}  // namespace aerolith
