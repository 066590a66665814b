#include "functions/json/pipelines/projection.h"

namespace aerolith::pipelines {

class Projection::Parser {
  public:
    Parser(Syntax syntax, Dependencies& dependencies)
        : syntax_(syntax), dependencies_(dependencies) {}

    Result<Projection> parse(JsonbView source) {
        Projection parsed;
        TRY(add_members(source, parsed.root_, 0));
        if (syntax_ != Syntax::kAddFields) {
            parsed.includes_ = includes_.value_or(includes_id_.value_or(false));
            if (includes_id_ && parsed.root_.children.contains("_id")) return overlap("_id");
            if (includes_id_.value_or(true) == parsed.includes_)
                parsed.root_.children.try_emplace("_id");
        }
        dependencies_.has_whole_document |= !parsed.includes_;
        for (const auto& [name, child] : parsed.root_.children)
            if (child.value.kind == Expression::Kind::kOmitted) dependencies_.fields.emplace(name);
        return parsed;
    }

  private:
    static Error overlap(std::string_view field) {
        return error(SqlState::kInvalidParameterValue,
                     "the projection of field \"{}\" overlaps that of another field", field);
    }

    Status add_members(JsonbView object, Node& parent, std::size_t depth) {
        for (std::size_t at = 0; at < object.size(); ++at) {
            const std::string_view field = object.key(at);
            const JsonbView value = object.member(at);
            const std::optional<bool> flag =
                syntax_ == Syntax::kAddFields ? std::nullopt : document_flag(value);
            if (!flag && syntax_ == Syntax::kQuery)
                return error(SqlState::kFeatureNotSupported,
                             "the projection of field \"{}\" must be 1, 0, true or false", field);
            if (flag && depth == 0 && field == "_id") {
                includes_id_ = flag;
                continue;
            }
            const std::vector<FieldPathStep> path = TRY(parse_plain_field_path(field));
            if (depth + path.size() > kMaxDocumentQueryDepth)
                return error(SqlState::kStatementTooComplex,
                             "projection is nested more than {} levels deep",
                             kMaxDocumentQueryDepth);
            std::vector<Node*> nodes = {&parent};
            bool is_new = false;
            for (const FieldPathStep& step : path) {
                const auto child = nodes.back()->children.try_emplace(step.name);
                nodes.push_back(&child.first->second);
                is_new = child.second;
                if (!is_new && nodes.back()->children.empty()) return overlap(field);
            }
            if (value.is_object() && value.size() > 0 && !value.key(0).starts_with('$'))
                TRY(add_members(value, *nodes.back(), depth + path.size()));
            else if (!is_new)
                return overlap(field);
            else
                TRY(set_leaf(value, flag, *nodes.back()));
            for (Node* node : nodes) node->computes |= nodes.back()->computes;
        }
        return {};
    }

    Status set_leaf(JsonbView value, std::optional<bool> flag, Node& leaf) {
        const bool includes = flag.value_or(true);
        if (std::exchange(includes_, includes) == !includes)
            return Error(SqlState::kInvalidParameterValue,
                         "a projection cannot both exclude fields, and include or compute others");
        if (flag) return {};
        if (syntax_ == Syntax::kProject && value.is_object() && value.size() == 0)
            return Error(SqlState::kInvalidParameterValue, "a nested projection must not be empty");
        leaf.value = TRY(parse_expression(value, dependencies_));
        leaf.computes = true;
        return {};
    }

    const Syntax syntax_;
    Dependencies& dependencies_;
    std::optional<bool> includes_, includes_id_;
};

Result<Projection> Projection::parse(JsonbView source, Syntax syntax, Dependencies& dependencies) {
    if (!source.is_object())
        return Error(SqlState::kInvalidParameterValue, "a projection must be a JSON object");
    if (syntax == Syntax::kProject && source.size() == 0)
        return Error(SqlState::kInvalidParameterValue, "$project needs at least one field");
    // Each step of a path becomes a node that is about 100 times as large.
    constexpr std::size_t kMaxBytes = 256 << 10;
    if (source.bytes().size() > kMaxBytes)
        return error(SqlState::kStatementTooComplex, "projection is larger than {} kB",
                     kMaxBytes >> 10);
    return Parser(syntax, dependencies).parse(source);
}

FieldResult Projection::apply(JsonbView document, Evaluator& evaluator) const {
    return TRY(project(document, root_, 0, evaluator)).value_or(document);
}

/// Applies the children of `node` to `value`, or to each of its elements.
FieldResult Projection::project(DocumentField value, const Node& node, std::size_t depth,
                                Evaluator& evaluator) const {
    constexpr std::size_t kMaxDepth = 1000;
    frequent_stop_point();
    if (depth > kMaxDepth)
        return error(SqlState::kStatementTooComplex,
                     "cannot project arrays that are nested more than {} levels deep", kMaxDepth);
    if (has_kind(value, JsonKind::kArray)) {
        Items items;
        for (std::size_t at = 0; at < value->size(); ++at)
            if (const DocumentField item =
                    TRY(project(value->item(at), node, depth + 1, evaluator)))
                items.push_back(*item);
        return evaluator.values().array(items);
    }
    const bool is_object = has_kind(value, JsonKind::kObject);
    if (!is_object && !node.computes) return includes_ ? std::nullopt : value;
    const std::size_t unlisted = is_object && !includes_ ? value->size() : 0;
    Members members;
    members.reserve(unlisted + node.children.size());
    std::size_t at = 0;
    for (const auto& [name, child] : node.children) {
        for (; at < unlisted && compare_jsonb_keys(value->key(at), name) <= 0; ++at)
            if (value->key(at) != name) members.emplace_back(value->key(at), value->member(at));
        DocumentField member = is_object ? value->find(name) : std::nullopt;
        if (!child.children.empty())
            member = TRY(project(member, child, depth + 1, evaluator));
        else if (child.computes)
            member = TRY(evaluator.evaluate(child.value));
        else if (!includes_)
            continue;
        if (member) members.emplace_back(name, *member);
    }
    for (; at < unlisted; ++at) members.emplace_back(value->key(at), value->member(at));
    return evaluator.values().object(members);
}

}  // namespace aerolith::pipelines
