// Derives the terms that a document must contain to match a jsonpath. Only constants that the path compares with == are
// used; all other conditions are ignored.
#include "catalog/operator_classes/json_terms.h"
#include "functions/json/path/language.h"

namespace aerolith {
namespace {

class PathTerms {
  public:
    explicit PathTerms(std::string_view path) : tree_(decode_json_path(path)) {}

    TermQuery exists() const { return follow(tree_.root, {}).needs; }
    TermQuery matches() const { return holds(tree_.root, {}); }

  private:
    using Kind = JsonPathKind;
    /// Where the items of a path come from.
    struct Origin {
        bool in_document = false;
        std::optional<JsonPathHash> place;  // nullopt: anywhere
    };
    struct Items {
        Origin origin;
        TermQuery needs;  // required for the path to yield any item
    };

    Items follow(std::uint32_t first, const Origin& current) const {
        const JsonPathNode& start = tree_.nodes[first];
        if (start.kind != Kind::kRoot && start.kind != Kind::kCurrent) return {};
        Items items{start.kind == Kind::kRoot ? Origin{true, kJsonRoot} : current, {}};
        std::optional<JsonPathHash>& place = items.origin.place;
        for (std::uint32_t at = start.next; at; at = tree_.nodes[at].next) {
            const JsonPathNode& step = tree_.nodes[at];
            if (step.kind == Kind::kKey && place)
                place = json_child_path_hash(*place, step.text);
            else if (step.kind == Kind::kAnyKey || step.kind == Kind::kLevels)
                place.reset();
            else if (step.kind == Kind::kFilter)
                items.needs.require(holds(step.left, items.origin));
            else if (step.kind == Kind::kMethod)
                items.origin = {};
        }
        return items;
    }

    TermQuery holds(std::uint32_t condition, const Origin& current) const {
        const JsonPathNode& node = tree_.nodes[condition];
        if (node.next) return TermQuery::all_rows();
        if (node.kind == Kind::kExists) return follow(node.left, current).needs;
        if (node.kind == Kind::kEqual) {
            TermQuery query = equals(node.left, node.right, current);
            query.require(equals(node.right, node.left, current));
            return query;
        }
        if (node.kind != Kind::kAnd && node.kind != Kind::kOr) return TermQuery::all_rows();
        TermQuery query = holds(node.left, current);
        if (node.kind == Kind::kAnd)
            query.require(holds(node.right, current));
        else
            query.allow(holds(node.right, current));
        return query;
    }

    TermQuery equals(std::uint32_t path, std::uint32_t other, const Origin& current) const {
        Items items = follow(path, current);
        const JsonPathNode& constant = tree_.nodes[other];
        const std::optional<JsonKind> kind = scalar_kind(constant.kind);
        if (kind && !constant.next && items.origin.in_document) {
            const bool has_text = *kind == JsonKind::kNumber || *kind == JsonKind::kString;
            items.needs.require(
                has_json_scalar(items.origin.place, *kind, has_text ? constant.text : ""));
        }
        return std::move(items.needs);
    }

    static std::optional<JsonKind> scalar_kind(Kind kind) {
        switch (kind) {
            case Kind::kNull:
                return JsonKind::kNull;
            case Kind::kTrue:
                return JsonKind::kTrue;
            case Kind::kFalse:
                return JsonKind::kFalse;
            case Kind::kNumber:
                return JsonKind::kNumber;
            case Kind::kString:
                return JsonKind::kString;
            default:
                return std::nullopt;
        }
    }

    const JsonPathTree tree_;
};

}  // namespace

Result<TermQuery> json_path_exists_terms(std::string_view path) {
    return PathTerms(path).exists();
}

Result<TermQuery> json_path_match_terms(std::string_view path) {
    return PathTerms(path).matches();
}

}  // namespace aerolith
