#include "extensions/tdigest/digest.h"

#include <bit>
#include <cmath>
#include <numbers>
#include <sstream>

#include "common/bytes.h"

namespace aerolith::tdigest {
namespace {

constexpr std::uint32_t kBufferFactor = 10;
constexpr std::size_t kHeadBytes = 20, kCentroidBytes = 16;
/// Without this flag, which old versions lack, a centroid has its sum instead of its mean.
constexpr std::int32_t kStoresMean = 1;

/// A centroid between the quantiles p and q may have at most min(p(1 - p), q(1 - q)) / size_scale() values.
double size_scale(std::int32_t compression, double count) {
    return compression / (2 * std::numbers::pi * count * std::log(count));
}

/// `read` returns the next centroid of a value's text or bytes.
Result<Digest> read_digest(std::int32_t flags, std::int64_t count, std::int32_t compression,
                           std::int64_t size, const auto& read, Arena& arena) {
    Digest digest;
    if (flags != 0 && flags != kStoresMean)
        return Error(SqlState::kInvalidParameterValue, "unsupported t-digest on-disk format");
    TRY(digest.start(compression));
    if (size <= 0 || size > std::int64_t{kBufferFactor} * compression)
        return Error(SqlState::kInvalidParameterValue,
                     "number of centroids for the t-digest must be positive and fit the buffer");
    for (; size > 0; --size) {
        Centroid centroid = TRY(read());
        if (flags != kStoresMean)
            centroid.mean /= static_cast<double>(std::max<std::int64_t>(centroid.count, 1));
        TRY(digest.add(centroid, arena));
    }
    if (digest.count == count) return digest;
    return error(SqlState::kInvalidParameterValue, "total count does not match the data ({} != {})",
                 digest.count, count);
}

}  // namespace

Status Digest::start(std::int32_t wanted) {
    if (wanted < 10 || wanted > 10000)
        return error(SqlState::kInvalidParameterValue, "invalid compression value {}", wanted);
    compression = wanted;
    return {};
}

Status Digest::add(Centroid centroid, Arena& arena) {
    if (!std::isfinite(centroid.mean))
        return Error(SqlState::kInvalidParameterValue, "a t-digest cannot hold NaN or an infinity");
    if (centroid.count <= 0)
        return error(SqlState::kInvalidParameterValue,
                     "invalid count value {}, must be a positive value", centroid.count);
    if (centroid.count > INT64_MAX / 2 - count)
        return Error(SqlState::kNumericValueOutOfRange,
                     "the count of the t-digest is out of range");
    const std::uint32_t capacity = kBufferFactor * static_cast<std::uint32_t>(compression);
    if (size >= capacity) compact();
    if (size >= capacity)
        return error(SqlState::kProgramLimitExceeded,
                     "compression {} is too low for a t-digest of {} values", compression, count);
    if (size == room) {
        room = std::min(capacity, std::max(4u, 2 * room));
        const Centroid* const old =
            std::exchange(data, static_cast<Centroid*>(arena.allocate(room * sizeof(Centroid))));
        std::copy_n(old, size, data);
    }
    data[size++] = centroid;
    count += centroid.count;
    is_compact = false;
    return {};
}

// A single large centroid would never be split, and would blur the quantiles next to it. The parts halve towards both ends.
Status Digest::add_values(Centroid added, Arena& arena) {
    if (added.count <= 1) return add(added, arena);
    const bool is_few = added.count <= std::int64_t{kBufferFactor} * compression;
    for (std::int64_t part = 1, pairs = 0; added.count > 0; ++pairs) {
        const std::int64_t taken = std::min(part, added.count);
        TRY(add({added.mean, taken}, arena));
        added.count -= taken;
        if (!is_few && pairs % 2 == 1) part += std::max<std::int64_t>(1, part / 2);
    }
    return {};
}

Status Digest::merge(const Digest& other, Arena& arena) {
    if (compression == 0) compression = other.compression;
    for (const Centroid& centroid : other.centroids()) TRY(add(centroid, arena));
    return {};
}

void Digest::compact() {
    if (std::exchange(is_compact, true)) return;
    const std::span<Centroid> all = centroids();
    std::ranges::sort(all, {},
                      [](const Centroid& each) { return std::pair(each.mean, each.count); });
    // Among equal means, the small centroids belong on the side of the nearer tail.
    std::int64_t before = 0;
    for (auto first = all.begin(); first != all.end();) {
        const auto last = std::find_if(
            first, all.end(), [&](const Centroid& each) { return each.mean != first->mean; });
        if (before >= count / 2) std::reverse(first, last);
        for (; first != last; ++first) before += first->count;
    }
    // Merging in alternate directions avoids a bias to one side.
    const bool is_backward = ++compactions % 2 == 1;
    if (is_backward) std::ranges::reverse(all);
    const auto total = static_cast<double>(count);
    const double scale = size_scale(compression, total);
    std::uint32_t kept = 0;
    before = 0;
    for (const Centroid& next : all.subspan(1)) {
        Centroid& open = all[kept];
        const auto joint = static_cast<double>(open.count + next.count);
        const double low = static_cast<double>(before) / total,
                     high = (static_cast<double>(before) + joint) / total;
        if (joint * scale > std::min(low * (1 - low), high * (1 - high))) {
            before += open.count;
            all[++kept] = next;
            continue;
        }
        if (open.mean != next.mean)
            open.mean = static_cast<double>((static_cast<long double>(open.mean) * open.count +
                                             static_cast<long double>(next.mean) * next.count) /
                                            joint);
        open.count += next.count;
    }
    size = kept + 1;
    if (is_backward) std::ranges::reverse(centroids());
}

Digest Digest::compacted(Arena& arena) const {
    Digest copy = *this;
    copy.data = static_cast<Centroid*>(arena.allocate((copy.room = size) * sizeof(Centroid)));
    std::copy_n(data, size, copy.data);
    copy.compact();
    return copy;
}

// Each centroid stands at the middle of its ranks, and the values between two of them are interpolated.
double Digest::quantile(double fraction) const {
    const double goal = fraction * static_cast<double>(count);
    double center = static_cast<double>(data[0].count) / 2;
    if (goal <= center) return data[0].mean;
    for (const Centroid* left = data; left + 1 < data + size; ++left) {
        const double distance = static_cast<double>(left->count + left[1].count) / 2;
        if (goal < center + distance)
            return left->mean + (left[1].mean - left->mean) / distance * (goal - center);
        center += distance;
    }
    return data[size - 1].mean;
}

double Digest::rank_of(double value) const {
    if (std::isnan(value)) return value;
    double below = 0, equal = 0;
    const Centroid* right = data;
    for (; right < data + size && right->mean <= value; ++right)
        (right->mean < value ? below : equal) += static_cast<double>(right->count);
    if (equal == 0 && right > data && right < data + size) {
        const Centroid& left = right[-1];
        const double slope =
            (right->mean - left.mean) / (static_cast<double>(left.count + right->count) / 2);
        below += (value - left.mean) / slope - static_cast<double>(left.count) / 2;
    }
    return (below + equal / 2) / static_cast<double>(count);
}

std::pair<double, std::int64_t> Digest::trimmed(double low, double high) const {
    const auto first = static_cast<std::int64_t>(std::floor(static_cast<double>(count) * low));
    const auto end = static_cast<std::int64_t>(std::ceil(static_cast<double>(count) * high));
    std::pair<double, std::int64_t> total;
    for (std::int64_t before = 0; const Centroid& centroid : centroids()) {
        const std::int64_t taken = std::max<std::int64_t>(
            0, std::min(end, before + centroid.count) - std::max(first, before));
        total.first += centroid.mean * static_cast<double>(taken);
        total.second += taken;
        before += centroid.count;
    }
    return total;
}

Result<Digest> Digest::decode(std::string_view bytes, Arena& arena) {
    const auto small = [&](std::size_t at) {
        return static_cast<std::int32_t>(load_big<std::uint32_t>(bytes.data() + at));
    };
    const auto large = [&](std::size_t at) { return load_big<std::uint64_t>(bytes.data() + at); };
    if (bytes.size() < kHeadBytes ||
        bytes.size() - kHeadBytes != static_cast<std::uint32_t>(small(16)) * kCentroidBytes)
        return Error(SqlState::kInvalidBinaryRepresentation, "t-digest value has the wrong length");
    std::size_t at = kHeadBytes - kCentroidBytes;
    const auto read = [&]() -> Result<Centroid> {
        at += kCentroidBytes;
        return Centroid{std::bit_cast<double>(large(at)), static_cast<std::int64_t>(large(at + 8))};
    };
    return read_digest(small(0), static_cast<std::int64_t>(large(4)), small(12), small(16), read,
                       arena);
}

Result<Digest> Digest::parse(std::string_view text, Arena& arena) {
    const auto malformed = [] {
        return Error(SqlState::kInvalidTextRepresentation, "failed to parse t-digest value");
    };
    std::istringstream in{std::string(text)};
    std::int32_t flags = 0, compression = 0;
    std::int64_t count = 0, size = 0;
    std::array<std::string, 4> words;
    in >> words[0] >> flags >> words[1] >> count >> words[2] >> compression >> words[3] >> size;
    if (!in || words != decltype(words){"flags", "count", "compression", "centroids"})
        return malformed();
    const auto read = [&]() -> Result<Centroid> {
        Centroid centroid;
        char open = 0, comma = 0, close = 0;
        in >> open >> centroid.mean >> comma >> centroid.count >> close;
        if (!in || open != '(' || comma != ',' || close != ')') return malformed();
        return centroid;
    };
    const Digest digest = TRY(read_digest(flags, count, compression, size, read, arena));
    if (char rest = 0; in >> rest) return malformed();
    return digest;
}

void Digest::encode(std::string& out) const {
    append_big(out, static_cast<std::uint32_t>(kStoresMean));
    append_big(out, static_cast<std::uint64_t>(count));
    append_big(out, static_cast<std::uint32_t>(compression));
    append_big(out, size);
    for (const Centroid& centroid : centroids()) {
        append_big(out, std::bit_cast<std::uint64_t>(centroid.mean));
        append_big(out, static_cast<std::uint64_t>(centroid.count));
    }
}

void Digest::print(std::string& out) const {
    out += fmt::format("flags {} count {} compression {} centroids {}", kStoresMean, count,
                       compression, size);
    for (const Centroid& centroid : centroids())
        out += fmt::format(" ({:f}, {})", centroid.mean, centroid.count);
}

}  // namespace aerolith::tdigest
