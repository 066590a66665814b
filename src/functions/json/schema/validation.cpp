#include "functions/json/schema/validation.h"

#include <charconv>

#include "common/number_spelling.h"
#include "common/scoped_value.h"
#include "common/stack_depth.h"
#include "common/stop_point.h"
#include "types/text/utf8.h"

fmt::format_context::iterator fmt::formatter<aerolith::JsonbView>::format(
    aerolith::JsonbView value, fmt::format_context& out) const {
    constexpr std::size_t kLongest = 80;
    std::string text;
    print_jsonb(value, text);
    if (const std::size_t end = aerolith::character_offset(text, kLongest); end < text.size())
        text.replace(end, text.npos, "...");
    return fmt::format_to(out.out(), "{}", text);
}

namespace aerolith {
namespace {

/// Decodes one segment of a reference: percent-encoding, and the JSON Pointer escapes ~0 and ~1.
std::string unescaped_step(std::string_view step) {
    std::string text;
    for (std::size_t at = 0; at < step.size(); ++at) {
        const std::string_view digits = step.substr(at + 1, 2);
        unsigned code = 0;
        if (step[at] == '%' && digits.size() == 2 &&
            std::from_chars(digits.begin(), digits.end(), code, 16).ptr == digits.end())
            text += static_cast<char>(code), at += 2;
        else if (step[at] == '~' && (digits.starts_with('0') || digits.starts_with('1')))
            text += step[++at] == '0' ? '~' : '/';
        else
            text += step[at];
    }
    return text;
}

std::optional<JsonbView> find_anchor(JsonbView root, std::string_view name) {
    for (std::vector<JsonbView> open{root}; !open.empty(); stop_point()) {
        const JsonbView part = open.back();
        open.pop_back();
        const std::optional<JsonbView> anchor = part.find("$anchor");
        if (anchor && anchor->kind() == JsonKind::kString && anchor->text() == name) return part;
        for (std::size_t at = 0; !part.is_scalar() && at < part.size(); ++at)
            open.push_back(part.is_array() ? part.item(at) : part.member(at));
    }
    return std::nullopt;
}

}  // namespace

std::string SchemaInstance::path() const {
    std::string text;
    for (const SchemaInstance* at = this; at->parent; at = at->parent) {
        const bool is_word = !at->key.empty() && !std::isdigit(at->key[0] & 0x7f) &&
                             std::ranges::all_of(at->key, [](unsigned char c) {
                                 return std::isalnum(c) || c == '_';
                             });
        std::string step = at->parent->value.is_array() ? fmt::format("[{}]", at->index) : ".";
        if (is_word)
            step += at->key;
        else if (at->parent->value.is_object())
            append_json_string(at->key, step);
        text.insert(0, step);
    }
    return "$" + text;
}

std::optional<JsonbView> resolve_schema_reference(JsonbView root, std::string_view reference) {
    if (!reference.starts_with('#')) return std::nullopt;
    reference.remove_prefix(1);
    if (!reference.empty() && reference[0] != '/') return find_anchor(root, reference);
    std::optional<JsonbView> part = root;
    while (part && !reference.empty()) {
        const std::string_view written = reference.substr(1, reference.find('/', 1) - 1);
        reference.remove_prefix(written.size() + 1);
        const auto index = exact_number<std::uint32_t>(written);
        part = part->is_array() && index ? part->find(std::int64_t{*index})
                                         : part->find(unescaped_step(written));
    }
    return part;
}

Result<bool> SchemaValidation::apply(JsonbView schema, const SchemaInstance& instance) {
    constexpr std::size_t kMaxLevels = 500;
    if (!schema.is_object())
        return schema.kind() == JsonKind::kTrue || refuse(instance, "is not allowed");
    stop_point();
    const ScopedValue deeper(depth_, depth_ + 1);
    if (depth_ > kMaxLevels) return stack_depth_exceeded();
    bool all_hold = true;
    for (std::size_t at = 0; at < schema.size() && (all_hold || wants_more()); ++at) {
        const SchemaKeyword* keyword = find_schema_keyword(schema.key(at));
        if (!keyword || !keyword->holds || (keyword->of && keyword->of != instance.value.kind()))
            continue;
        all_hold &= TRY(keyword->holds({*this, schema.member(at), schema, instance}));
    }
    return all_hold;
}

Result<bool> SchemaValidation::holds(JsonbView schema, const SchemaInstance& instance) {
    const ScopedValue quiet(max_errors_, std::size_t{0});
    return apply(schema, instance);
}

Result<bool> SchemaValidation::follow(std::string_view reference, const SchemaInstance& instance) {
    return apply(resolve_schema_reference(root_, reference).value(), instance);
}

Result<std::vector<std::string>> json_schema_violations(JsonbView schema, JsonbView document,
                                                        std::size_t most, EvalContext& context) {
    SchemaValidation run(schema, most, context);
    TRY(run.apply(schema, {document}));
    return std::move(run.violations);
}

Result<bool> matches_json_schema(JsonbView schema, JsonbView document, EvalContext& context) {
    return SchemaValidation(schema, 0, context).apply(schema, {document});
}

}  // namespace aerolith
