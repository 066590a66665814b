#include "storage/segments/packed_integers.h"

#include <algorithm>

#include "common/prefetch.h"
#include "common/vectorised.h"
#include "types/number_loops.h"

namespace aerolith {
namespace {

using Head = PackedIntegers::Head;

constexpr std::size_t kRunBytes = sizeof(std::uint32_t) + sizeof(std::int64_t);
/// A 64-bit load at the byte where a value begins covers this many bits: one value, or two of half the width.
constexpr std::uint32_t kMaxLooseBits = 56;

std::uint32_t bits_for(std::uint64_t greatest) {
    const auto exact = static_cast<std::uint32_t>(std::bit_width(greatest));
    const std::uint32_t whole = std::bit_ceil(std::max(exact, 8u));
    return exact * 4 <= whole * 3 ? exact : whole;
}

std::uint64_t word_at(const char* bytes, std::size_t bit) {
    return load_little<std::uint64_t>(bytes + bit / 8) >> bit % 8;
}

template <class T>
struct Unpacker {
    const std::uint64_t least;
    const char* const bytes;
    const BlockRows rows;
    char* __restrict const out;

    void put(std::size_t i, std::uint64_t distance) const {
        store_little(out + i * sizeof(T), static_cast<T>(least + distance));
    }
    /// `at(row)` returns the row's offset from the minimum.
    [[gnu::always_inline]] void each(auto at, std::size_t first = 0) const {
        if (rows.picked)
            for (std::size_t i = first; i < rows.count; ++i) put(i, at(rows.picked[i]));
        else
            for (std::size_t i = first; i < rows.count; ++i) put(i, at(rows.from + i));
    }
    template <class Distance>
    [[gnu::always_inline]] void whole_bytes() const {
        each([this](std::size_t row) {
            return load_little<Distance>(bytes + row * sizeof(Distance));
        });
    }

    [[gnu::always_inline]] void loose_bits(std::size_t bits) const {
        using Four = std::uint64_t __attribute__((vector_size(32)));
        typedef T Narrow __attribute__((vector_size(4 * sizeof(T))));
        const std::uint64_t mask = (std::uint64_t{1} << bits) - 1;
        const std::size_t together =
            rows.picked || 2 * bits > kMaxLooseBits ? 0 : rows.count / 4 * 4;
        for (std::size_t i = 0, bit = rows.from * bits; i < together; i += 4, bit += 4 * bits) {
            const std::uint64_t first = word_at(bytes, bit),
                                second = word_at(bytes, bit + 2 * bits);
            const Four distances = Four{first, first, second, second} >> Four{0, bits, 0, bits};
            const Narrow values = __builtin_convertvector((distances & mask) + least, Narrow);
            std::memcpy(out + i * sizeof(T), &values, sizeof values);
        }
        each([&](std::size_t row) { return word_at(bytes, row * bits) & mask; }, together);
    }

    [[gnu::always_inline]] void runs(std::uint32_t count) const {
        auto end_of = [this](std::uint32_t run) {
            return load_little<std::uint32_t>(bytes + run * sizeof(std::uint32_t));
        };
        for (std::uint32_t i = 0; i < rows.count;) {
            std::uint32_t run = 0;
            for (std::uint32_t high = count; run < high;) {
                const std::uint32_t middle = (run + high) / 2;
                if (end_of(middle) <= rows[i])
                    run = middle + 1;
                else
                    high = middle;
            }
            const std::uint32_t begin = run > 0 ? end_of(run - 1) : 0, end = end_of(run);
            std::uint32_t last = rows.picked ? i + 1 : std::min(rows.count, end - rows.from);
            while (rows.picked && last < rows.count && rows[last] - begin < end - begin) ++last;
            const auto distance = load_little<std::uint64_t>(bytes + count * sizeof(std::uint32_t) +
                                                             run * sizeof(std::uint64_t)) -
                                  least;
            for (std::size_t at = i; at < last; ++at) put(at, distance);
            i = last;
        }
    }

    [[gnu::always_inline]] void run(const Head& head) const {
        if (head.runs > 0) return runs(head.runs);
        switch (head.bits) {
            case 0:
                return each([](std::size_t) { return 0u; });
            case 8:
                return whole_bytes<std::uint8_t>();
            case 16:
                return whole_bytes<std::uint16_t>();
            case 32:
                return whole_bytes<std::uint32_t>();
            case 64:
                return whole_bytes<std::uint64_t>();
            default:
                return loose_bits(head.bits);
        }
    }
};

VECTORISED void unpack_integers(Head head, const char* __restrict bytes, BlockRows rows,
                                std::size_t width, char* __restrict out) {
    const auto least = static_cast<std::uint64_t>(head.least);
    switch (width) {
        case 1:
            return Unpacker<std::uint8_t>{least, bytes, rows, out}.run(head);
        case 2:
            return Unpacker<std::uint16_t>{least, bytes, rows, out}.run(head);
        case 4:
            return Unpacker<std::uint32_t>{least, bytes, rows, out}.run(head);
        default:
            return Unpacker<std::uint64_t>{least, bytes, rows, out}.run(head);
    }
}

void write_runs(std::span<const std::int64_t> values, std::uint32_t runs, char* out) {
    for (std::uint32_t end = 1, run = 0; end <= values.size(); ++end) {
        if (end < values.size() && values[end] == values[end - 1]) continue;
        store_little(out + run * sizeof(std::uint32_t), end);
        store_little(out + runs * sizeof(std::uint32_t) + run++ * sizeof(std::uint64_t),
                     values[end - 1]);
    }
}

void write_distances(std::span<const std::int64_t> values, const Head& head, char* out) {
    std::uint64_t waiting = 0, waiting_bits = 0;  // bits of the incomplete last byte
    for (const std::int64_t value : values) {
        waiting |= (static_cast<std::uint64_t>(value) - static_cast<std::uint64_t>(head.least))
                   << waiting_bits;
        store_little(out, waiting);
        const std::uint64_t full = (waiting_bits + head.bits) / 8;
        out += full;
        waiting = full < 8 ? waiting >> full * 8 : 0;
        waiting_bits = (waiting_bits + head.bits) % 8;
    }
}

}  // namespace

void PackedIntegers::write(std::span<const std::int64_t> values, std::string& out) {
    Head head;
    if (!values.empty()) std::tie(head.least, head.greatest) = range_of(values);
    head.bits = bits_for(static_cast<std::uint64_t>(head.greatest) -
                         static_cast<std::uint64_t>(head.least));
    // Padded because whole words are loaded and stored, even at the last byte.
    head.bytes = values.size() * head.bits / 8 + sizeof(std::uint64_t);
    std::uint32_t runs = 1;
    for (std::size_t i = 1; i < values.size(); ++i) runs += values[i] != values[i - 1];
    if (2 * kRunBytes * runs < head.bytes) head.runs = runs, head.bytes = runs * kRunBytes;
    append_little(out, head);
    out.resize(out.size() + head.bytes);
    char* bytes = out.data() + out.size() - head.bytes;
    head.runs > 0 ? write_runs(values, runs, bytes) : write_distances(values, head, bytes);
}

PackedIntegers::PackedIntegers(std::string_view& bytes)
    : head_(load_little<Head>(bytes.data())), bytes_(bytes.data() + sizeof head_) {
    bytes.remove_prefix(sizeof head_ + head_.bytes);
}

void PackedIntegers::unpack(BlockRows rows, std::size_t width, void* out) const {
    // A scan reads the next block, which follows this one, only after other work has ended the hardware's prefetching.
    constexpr std::size_t kLineBytes = 64, kMinRows = 256;
    const std::uintptr_t next = reinterpret_cast<std::uintptr_t>(bytes_) + head_.bytes;
    for (std::size_t at = 0; rows.count >= kMinRows && at < head_.bytes; at += kLineBytes)
        prefetch_memory(reinterpret_cast<const void*>(next + at));
    unpack_integers(head_, bytes_, rows, width, static_cast<char*>(out));
}

}  // namespace aerolith
