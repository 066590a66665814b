// GML, KML and SVG output.
#include "extensions/postgis/formats/formats.h"
#include "types/xml/xml.h"

namespace aerolith::postgis {
namespace {

class MarkupWriter {
  public:
    MarkupWriter(const Geometry& root, const GmlStyle& style)
        : style_(style),
          axes_(2 + root.has_z),
          prefix_(style.prefix.empty() ? "" : style.prefix + ":") {}

    std::string take() { return std::move(out_); }

    void write_box(const Geometry& geometry) {
        const std::optional<Bounds> box = bounds_of(geometry);
        const std::string_view name = style_.version == 2 ? "Box" : "Envelope";
        if (!box)
            return void(out_ += fmt::format("<{}{}{}/>", prefix_, name,
                                            attribute("srsName", style_.system)));
        element(name,
                attribute("srsName", style_.system) + (style_.version == 2 ? "" : dimension()),
                [&] {
                    if (style_.version == 2) return write_tuples({box->low, box->high});
                    element("lowerCorner", "", [&] { write_positions({box->low}, ' '); });
                    element("upperCorner", "", [&] { write_positions({box->high}, ' '); });
                });
    }

    /// GML 2 and KML differ only in their collections.
    void write_simple(const Geometry& geometry, bool is_kml, std::string_view system) {
        const Kind kind = geometry.is(Kind::kTriangle) ? Kind::kPolygon
                          : geometry.is(Kind::kTin)    ? Kind::kMultiPolygon
                                                       : geometry.kind;
        if (kind > Kind::kCollection || (is_kml && kind == Kind::kCollection))
            fail("{} cannot represent a {}", is_kml ? "KML" : "GML 2", name_of(geometry.kind));
        const bool is_mixed = geometry.is_multi() && (is_kml || geometry.is(Kind::kCollection));
        element(is_mixed ? "MultiGeometry" : name_of(kind), attribute("srsName", system), [&] {
            if (geometry.has_points()) write_tuples(geometry.points);
            for (const Geometry& part : geometry.parts) {
                const auto write_part = [&] { write_simple(part, is_kml, {}); };
                if (!geometry.is_multi())
                    element(&part == &geometry.parts[0] ? "outerBoundaryIs" : "innerBoundaryIs", "",
                            [&] { element("LinearRing", "", [&] { write_tuples(part.points); }); });
                else if (!part.is_empty())
                    is_kml ? write_part() : element(member_name(kind), "", write_part);
            }
        });
    }

    void write_gml3(const Geometry& geometry, std::string_view system, bool is_patch = false) {
        const bool is_short =
            geometry.is(Kind::kLineString) && (style_.options & GmlStyle::kLineStrings);
        const std::string attributes =
            is_patch ? "" : attribute("srsName", system) + attribute(prefix_ + "id", style_.id);
        element(is_patch   ? "PolygonPatch"
                : is_short ? "LineString"
                           : gml3_name(geometry),
                attributes, [&] {
                    if (geometry.is(Kind::kPoint) || is_short) return write_list(geometry);
                    if (geometry.is(Kind::kTin) || geometry.is(Kind::kPolyhedralSurface))
                        return element(
                            geometry.is(Kind::kTin) ? "trianglePatches" : "polygonPatches", "",
                            [&] {
                                for (const Geometry& part : geometry.parts)
                                    write_gml3(part, {}, part.is(Kind::kPolygon));
                            });
                    if (!geometry.is_multi() && geometry.dimension() == 1)
                        return write_segments(geometry);
                    for (const Geometry& part : geometry.parts) {
                        if (!geometry.is_multi())
                            element(&part == &geometry.parts[0] ? "exterior" : "interior", "",
                                    [&] { write_ring(part); });
                        else if (!part.is_empty())
                            element(member_name(geometry.kind), "", [&] { write_gml3(part, {}); });
                    }
                });
    }

  private:
    static std::string attribute(std::string_view name, std::string_view value) {
        if (value.empty()) return {};
        std::string text = fmt::format(" {}=\"", name);
        escape_xml_attribute(value, text);
        return text + '"';
    }
    std::string dimension() const {
        return style_.options & GmlStyle::kNoDimension ? ""
                                                       : fmt::format(" srsDimension=\"{}\"", axes_);
    }

    static std::string_view gml3_name(const Geometry& geometry) {
        if (geometry.is(Kind::kCollection)) return "MultiGeometry";
        if (geometry.dimension() == 1) return geometry.is_multi() ? "MultiCurve" : "Curve";
        return name_of(geometry.is(Kind::kMultiPolygon)   ? Kind::kMultiSurface
                       : geometry.is(Kind::kCurvePolygon) ? Kind::kPolygon
                                                          : geometry.kind);
    }
    std::string_view member_name(Kind whole) const {
        switch (plain_part_kind(whole)) {
            case Kind::kPoint:
                return "pointMember";
            case Kind::kLineString:
                return style_.version == 2 ? "lineStringMember" : "curveMember";
            case Kind::kPolygon:
                return style_.version == 2 ? "polygonMember" : "surfaceMember";
            default:
                return "geometryMember";
        }
    }

    void element(std::string_view name, std::string_view attributes,
                 const std::function<void()>& write_content) {
        out_ += fmt::format("<{}{}{}>", prefix_, name, attributes);
        write_content();
        out_ += fmt::format("</{}{}>", prefix_, name);
    }

    void write_positions(const Positions& points, char separator) {
        for (Position position : points) {
            if (out_.back() != '>') out_ += ' ';
            if (style_.version == 3 && (style_.options & GmlStyle::kLatitudeFirst))
                std::swap(position.x, position.y);
            append_position(position, axes_, separator, style_.digits, out_);
        }
    }
    void write_tuples(const Positions& points) {
        element("coordinates", "", [&] { write_positions(points, ','); });
    }
    void write_list(const Geometry& sequence) {
        element(sequence.is(Kind::kPoint) ? "pos" : "posList", dimension(),
                [&] { write_positions(sequence.points, ' '); });
    }
    void write_segments(const Geometry& curve) {
        element("segments", "", [&] {
            each_sequence(curve, [&](const Geometry& section) {
                element(section.is(Kind::kLineString) ? "LineStringSegment" : "ArcString", "",
                        [&] { write_list(section); });
            });
        });
    }
    void write_ring(const Geometry& ring) {
        if (ring.is(Kind::kLineString)) return element("LinearRing", "", [&] { write_list(ring); });
        element("Ring", "", [&] { element("curveMember", "", [&] { write_gml3(ring, {}); }); });
    }

    const GmlStyle& style_;
    const int axes_;
    const std::string prefix_;
    std::string out_;
};

void append_svg_path(const Positions& points, bool is_ring, bool is_relative, int digits,
                     std::string& out) {
    // Relative moves are between rounded positions, so that errors do not add up.
    const double scale = std::pow(10, std::clamp(digits, 0, kDefaultDigits));
    Position last;
    for (std::size_t i = 0; i + is_ring < points.size(); ++i) {
        out += i == 0 ? "M " : i > 1 ? " " : is_relative ? " l " : " L ";
        Position position = points[i];
        if (is_relative)
            position = {std::round(position.x * scale) / scale,
                        std::round(position.y * scale) / scale};
        append_position({position.x - last.x, last.y - position.y}, 2, ' ', digits, out);
        if (is_relative) last = position;
    }
    if (is_ring) out += is_relative ? " z" : " Z";
}

}  // namespace

std::string write_gml(const Geometry& geometry, const GmlStyle& style) {
    MarkupWriter writer(geometry, style);
    if (style.options & GmlStyle::kOnlyBox)
        writer.write_box(geometry);
    else if (style.version == 2)
        writer.write_simple(geometry, false, style.system);
    else
        writer.write_gml3(geometry, style.system);
    return writer.take();
}

std::string write_kml(const Geometry& geometry, int digits, std::string_view prefix) {
    const GmlStyle style{.digits = digits, .prefix = std::string(prefix)};
    MarkupWriter writer(geometry, style);
    writer.write_simple(geometry, true, {});
    return writer.take();
}

std::string write_svg(const Geometry& geometry, bool is_relative, int digits) {
    if (geometry.kind > Kind::kCollection)
        fail("SVG path data cannot represent a {}", name_of(geometry.kind));
    std::string out;
    if (geometry.is(Kind::kPoint) && !geometry.is_empty()) {
        out = is_relative ? "x=\"" : "cx=\"";
        append_number(geometry.points[0].x, digits, out);
        out += is_relative ? "\" y=\"" : "\" cy=\"";
        append_number(-geometry.points[0].y, digits, out);
        return out + '"';
    }
    append_svg_path(geometry.points, false, is_relative, digits, out);
    for (const Geometry& part : geometry.parts) {
        if (part.is_empty()) continue;
        if (!out.empty())
            out += geometry.is(Kind::kCollection)   ? ';'
                   : geometry.is(Kind::kMultiPoint) ? ','
                                                    : ' ';
        if (geometry.is(Kind::kPolygon))
            append_svg_path(part.points, true, is_relative, digits, out);
        else
            out += write_svg(part, is_relative, digits);
    }
    return out;
}

}  // namespace aerolith::postgis
