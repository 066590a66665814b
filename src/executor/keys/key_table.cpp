#include "executor/keys/key_table.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "common/prefetch.h"
#include "storage/encoding/key_codec.h"
#include "types/user_defined/transient_key.h"

namespace aerolith {

namespace {

Datum widened(Datum value, Physical from, Oid to) {
    if (to == type_oid::kInt8) {
        if (from == Physical::kInt32) return Datum::of<std::int64_t>(value.as<std::int32_t>());
        if (from == Physical::kInt16) return Datum::of<std::int64_t>(value.as<std::int16_t>());
    } else if (to == type_oid::kFloat8 && from == Physical::kFloat32) {
        return Datum::of<double>(value.as<float>());
    }
    return value;
}

/// Returns 0 for types whose keys are not integers.
std::size_t integer_width(Oid type) {
    switch (type) {
        case type_oid::kInt2:
            return 2;
        case type_oid::kInt4:
        case type_oid::kDate:
            return 4;
        case type_oid::kInt8:
        case type_oid::kTimestamp:
        case type_oid::kTimestamptz:
            return 8;
        default:
            return 0;
    }
}

/// `at` points to the column's position in the first key.
template <class To>
void store_column(const Vector& values, std::size_t rows, bool descending, char* at,
                  std::size_t key_size) {
    const To flipped = descending ? -1 : 0;
    VectorView view = values.view();
    dispatch_physical(values.physical(), [&]<class From>() {
        if constexpr (std::is_integral_v<From> && sizeof(From) <= sizeof(To)) {
            for (std::size_t row = 0; row < rows; ++row, at += key_size)
                store_integer_column(static_cast<To>(view.get<From>(row) ^ flipped), at);
        } else {
            UNREACHABLE();
        }
    });
}

}  // namespace

bool KeyEncoder::encode(const std::vector<Vector>& keys, std::size_t row, std::string& out) const {
    bool complete = true;
    for (std::size_t i = 0; i < columns_.size(); ++i) {
        bool is_null = keys[i].is_null(row);
        complete = complete && !is_null;
        KeyColumnFormat format{columns_[i].nulls_first ? KeyNulls::kFirst : KeyNulls::kLast,
                               columns_[i].descending};
        KeyWriter writer(out);
        if (!writer.begin(is_null, format)) continue;
        append_transient_key(columns_[i].type,
                             widened(keys[i].at(row), keys[i].physical(), columns_[i].type), out);
        writer.end();
    }
    return complete;
}

std::size_t KeyEncoder::encode_integers(const std::vector<Vector>& keys, std::size_t rows,
                                        std::string& out) const {
    std::size_t size = 0;
    for (std::size_t i = 0; i < columns_.size(); ++i) {
        std::size_t width = integer_width(columns_[i].type);
        if (width == 0 || keys[i].has_nulls()) return 0;
        size += 1 + width;
    }
    out.resize(size * rows);
    char* at = out.data();
    for (std::size_t i = 0; i < columns_.size(); ++i) {
        std::size_t width = integer_width(columns_[i].type);
        if (width == 2)
            store_column<std::int16_t>(keys[i], rows, columns_[i].descending, at, size);
        else if (width == 4)
            store_column<std::int32_t>(keys[i], rows, columns_[i].descending, at, size);
        else
            store_column<std::int64_t>(keys[i], rows, columns_[i].descending, at, size);
        at += 1 + width;
    }
    return size;
}

std::uint64_t hash_key(std::string_view key) {
    return XXH3_64bits(key.data(), key.size());
}

KeyTable::Insertion KeyTable::insert(std::string_view bytes, std::uint64_t full_hash) {
    if (slots_.empty()) rehash(kFirstSlots);
    const PackedKey key(bytes);
    auto hash = static_cast<std::uint32_t>(full_hash);
    std::size_t mask = slots_.size() - 1;
    std::size_t at = hash & mask;
    for (; slots_[at].id != kNone; at = (at + 1) & mask) {
        if (slots_[at].hash == hash && keys_[slots_[at].id] == key) return {slots_[at].id, false};
    }
    auto id = static_cast<std::uint32_t>(keys_.size());
    keys_.push_back(key.kept_in(arena_));
    slots_[at] = {hash, id};
    if (keys_.size() * 2 > slots_.size()) rehash(slots_.size() * 2);
    return {id, true};
}

std::uint32_t KeyTable::find(std::string_view bytes, std::uint64_t full_hash) const {
    if (slots_.empty()) return kNone;
    const PackedKey key(bytes);
    auto hash = static_cast<std::uint32_t>(full_hash);
    std::size_t mask = slots_.size() - 1;
    for (std::size_t at = hash & mask; slots_[at].id != kNone; at = (at + 1) & mask) {
        if (slots_[at].hash == hash && keys_[slots_[at].id] == key) return slots_[at].id;
    }
    return kNone;
}

void KeyTable::prefetch(std::span<const std::uint64_t> hashes) const {
    constexpr std::size_t kSlotsInCache = 16384;
    if (slots_.size() <= kSlotsInCache) return;
    std::size_t mask = slots_.size() - 1;
    for (std::uint64_t hash : hashes)
        prefetch_memory(&slots_[static_cast<std::uint32_t>(hash) & mask]);
    const auto for_likely_keys = [&](auto visit) {
        for (std::uint64_t hash : hashes) {
            const Slot slot = slots_[static_cast<std::uint32_t>(hash) & mask];
            if (slot.id != kNone && slot.hash == static_cast<std::uint32_t>(hash))
                visit(keys_[slot.id]);
        }
    };
    for_likely_keys([](const PackedKey& key) { prefetch_memory(&key); });
    if (arena_.bytes_reserved() > 0)
        for_likely_keys([](const PackedKey& key) { prefetch_memory(key.bytes().data()); });
}

void KeyTable::rehash(std::size_t size) {
    std::vector<Slot> old = std::move(slots_);
    slots_.assign(size, Slot{0, kNone});
    for (const Slot& slot : old) {
        if (slot.id == kNone) continue;
        std::size_t at = slot.hash & (size - 1);
        while (slots_[at].id != kNone) at = (at + 1) & (size - 1);
        slots_[at] = slot;
    }
}

void KeyTable::clear() {
    arena_.clear();
    keys_.clear();
    slots_.clear();
}

}  // namespace aerolith
