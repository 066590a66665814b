#include "types/json/jsonb_leaves.h"

#include <array>
#include <utility>

namespace aerolith {
namespace {

void visit_jsonb_leaves(JsonbView value, std::vector<std::optional<std::string_view>>& steps,
                        const std::function<void(const JsonbLeaf&)>& visit) {
    constexpr std::size_t kMaxDepth = 8, kMaxElements = 16;
    if (!value.is_array() || value.size() == 0) visit({steps, value});
    if (value.is_scalar() || steps.size() == kMaxDepth) return;
    for (std::size_t i = 0;
         i < (value.is_array() ? std::min(value.size(), kMaxElements) : value.size()); ++i) {
        steps.push_back(value.is_array() ? std::nullopt : std::optional(value.key(i)));
        visit_jsonb_leaves(value.is_array() ? value.item(i) : value.member(i), steps, visit);
        steps.pop_back();
    }
}

}  // namespace

std::vector<std::string> JsonbLeaf::keys() const {
    std::vector<std::string> keys;
    for (const std::optional<std::string_view>& step : steps)
        if (step) keys.emplace_back(*step);
    return keys;
}

std::string JsonbLeaf::document() const {
    std::string bytes;
    if (value.is_scalar()) bytes = value.bytes();
    if (value.is_array()) encode_jsonb_array({}, bytes);
    if (value.is_object()) encode_jsonb_object({}, bytes);
    for (auto step = steps.rbegin(); step != steps.rend(); ++step) {
        const std::string inner = std::exchange(bytes, {});
        if (*step)
            encode_jsonb_object(std::array{std::pair(**step, JsonbView(inner))}, bytes);
        else
            encode_jsonb_array(std::array{JsonbView(inner)}, bytes);
    }
    return bytes;
}

void each_jsonb_leaf(JsonbView document, const std::function<void(const JsonbLeaf&)>& visit) {
    std::vector<std::optional<std::string_view>> steps;
    visit_jsonb_leaves(document, steps, visit);
}

}  // namespace aerolith
