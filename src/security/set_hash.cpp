#include "security/set_hash.h"

#include <sodium.h>

#include <bit>

namespace aerolith {

SetHash::Lanes SetHash::expand(std::string_view key, std::string_view value) {
    static_assert(std::endian::native == std::endian::little);
    const std::uint64_t key_size = key.size();
    unsigned char seed[crypto_stream_chacha20_KEYBYTES];
    crypto_generichash_state state;
    crypto_generichash_init(&state, nullptr, 0, sizeof seed);
    crypto_generichash_update(&state, reinterpret_cast<const unsigned char*>(&key_size),
                              sizeof key_size);
    crypto_generichash_update(&state, octets(key), key.size());
    crypto_generichash_update(&state, octets(value), value.size());
    crypto_generichash_final(&state, seed, sizeof seed);
    constexpr unsigned char kNonce[crypto_stream_chacha20_NONCEBYTES] = {};
    Lanes lanes;
    crypto_stream_chacha20(reinterpret_cast<unsigned char*>(lanes.data()), sizeof lanes, kNonce,
                           seed);
    return lanes;
}

void SetHash::add(std::string_view key, std::string_view value) {
    const Lanes lanes = expand(key, value);
    for (std::size_t i = 0; i < kLanes; ++i) sums_[i] += lanes[i];
}

void SetHash::remove(std::string_view key, std::string_view value) {
    const Lanes lanes = expand(key, value);
    for (std::size_t i = 0; i < kLanes; ++i) sums_[i] -= lanes[i];
}

void SetHash::add(const SetHash& other) {
    for (std::size_t i = 0; i < kLanes; ++i) sums_[i] += other.sums_[i];
}

Digest SetHash::checksum() const {
    return digest_of({reinterpret_cast<const char*>(sums_.data()), sizeof sums_});
}

}  // namespace aerolith
