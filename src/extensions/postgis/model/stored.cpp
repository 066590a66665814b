#include "extensions/postgis/model/stored.h"

#include "common/bytes.h"

namespace aerolith::postgis {
namespace {

void encode_body(const Geometry& part, const Geometry& root, int depth, std::string& out) {
    check_depth(depth);
    append_little(out, static_cast<std::uint32_t>(part.has_points() ? part.points.size()
                                                                    : part.parts.size()));
    for (const Position& position : part.points) append_ordinates(position, root, out);
    for (const Geometry& inner : part.parts) {
        ASSERT(can_contain(part.kind, inner.kind));
        out += static_cast<char>(inner.kind);
        encode_body(inner, root, depth + 1, out);
    }
}

template <class T>
T take_stored(const char*& at) {
    return load_little<T>(std::exchange(at, at + sizeof(T)));
}

void decode_positions(const char*& at, std::size_t count, Geometry& part) {
    part.points.resize(count);
    for (Position& position : part.points) {
        position.x = take_stored<double>(at);
        position.y = take_stored<double>(at);
        if (part.has_z) position.z = take_stored<double>(at);
        if (part.has_m) position.m = take_stored<double>(at);
    }
}

void decode_body(const char*& at, Geometry& part) {
    const auto count = take_stored<std::uint32_t>(at);
    if (part.has_points()) return decode_positions(at, count, part);
    part.parts.reserve(count);
    for (std::uint32_t i = 0; i < count; ++i)
        decode_body(at, part.parts.emplace_back(part.like(take_stored<Kind>(at))));
}

}  // namespace

void append_ordinates(const Position& position, const Geometry& model, std::string& out) {
    const double ordinates[] = {position.x, position.y, model.has_z ? position.z : position.m,
                                position.m};
    out.append(reinterpret_cast<const char*>(ordinates),
               static_cast<std::size_t>(model.ordinates()) * sizeof(double));
}

void Stored::encode(const Geometry& geometry, std::string& out) {
    const bool is_empty = geometry.is_empty();
    const std::size_t start = out.size();
    append_little(out, geometry.srid);
    out += static_cast<char>(geometry.kind);
    out += static_cast<char>(geometry.has_z * kZ | geometry.has_m * kM | is_empty * kEmpty);
    if (geometry.is(Kind::kPoint)) {
        if (!is_empty) append_ordinates(geometry.points[0], geometry, out);
        return;
    }
    if (!is_empty) {
        const auto [low, high] = *bounds_of(geometry, true);
        for (const double number : {low.x, low.y, high.x, high.y}) append_little(out, number);
    }
    encode_body(geometry, geometry, 0, out);
    if (out.size() - start >= 1 << 30)
        fail(Error(SqlState::kProgramLimitExceeded, "geometry is larger than 1 GB"));
}

Geometry Stored::decode() const {
    Geometry geometry = header();
    const char* at = bytes_.data() + kHeaderBytes;
    if (geometry.is(Kind::kPoint)) {
        decode_positions(at, !is_empty(), geometry);
    } else {
        at += is_empty() ? 0 : kBoxBytes;
        decode_body(at, geometry);
    }
    return geometry;
}

Geometry Stored::header() const {
    return {kind(), (bytes_[5] & kZ) != 0, (bytes_[5] & kM) != 0, srid()};
}

std::int32_t Stored::srid() const {
    return load_little<std::int32_t>(bytes_.data());
}

Bounds Stored::box() const {
    const char* at = bytes_.data() + kHeaderBytes;
    const Position low{take_stored<double>(at), take_stored<double>(at)};
    return {low, kind() == Kind::kPoint
                     ? low
                     : Position{take_stored<double>(at), take_stored<double>(at)}};
}

}  // namespace aerolith::postgis
