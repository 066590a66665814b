#include "functions/json/path/mutability.h"

#include "types/type.h"

namespace aerolith {
namespace {

struct ZoneUse {
    /// The kind of items that a subexpression yields.
    enum class Items { kJson, kLocal, kZoned, kLocalOrZoned };
    using Kind = JsonPathKind;

    Items walk(std::uint32_t at, Items current) {
        Items items = Items::kJson;
        for (; at; at = path.nodes[at].next) {
            const JsonPathNode& node = path.nodes[at];
            if (node.kind == Kind::kCurrent)
                items = current;
            else if (node.kind == Kind::kVariable)
                items = of_variable(node.text);
            else if (node.kind == Kind::kMethod)
                items = of_method(node);
            else if (node.kind == Kind::kFilter)
                walk(node.left, items);
            else if (node.kind != Kind::kLevels)
                walk_operands(node, current);
        }
        return items;
    }
    void walk_operands(const JsonPathNode& node, Items current) {
        const Items left = walk(node.left, current);
        const Items right = walk(node.kind == Kind::kLikeRegex ? 0 : node.right, current);
        if (left != Items::kJson && right != Items::kJson)
            depends |= left != right || left == Items::kLocalOrZoned;
    }
    Items of_variable(const std::string& name) const {
        const Oid type = variables.contains(name) ? variables.at(name) : kInvalidOid;
        if (type == type_oid::kTimetz || type == type_oid::kTimestamptz) return Items::kZoned;
        const bool is_local =
            type == type_oid::kDate || type == type_oid::kTime || type == type_oid::kTimestamp;
        return is_local ? Items::kLocal : Items::kJson;
    }
    Items of_method(const JsonPathNode& method) {
        depends |= method.text == "date" || method.text.starts_with("time");
        if (method.text != "datetime") return Items::kJson;
        if (!method.left) return Items::kLocalOrZoned;
        const std::string& format = path.nodes[method.left].text;
        for (std::string_view field : {"TZ", "tz", "OF", "of"}) {
            if (format.find(field) == format.npos) continue;
            // If the template has quotes, the letters may be literal text.
            return format.find('"') == format.npos ? Items::kZoned : Items::kLocalOrZoned;
        }
        return Items::kLocal;
    }

    const JsonPathTree& path;
    const std::map<std::string, Oid>& variables;
    bool depends = false;
};

}  // namespace

bool depends_on_zone(const JsonPathTree& path, const std::map<std::string, Oid>& variables) {
    ZoneUse use{path, variables};
    use.walk(path.root, ZoneUse::Items::kJson);
    return use.depends;
}

}  // namespace aerolith
