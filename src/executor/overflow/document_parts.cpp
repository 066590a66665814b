#include "executor/overflow/document_parts.h"

#include <charconv>

#include "executor/overflow/piece_entry.h"
#include "functions/json/path/language.h"
#include "types/array/array.h"
#include "types/type_info.h"

namespace aerolith {

const DocumentParts& DocumentParts::whole() {
    static const DocumentParts all = [] {
        DocumentParts parts;
        parts.is_whole_ = true;
        return parts;
    }();
    return all;
}

DocumentParts& DocumentParts::member(std::string_view key_or_index) {
    is_whole_ |= depth_ == kMaxPieceLevels;
    if (is_whole_) return *this;
    DocumentParts& below = members_[std::string(key_or_index)];
    below.depth_ = depth_ + 1;
    return below;
}

DocumentParts& DocumentParts::key(std::string_view key) {
    has_whole_arrays_ = true;
    return member(key);
}

/// A NULL operand yields NULL regardless of what is read.
DocumentParts& DocumentParts::follow(const Value& operand) {
    if (operand.is_null()) return *this;
    if (operand.type().oid == type_oid::kInt4)
        return member(std::to_string(operand.as<std::int32_t>()));
    if (type_info(operand.type().oid).category != 'A')
        return member(operand.as<std::string_view>());
    DocumentParts* at = this;
    const ArrayView steps(operand.as<std::string_view>());
    for (ArrayView::Cursor step = steps.elements(); step.next() && !step.is_null();)
        at = &at->member(step.datum().as<std::string_view>());
    return *at;
}

void DocumentParts::add_contained(JsonbView value) {
    is_whole_ |= !value.is_object();
    for (std::size_t at = 0; !is_whole_ && at < value.size(); ++at)
        key(value.key(at)).add_contained(value.member(at));
}

/// .keyvalue() needs the whole document, because its ids depend on each object's offset.
void DocumentParts::add_json_path(std::string_view path) {
    const JsonPathTree tree = decode_json_path(path);
    for (const JsonPathNode& node : tree.nodes) {
        is_whole_ |= node.kind == JsonPathKind::kMethod && node.text == "keyvalue";
        if (node.kind != JsonPathKind::kRoot) continue;
        DocumentParts* at = this;
        for (const JsonPathNode* step = &tree.nodes[node.next]; step->kind == JsonPathKind::kKey;
             step = &tree.nodes[step->next])
            at = &at->key(step->text);
        at->is_whole_ = true;
    }
}

void DocumentParts::add(const DocumentPath& path, std::span<const Value> operands) {
    using Kind = DocumentStep::Kind;
    if (!path.empty() && path[0].kind >= Kind::kPresence) return;
    DocumentParts* at = this;
    for (std::size_t i = 0; i < path.size() && !operands[i].is_null(); ++i) {
        if (path[i].kind == Kind::kMember) {
            at = &at->follow(operands[i]);
            continue;
        }
        const auto bytes = operands[i].as<std::string_view>();
        if (path[i].kind == Kind::kContained) return at->add_contained(JsonbView(bytes));
        if (path[i].kind == Kind::kJsonPath) return at->add_json_path(bytes);
        at = &at->key(bytes);
    }
    at->is_whole_ = true;
}

void DocumentParts::members(std::vector<Wanted>& out) const {
    for (const auto& [key, parts] : members_) out.push_back({key, 0, &parts});
}

bool DocumentParts::elements(std::uint64_t size, std::vector<Wanted>& out) const {
    if (has_whole_arrays_) return false;
    std::map<std::uint64_t, const DocumentParts*> by_index;
    for (const auto& [text, parts] : members_) {
        std::int32_t index = 0;
        const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), index);
        if (failure != std::errc() || end != text.data() + text.size()) return false;
        const std::uint64_t at = static_cast<std::uint64_t>(index) + (index < 0 ? size : 0);
        if (at < size && !by_index.emplace(at, &parts).second) by_index[at] = &whole();
    }
    for (const auto& [index, parts] : by_index) out.push_back({{}, index, parts});
    return true;
}

}  // namespace aerolith
