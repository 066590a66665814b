#include "functions/json/documents/projection.h"

#include "functions/json/documents/value_order.h"

namespace aerolith {

Result<DocumentProjection> DocumentProjection::parse(JsonbView projection) {
    if (!projection.is_object())
        return Error(SqlState::kInvalidParameterValue, "a projection must be a JSON object");
    // Each step of a path becomes a node that is about 50 times as large.
    constexpr std::size_t kMaxBytes = 256 << 10;
    if (projection.bytes().size() > kMaxBytes)
        return error(SqlState::kStatementTooComplex, "projection is larger than {} kB",
                     kMaxBytes >> 10);
    DocumentProjection parsed;
    bool includes_id = true;
    for (std::size_t at = 0; at < projection.size(); ++at) {
        const std::string_view field = projection.key(at);
        const std::optional<bool> includes = document_flag(projection.member(at));
        if (!includes)
            return error(SqlState::kFeatureNotSupported,
                         "the projection of field \"{}\" must be 1, 0, true or false", field);
        if (parsed.root_.children.empty()) parsed.includes_ = *includes;
        if (field == "_id")
            includes_id = *includes;
        else if (*includes == parsed.includes_)
            TRY(parsed.add(field));
        else
            return Error(SqlState::kInvalidParameterValue,
                         "a projection cannot both include and exclude fields");
    }
    if (includes_id == parsed.includes_) parsed.root_.children.try_emplace("_id");
    return parsed;
}

Status DocumentProjection::add(std::string_view field) {
    // jsonb sorts keys by length, so a path is added before the paths that extend it.
    Node* node = &root_;
    for (const FieldPathStep& step : TRY(parse_plain_field_path(field))) {
        const auto [child, is_new] = node->children.try_emplace(step.name);
        node = &child->second;
        if (!is_new && node->children.empty())
            return error(SqlState::kInvalidParameterValue,
                         "the projection of field \"{}\" overlaps that of another field", field);
    }
    return {};
}

void DocumentProjection::prune(JsonTree& value, const Node& node) const {
    stop_point();
    if (includes_)
        std::erase_if(value.items, [](const JsonTree& item) { return item.is_scalar(); });
    for (JsonTree& item : value.items) prune(item, node);
    std::erase_if(value.members, [&](const JsonMember& member) {
        const auto child = node.children.find(member.first);
        if (child == node.children.end()) return includes_;
        return child->second.children.empty() ? !includes_ : includes_ && member.second.is_scalar();
    });
    for (JsonMember& member : value.members) {
        const auto child = node.children.find(member.first);
        if (child != node.children.end() && !child->second.children.empty())
            prune(member.second, child->second);
    }
}

void DocumentProjection::apply(JsonbView document, std::string& out) const {
    JsonTree tree = decode_jsonb(document);
    prune(tree, root_);
    encode_jsonb(tree, out);
}

}  // namespace aerolith
