#include "executor/keys/key_table.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "common/prefetch.h"
#include "common/short_bytes.h"
#include "executor/keys/key_batch.h"
#include "storage/encoding/key_codec.h"
#include "types/text/text.h"
#include "types/user_defined/class_calls.h"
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

/// Returns false if the value is NULL.
bool append_key_column(const KeyEncoder::Column& column, const Vector& values, std::size_t row,
                       std::string& out) {
    KeyWriter writer(out);
    if (!writer.begin(values.is_null(row),
                      {column.nulls_first ? KeyNulls::kFirst : KeyNulls::kLast, column.descending}))
        return false;
    append_transient_key(column.type, widened(values.at(row), values.physical(), column.type), out);
    writer.end();
    return true;
}

/// Selects, once for all rows of a chunk, how the values of a key column are encoded.
struct KeyColumnCoder {
    enum class Form : std::uint8_t { kOther, kInt4, kInt8, kText, kPaddedText };

    KeyColumnCoder(const KeyEncoder::Column& column, const Vector& values) : view(values.view()) {
        const Oid type = column.type;
        if (column.descending || default_class_of(type) != kInvalidOid) return;
        if (type == type_oid::kText || type == type_oid::kVarchar) form = Form::kText;
        if (type == type_oid::kBpchar) form = Form::kPaddedText;
        if (integer_width(type) == 4 && values.physical() == Physical::kInt32) form = Form::kInt4;
        if (integer_width(type) == 8 && values.physical() == Physical::kInt64) form = Form::kInt8;
    }

    VectorView view;
    Form form = Form::kOther;
};

}  // namespace

bool KeyEncoder::encode(const std::vector<Vector>& keys, std::size_t row, std::string& out) const {
    bool complete = true;
    for (std::size_t i = 0; i < columns_.size(); ++i)
        complete &= append_key_column(columns_[i], keys[i], row, out);
    return complete;
}

void KeyEncoder::encode_rows(const std::vector<Vector>& keys, std::size_t rows, std::string& out,
                             std::vector<std::size_t>& ends,
                             std::vector<std::uint8_t>& complete) const {
    using enum KeyColumnCoder::Form;
    std::vector<KeyColumnCoder> coders;
    coders.reserve(columns_.size());
    for (std::size_t i = 0; i < columns_.size(); ++i) coders.emplace_back(columns_[i], keys[i]);
    std::size_t used = 0;
    const auto extend = [&](std::size_t bytes) {
        if (used + bytes > out.size()) out.resize((used + bytes) * 5 / 4);
        return out.data() + std::exchange(used, used + bytes);
    };
    std::string other;
    for (std::size_t row = 0; row < rows; ++row) {
        bool is_complete = true;
        for (std::size_t i = 0; i < coders.size(); ++i) {
            const auto& [view, form] = coders[i];
            if (form == kOther || view.is_null(row)) {
                other.clear();
                is_complete &= append_key_column(columns_[i], keys[i], row, other);
                copy_short(extend(other.size()), other);
            } else if (form == kInt4) {
                store_integer_column(view.get<std::int32_t>(row), extend(5));
            } else if (form == kInt8) {
                store_integer_column(view.get<std::int64_t>(row), extend(9));
            } else {
                const auto stored = view.get<std::string_view>(row);
                const std::string_view text = form == kText ? stored : trim_padding(stored);
                char* const to = extend(text.size() + 2);
                to[0] = kKeyValueMarker;
                copy_short(to + 1, text);
                to[text.size() + 1] = '\0';
            }
        }
        ends.push_back(used);
        complete.push_back(is_complete);
    }
    out.resize(used);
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

[[gnu::flatten]] void hash_keys(std::string_view bytes, std::span<const std::size_t> ends,
                                std::vector<std::uint64_t>& hashes) {
    hashes.resize(ends.size() - 1);
    for (std::size_t i = 0; i < hashes.size(); ++i)
        hashes[i] = XXH3_64bits(bytes.data() + ends[i], ends[i + 1] - ends[i]);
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

// A lookup reads a slot, its key and the key's bytes, each of which is prefetched a few lookups after the one before.
// Prefetching for a whole chunk would evict the first lines before they are used.
void KeyTable::prefetch_after(std::span<const std::uint64_t> hashes, std::size_t at) const {
    constexpr std::size_t kStep = 8;
    if (at + 3 * kStep >= hashes.size()) return;
    const auto slot = [&](std::size_t steps) -> const Slot& {
        return slots_[hashes[at + steps * kStep] & (slots_.size() - 1)];
    };
    prefetch_memory(&slot(3));
    prefetch_memory(&keys_[slot(2).id == kNone ? 0 : slot(2).id]);
    if (arena_.bytes_reserved() > 0)
        prefetch_memory(keys_[slot(1).id == kNone ? 0 : slot(1).id].bytes().data());
}

[[gnu::flatten]] void KeyTable::find_or_insert(const KeyBatch& keys, bool full,
                                               std::vector<std::uint32_t>& ids) {
    constexpr std::size_t kKeysInCache = 8192;
    const bool is_large = size() > kKeysInCache;
    ids.resize(keys.size());
    for (std::size_t i = 0; i < ids.size(); ++i) {
        if (is_large) prefetch_after(keys.hashes(), i);
        ids[i] = full ? find(keys.key(i), keys.hash(i)) : insert(keys.key(i), keys.hash(i)).id;
    }
}

[[gnu::noinline]] void KeyTable::rehash(std::size_t size) {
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
