// GML and KML input.
#include <charconv>
#include <map>

#include "extensions/postgis/formats/formats.h"
#include "extensions/postgis/libraries/reference_systems.h"
#include "types/type_parts.h"
#include "types/xml/tree.h"

namespace aerolith::postgis {
namespace {

using Node = const xmlNode*;

/// The elements of one vocabulary in a document. An element without a namespace belongs to it too.
class MarkupDocument {
  public:
    MarkupDocument(std::string_view text, std::string_view format, std::string_view space)
        : format_(format), space_(space) {
        std::string warnings;
        Result<XmlTree> tree = parse_xml_tree(text, XmlTreeUse::kIndentation, warnings);
        if (!tree.ok()) reject("the text is not well-formed XML");
        tree_ = std::move(*tree);
        if (!is_own(root())) reject("the root element has another namespace");
    }

    Node root() const { return xmlDocGetRootElement(tree_.get()); }
    [[noreturn]] void reject(std::string_view reason) const {
        fail("invalid {}: {}", format_, reason);
    }

    /// The parser keeps an undeclared prefix in the name.
    static std::string_view name(Node node) {
        const std::string_view full = xml_text(node->name);
        return full.substr(full.find(':') + 1);
    }
    static std::string text(Node first) {
        std::string all;
        for (Node node = first; node; node = node->next)
            if (node->type == XML_TEXT_NODE || node->type == XML_CDATA_SECTION_NODE)
                all += xml_text(node->content);
        return all;
    }
    static std::optional<std::string> attribute(Node node, std::string_view wanted) {
        for (const xmlAttr* each = node->properties; each; each = each->next)
            if (const std::string_view full = xml_text(each->name);
                full.substr(full.find(':') + 1) == wanted)
                return text(each->children);
        return std::nullopt;
    }
    /// Returns the child elements that have one of `names`, or all if there are no names.
    std::vector<Node> children(Node parent,
                               std::initializer_list<std::string_view> names = {}) const {
        std::vector<Node> found;
        for (Node node = parent->children; node; node = node->next)
            if (is_own(node) && (names.size() == 0 || std::ranges::count(names, name(node)) > 0))
                found.push_back(node);
        return found;
    }

    double number(std::string_view field) const {
        field = trim_spaces(field);
        if (field.starts_with('+')) field.remove_prefix(1);
        const std::optional<double> value = take_number(field);
        if (!value || !field.empty() || !std::isfinite(*value))
            reject("a coordinate is not a number");
        return *value;
    }

    /// Appends a position with two or three ordinates.
    void add_position(std::span<const double> numbers, Positions& points) {
        if (numbers.size() < 2 || numbers.size() > 3)
            reject("a position needs two or three coordinates");
        points.push_back({numbers[0], numbers[1], numbers.size() == 3 ? numbers[2] : 0});
        (numbers.size() == 3 ? has_3d_ : has_2d_) = true;
    }

    /// Reads tuples that are separated by `tuple_mark` or whitespace.
    void add_tuples(std::string all, char ordinate_mark, char tuple_mark, char decimal_mark,
                    Positions& points) {
        for (char& c : all)
            c = c == ordinate_mark ? ',' : c == tuple_mark ? ' ' : c == decimal_mark ? '.' : c;
        std::vector<double> numbers;
        for (std::string_view rest = trim_spaces(all); !rest.empty();) {
            const std::size_t end = std::min(rest.find_first_of(", \t\r\n"), rest.size());
            numbers.push_back(number(rest.substr(0, end)));
            rest = trim_spaces(rest.substr(end));
            if (rest.starts_with(',') && rest.size() > 1)
                rest = trim_spaces(rest.substr(1));
            else
                add_position(std::exchange(numbers, {}), points);
        }
    }

    /// A geometry has Z only if all its positions have.
    Geometry finish(Geometry geometry, std::int32_t srid) const {
        geometry.set_system(srid, has_3d_ && !has_2d_, false);
        check_structure(geometry);
        return geometry;
    }

  private:
    bool is_own(Node node) const {
        return node && node->type == XML_ELEMENT_NODE &&
               (!node->ns || xml_text(node->ns->href).starts_with(space_));
    }

    const std::string_view format_, space_;
    XmlTree tree_;
    bool has_2d_ = false, has_3d_ = false;
};

class GmlReader {
  public:
    explicit GmlReader(std::string_view text)
        : document_(text, "GML", "http://www.opengis.net/gml"), visits_left_(text.size() * 4) {}

    Geometry read(std::int32_t default_srid) {
        Geometry geometry = read_shape(document_.root(), 0);
        return document_.finish(std::move(geometry), srid_ != 0 ? srid_ : default_srid);
    }

  private:
    void index_ids(Node node) {
        if (const auto id = document_.attribute(node, "id")) ids_.emplace(*id, node);
        for (const Node child : document_.children(node)) index_ids(child);
    }

    /// Follows an XLink within the document. References can repeat a part exponentially often, so all visits are counted.
    Node resolved(Node node, int depth) {
        check_depth(depth);
        if (visits_left_-- == 0) document_.reject("the references repeat too many elements");
        const std::optional<std::string> link = document_.attribute(node, "href");
        if (!link) return node;
        if (ids_.empty()) index_ids(document_.root());
        const auto target = link->starts_with('#') ? ids_.find(link->substr(1)) : ids_.end();
        if (target == ids_.end() || document_.name(target->second) != document_.name(node))
            document_.reject("a reference has no target in the document");
        return resolved(target->second, depth + 1);
    }

    /// Converts positions to the system of the first element that has one. URNs use the axis order of the authority.
    void apply_system(Node node, Geometry& sequence) {
        std::optional<std::string> name;
        for (; node && node->type == XML_ELEMENT_NODE && !name; node = node->parent)
            name = document_.attribute(node, "srsName");
        if (!name) return;
        const bool is_urn = name->starts_with("urn:") && name->find(":EPSG:") != name->npos;
        const std::string_view code = std::string_view(*name).substr(name->find_last_of(":#") + 1);
        std::int32_t srid = 0;
        const bool is_number = std::from_chars(code.begin(), code.end(), srid).ptr == code.end();
        const bool is_epsg = is_urn || name->starts_with("EPSG:") ||
                             name->starts_with("http://www.opengis.net/gml/srs/epsg.xml#");
        const ReferenceSystem* system = is_number && is_epsg ? find_built_in_system(srid) : nullptr;
        if (!system) document_.reject(fmt::format("unknown reference system \"{}\"", *name));
        if (is_urn && system->spheroid)
            for (Position& position : sequence.points) std::swap(position.x, position.y);
        if (srid_ == 0) srid_ = srid;
        sequence.has_z = true;
        if (srid != srid_)
            transform(sequence, built_in_definition(srid), built_in_definition(srid_));
    }

    void add_list(Node node, Positions& points) {
        const std::string declared =
            document_.attribute(node, "srsDimension")
                .value_or(document_.attribute(node, "dimension").value_or("2"));
        if (declared != "2" && declared != "3") document_.reject("srsDimension must be 2 or 3");
        const std::string all = document_.text(node->children);
        const std::size_t before = points.size();
        std::vector<double> numbers;
        for (std::string_view rest = trim_spaces(all); !rest.empty();) {
            const std::size_t end = std::min(rest.find_first_of(" \t\r\n"), rest.size());
            numbers.push_back(document_.number(rest.substr(0, end)));
            rest = trim_spaces(rest.substr(end));
            if (std::ssize(numbers) == declared[0] - '0')
                document_.add_position(std::exchange(numbers, {}), points);
        }
        if (!numbers.empty() || (document_.name(node) == "pos" && points.size() != before + 1))
            document_.reject("the number of coordinates does not match srsDimension");
    }

    void add_coordinates(Node node, Positions& points) {
        const auto mark = [&](std::string_view name, char usual) {
            const std::string given =
                document_.attribute(node, name).value_or(std::string(1, usual));
            if (given.size() != 1 || std::isdigit(given[0]))
                document_.reject("a separator must be one character");
            return given[0];
        };
        const char ordinate = mark("cs", ','), tuple = mark("ts", ' '),
                   decimal = mark("decimal", '.');
        if (ordinate == tuple || ordinate == decimal || tuple == decimal)
            document_.reject("the separators must differ");
        document_.add_tuples(document_.text(node->children), ordinate, tuple, decimal, points);
    }

    Geometry read_sequence(Kind kind, Node parent, int depth) {
        Geometry sequence{kind};
        for (const Node node : document_.children(parent)) {
            const std::string_view name = document_.name(node);
            Geometry more{kind};
            if (name == "pos" || name == "posList") add_list(node, more.points);
            if (name == "coordinates") add_coordinates(node, more.points);
            if (name == "coord") {
                std::vector<double> numbers;
                for (const std::string_view axis : {"X", "Y", "Z"}) {
                    const std::vector<Node> found = document_.children(node, {axis});
                    if (found.size() > 1 || (found.empty() && axis != "Z"))
                        document_.reject("a coord needs one X and one Y");
                    if (!found.empty())
                        numbers.push_back(document_.number(document_.text(found[0]->children)));
                }
                document_.add_position(numbers, more.points);
            }
            apply_system(parent, more);
            if (name == "pointRep" || name == "pointProperty")
                more = read_shape(only_child(node, {"Point"}, depth), depth + 1);
            if (more.points.size() > visits_left_)
                document_.reject("the references repeat too many elements");
            visits_left_ -= more.points.size();
            sequence.points.insert(sequence.points.end(), more.points.begin(), more.points.end());
        }
        if (kind == Kind::kPoint && sequence.points.size() > 1)
            document_.reject("a Point has only one position");
        if (sequence.points.empty() && parent->children)
            document_.reject("a geometry has no positions");
        return sequence;
    }

    Node only_child(Node parent, std::initializer_list<std::string_view> names, int depth) {
        const std::vector<Node> found = document_.children(parent, names);
        if (found.size() != 1)
            document_.reject(
                fmt::format("{} needs one {}", document_.name(parent), *names.begin()));
        return resolved(found[0], depth);
    }

    void check_interpolation(Node node, std::string_view wanted) const {
        if (document_.attribute(node, "interpolation").value_or(std::string(wanted)) != wanted)
            document_.reject(fmt::format("only {} interpolation is supported", wanted));
    }

    Geometry read_curve(Node node, int depth) {
        Geometry line{Kind::kLineString};
        for (const Node segment : document_.children(only_child(node, {"segments"}, depth))) {
            if (document_.name(segment) != "LineStringSegment")
                document_.reject("only LineStringSegment is supported in a Curve");
            check_interpolation(segment, "linear");
            const Positions points = read_sequence(Kind::kLineString, segment, depth).points;
            if (points.size() < 2 || (line.last() && !same_xy(*line.last(), points[0])))
                document_.reject("the segments of a Curve must be connected lines");
            line.points.insert(line.points.end(), points.begin() + !line.points.empty(),
                               points.end());
        }
        if (line.points.empty()) document_.reject("a Curve has no segments");
        return line;
    }

    Geometry read_surface(Kind kind, Node node, int depth) {
        Geometry surface{kind};
        if (!node->children) return surface;
        check_interpolation(node, "planar");
        std::vector<Node> boundaries = document_.children(node, {"interior", "innerBoundaryIs"});
        boundaries.insert(boundaries.begin(),
                          only_child(node, {"exterior", "outerBoundaryIs"}, depth));
        if (kind == Kind::kTriangle) boundaries.resize(1);
        for (const Node boundary : boundaries) {
            if (!boundary->children && !surface.parts.empty()) continue;
            surface.parts.push_back(read_sequence(
                Kind::kLineString, only_child(boundary, {"LinearRing"}, depth), depth));
            if (!is_closed(surface.parts.back(), true))
                document_.reject("a ring must end at its first point");
        }
        return surface;
    }

    Geometry read_members(Kind kind, Node node, std::initializer_list<std::string_view> names,
                          int depth) {
        Geometry collection{kind};
        Geometry none{Kind::kPoint};
        apply_system(node, none);
        for (const Node member : document_.children(node, names)) {
            for (const Node child : document_.children(resolved(member, depth))) {
                const Geometry& part = collection.parts.emplace_back(read_shape(child, depth + 1));
                if (!can_contain(kind, part.kind))
                    document_.reject(fmt::format("a {} cannot contain a {}", document_.name(node),
                                                 document_.name(child)));
            }
        }
        return collection;
    }

    Geometry read_shape(Node node, int depth) {
        node = resolved(node, depth);
        const std::string_view name = document_.name(node);
        if (name == "Point") return read_sequence(Kind::kPoint, node, depth);
        if (name == "LineString") return read_sequence(Kind::kLineString, node, depth);
        if (name == "LinearRing")
            return Geometry().polygon(read_sequence(Kind::kLineString, node, depth).points);
        if (name == "Curve") return read_curve(node, depth);
        if (name == "Polygon" || name == "PolygonPatch")
            return read_surface(Kind::kPolygon, node, depth);
        if (name == "Triangle") return read_surface(Kind::kTriangle, node, depth);
        if (name == "Surface")
            return read_shape(
                only_child(only_child(node, {"patches"}, depth), {"PolygonPatch"}, depth),
                depth + 1);
        if (name == "MultiPoint")
            return read_members(Kind::kMultiPoint, node, {"pointMember", "pointMembers"}, depth);
        if (name == "MultiLineString" || name == "MultiCurve")
            return read_members(Kind::kMultiLineString, node,
                                {"lineStringMember", "curveMember", "curveMembers"}, depth);
        if (name == "MultiPolygon" || name == "MultiSurface")
            return read_members(Kind::kMultiPolygon, node,
                                {"polygonMember", "surfaceMember", "surfaceMembers"}, depth);
        if (name == "PolyhedralSurface")
            return read_members(Kind::kPolyhedralSurface, node, {"polygonPatches"}, depth);
        if (name == "Tin" || name == "TriangulatedSurface")
            return read_members(Kind::kTin, node, {"trianglePatches", "patches"}, depth);
        if (name == "MultiGeometry")
            return read_members(Kind::kCollection, node,
                                {"geometryMember", "geometryMembers", "pointMember",
                                 "lineStringMember", "polygonMember"},
                                depth);
        document_.reject(fmt::format("{} is not a supported geometry", name));
    }

    MarkupDocument document_;
    std::size_t visits_left_;
    std::map<std::string, Node> ids_;
    std::int32_t srid_ = 0;
};

Geometry read_kml_sequence(MarkupDocument& document, Kind kind, Node node) {
    Geometry sequence{kind};
    const std::vector<Node> lists = document.children(node, {"coordinates"});
    if (!lists.empty())
        document.add_tuples(document.text(lists[0]->children), ',', ' ', '.', sequence.points);
    if (sequence.is_empty() || (kind == Kind::kPoint && sequence.points.size() > 1))
        document.reject(fmt::format("a {} has the wrong number of positions", document.name(node)));
    return sequence;
}

Geometry read_kml_shape(MarkupDocument& document, Node node, int depth) {
    check_depth(depth);
    const std::string_view name = document.name(node);
    if (name == "Point" || name == "LineString")
        return read_kml_sequence(document, *kind_named(name), node);
    if (name != "Polygon" && name != "MultiGeometry")
        document.reject(fmt::format("{} is not a supported geometry", name));
    Geometry geometry{name == "Polygon" ? Kind::kPolygon : Kind::kCollection};
    if (name == "MultiGeometry") {
        for (const Node child :
             document.children(node, {"Point", "LineString", "Polygon", "MultiGeometry"}))
            geometry.parts.push_back(read_kml_shape(document, child, depth + 1));
        return geometry;
    }
    for (const std::string_view side : {"outerBoundaryIs", "innerBoundaryIs"}) {
        for (const Node boundary : document.children(node, {side})) {
            for (const Node ring : document.children(boundary, {"LinearRing"})) {
                Geometry& line = geometry.parts.emplace_back(
                    read_kml_sequence(document, Kind::kLineString, ring));
                if (line.points.size() > 3 && !is_closed(line, true))
                    line.points.push_back(line.points[0]);
            }
        }
        if (side[0] == 'o' && geometry.parts.size() != 1)
            document.reject("a Polygon needs one outer ring");
    }
    return geometry;
}

}  // namespace

Geometry read_gml(std::string_view text, std::int32_t srid) {
    return GmlReader(text).read(srid);
}

Geometry read_kml(std::string_view text) {
    MarkupDocument document(text, "KML", "http://www.opengis.net/kml/2.2");
    const Geometry geometry = document.finish(read_kml_shape(document, document.root(), 0), kWgs84);
    return homogenized(geometry);
}

}  // namespace aerolith::postgis
