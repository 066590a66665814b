#include "extensions/postgis/model/stored.h"

#include "common/bytes.h"
#include "common/stop_point.h"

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

constexpr std::size_t kStripEdges = 32, kStripBytes = 2 * sizeof(double);

bool has_strips(std::size_t ring_points) {
    return ring_points > 2 * kStripEdges + 1;
}

/// Returns the number of strips.
std::uint32_t append_strips(const Geometry& polygons, std::string& out) {
    std::uint32_t count = 0;
    each_sequence(polygons, [&](const Geometry& ring) {
        const Positions& points = ring.points;
        for (std::size_t first = 0; has_strips(points.size()) && first + 1 < points.size();
             first += kStripEdges, ++count) {
            Bounds strip{points[first], points[first]};
            for (std::size_t i = first; i < std::min(first + kStripEdges + 1, points.size()); ++i)
                strip.add(points[i]);
            append_little(out, strip.low.y);
            append_little(out, strip.high.y);
        }
    });
    return count;
}

/// Reads the rings of a stored body in order, and locates one point in each by its winding number (Sunday, "Practical
/// Geometry Algorithms", 2021).
class PointLocator {
  public:
    /// `strips` may be null.
    PointLocator(const Position& point, const char* body, const char* strips, int ordinates)
        : point_(point),
          at_(body),
          strips_(strips),
          stride_(static_cast<std::size_t>(ordinates) * sizeof(double)) {}

    PointLocation in_multipolygon() {
        for (auto polygons = take_stored<std::uint32_t>(at_); polygons > 0; --polygons) {
            take_stored<Kind>(at_);
            if (const PointLocation found = in_polygon(); found != kOutside) return found;
        }
        return kOutside;
    }

    PointLocation in_polygon() {
        PointLocation found = kOutside;
        for (std::uint32_t ring = 0, rings = take_stored<std::uint32_t>(at_); ring < rings;
             ++ring) {
            const PointLocation in_this = in_ring(ring == 0 || found == kInside);
            if (ring == 0 || in_this == kBoundary)
                found = in_this;
            else if (in_this == kInside)
                found = kOutside;
        }
        return found;
    }

  private:
    using enum PointLocation;

    /// Only skips the ring unless `is_needed`.
    PointLocation in_ring(bool is_needed) {
        take_stored<Kind>(at_);
        const std::size_t count = take_stored<std::uint32_t>(at_);
        const char* points = std::exchange(at_, at_ + count * stride_);
        const bool is_indexed = strips_ && has_strips(count);
        const std::size_t step = is_indexed ? kStripEdges : count;
        work_.add(count);
        winding_ = 0;
        bool is_on_edge = false;
        for (std::size_t first = 0; first + 1 < count; first += step) {
            if (is_indexed) {
                const auto low = take_stored<double>(strips_), high = take_stored<double>(strips_);
                if (point_.y < low || point_.y > high) continue;
            }
            if (is_needed)
                is_on_edge |=
                    add_edges(points + first * stride_, std::min(step, count - 1 - first));
        }
        return is_on_edge ? kBoundary : winding_ != 0 ? kInside : kOutside;
    }

    /// Returns whether the point is on one of the edges.
    bool add_edges(const char* vertex, std::size_t edges) {
        const auto position = [](const char* at) {
            return Position{take_stored<double>(at), take_stored<double>(at)};
        };
        for (; edges > 0; --edges, vertex += stride_) {
            const Position a = position(vertex), b = position(vertex + stride_);
            if (point_.y < std::min(a.y, b.y) || point_.y > std::max(a.y, b.y)) continue;
            const double side = side_of(a, b, point_);
            if (side == 0 && std::min(a.x, b.x) <= point_.x && point_.x <= std::max(a.x, b.x))
                return true;
            winding_ += (a.y <= point_.y && point_.y < b.y && side > 0) -
                        (b.y <= point_.y && point_.y < a.y && side < 0);
        }
        return false;
    }

    const Position point_;
    const char *at_, *strips_;
    const std::size_t stride_;
    int winding_ = 0;
    WorkCounter work_;
};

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
    if (const std::uint32_t strips = geometry.is(Kind::kPolygon) || geometry.is(Kind::kMultiPolygon)
                                         ? append_strips(geometry, out)
                                         : 0) {
        append_little(out, strips);
        out[start + kHeaderBytes - 1] |= kStrips;
    }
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

PointLocation Stored::locate(const Position& point) const {
    const char* end = bytes_.data() + bytes_.size() - sizeof(std::uint32_t);
    PointLocator locator(
        point, bytes_.data() + kHeaderBytes + kBoxBytes,
        bytes_[5] & kStrips ? end - load_little<std::uint32_t>(end) * kStripBytes : nullptr,
        2 + std::popcount(static_cast<unsigned>(bytes_[5] & (kZ | kM))));
    return kind() == Kind::kPolygon ? locator.in_polygon() : locator.in_multipolygon();
}

Bounds Stored::box() const {
    const char* at = bytes_.data() + kHeaderBytes;
    const Position low{take_stored<double>(at), take_stored<double>(at)};
    return {low, kind() == Kind::kPoint
                     ? low
                     : Position{take_stored<double>(at), take_stored<double>(at)}};
}

}  // namespace aerolith::postgis
