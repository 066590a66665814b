#include "api/rest/headers.h"

#include <algorithm>

#include "api/rest/codes.h"
#include "api/rest/text.h"

namespace aerolith::api::rest {
namespace {

constexpr std::pair<std::string_view, std::string_view> kKnownPreferences[] = {
    {"return", "minimal"},
    {"return", "headers-only"},
    {"return", "representation"},
    {"count", "exact"},
    {"count", "planned"},
    {"count", "estimated"},
    {"resolution", "merge-duplicates"},
    {"resolution", "ignore-duplicates"},
    {"missing", "default"},
    {"missing", "null"},
    {"handling", "strict"},
    {"handling", "lenient"},
    {"tx", "commit"},
    {"tx", "rollback"},
};

bool is_valid_preference(std::string_view name, std::string_view value) {
    if (name == "timezone") return !value.empty();
    if (name == "max-affected") return exact_number(value).value_or(-1) >= 0;
    return std::ranges::count(kKnownPreferences, std::pair(name, value)) > 0;
}

/// One entry of an Accept header.
struct MediaRange {
    explicit MediaRange(std::string_view text) {
        const auto [name, tail] = split_once(text, ';');
        type = with_ascii_lower(name);
        for (const std::string_view parameter : split_list(tail, ';')) {
            const auto [key, value] = split_once(parameter, '=');
            parameters[with_ascii_lower(key)] = trimmed(value, "\"");
        }
        quality = exact_number<double>(parameters["q"]).value_or(1);
    }
    /// Returns a value that is greater for a preferred range: by quality, then by specificity.
    std::pair<double, std::ptrdiff_t> rank() const {
        return {quality, -std::ranges::count(type, '*')};
    }
    bool covers(std::string_view other) const {
        return type == other || type == "*/*" ||
               (type.ends_with("/*") && other.starts_with(type.substr(0, type.size() - 1)));
    }
    bool is_vendor_json(std::string_view name) const {
        const std::string full = "application/vnd.pgrst." + std::string(name);
        return type == full || type == full + "+json";
    }

    std::string type;
    std::map<std::string, std::string_view> parameters;
    double quality;
};

std::optional<Representation> data_representation(MediaRange range,
                                                  std::span<const schema::MediaHandler> handlers) {
    using Format = Representation::Format;
    const bool is_object = range.is_vendor_json("object"), is_array = range.is_vendor_json("array");
    if (is_object || is_array) handlers = {};
    for (const schema::MediaHandler& handler : handlers) {
        std::string type = with_ascii_lower(handler.result->name);
        if (type == "*/*")
            type = "application/octet-stream";
        else if (type != range.type)
            continue;
        if (type.starts_with("text/")) type += "; charset=utf-8";
        return Representation{.format = Format::kRaw, .content_type = type, .handler = handler};
    }
    const bool strips = range.parameters["nulls"] == "stripped";
    if (is_object || (is_array && strips))
        return Representation{
            is_object ? Format::kObject : Format::kJson, strips,
            fmt::format("application/vnd.pgrst.{}+json{}; charset=utf-8",
                        is_object ? "object" : "array", strips ? ";nulls=stripped" : "")};
    if (is_array || range.covers("application/json"))
        return Representation{Format::kJson, false, "application/json; charset=utf-8"};
    if (range.covers("text/csv"))
        return Representation{Format::kCsv, false, "text/csv; charset=utf-8"};
    if (range.covers("application/geo+json"))
        return Representation{Format::kGeoJson, false, "application/geo+json; charset=utf-8"};
    return std::nullopt;
}

std::optional<Representation> plan_representation(MediaRange range,
                                                  std::span<const schema::MediaHandler> handlers) {
    constexpr SqlText kOptions[] = {"analyze", "verbose", "settings", "buffers", "wal"};
    const std::string_view target = range.parameters["for"];
    auto result = data_representation(MediaRange(target.empty() ? "*/*" : target), handlers);
    if (!result) return result;
    const bool is_json = range.type.ends_with("+json");
    result->content_type =
        fmt::format("application/vnd.pgrst.plan+{}; charset=utf-8", is_json ? "json" : "text");
    result->explain = is_json ? Sql("EXPLAIN (FORMAT json") : Sql("EXPLAIN (FORMAT text");
    for (const std::string_view name : split_list(range.parameters["options"], '|')) {
        const SqlText* option = std::ranges::find(kOptions, name, &SqlText::text);
        if (option == std::end(kOptions)) return std::nullopt;
        result->explain.add(", ").add(*option);
    }
    result->explain.add(") ");
    return result;
}

}  // namespace

std::string_view Preferences::operator[](std::string_view name) const {
    const auto found = values.find(name);
    return found == values.end() ? std::string_view() : found->second;
}

std::string Preferences::applied() const {
    std::string header;
    for (const auto& [name, value] : values)
        header += fmt::format("{}{}={}", header.empty() ? "" : ", ", name, value);
    return header;
}

Error invalid_preferences(std::string_view list) {
    return pgrst<122>("Invalid preferences given with handling=strict")
        .detail(fmt::format("Invalid preferences: {}", list));
}

Result<Preferences> parse_preferences(std::string_view header) {
    Preferences preferences;
    std::string invalid;
    for (const std::string_view entry : split_list(header, ',')) {
        const auto [name, value] = split_once(entry, '=');
        if (is_valid_preference(with_ascii_lower(name), trimmed(value, "\"")))
            preferences.values.emplace(with_ascii_lower(name), trimmed(value, "\""));
        else
            invalid.append(invalid.empty() ? "" : ", ").append(entry);
    }
    if (preferences["handling"] != "strict")
        preferences.values.erase("max-affected");
    else if (!invalid.empty())
        return invalid_preferences(invalid);
    return preferences;
}

Result<Representation> negotiate(std::string_view accept,
                                 std::span<const schema::MediaHandler> handlers) {
    std::optional<Representation> best;
    std::pair<double, std::ptrdiff_t> best_rank{0, 0};
    for (const std::string_view entry : split_list(accept.empty() ? "*/*" : accept, ',')) {
        const MediaRange range(entry);
        const bool is_plan =
            range.is_vendor_json("plan") || range.type == "application/vnd.pgrst.plan+text";
        auto found =
            is_plan ? plan_representation(range, handlers) : data_representation(range, handlers);
        if (found && range.rank() > best_rank) {
            best = std::move(found);
            best_rank = range.rank();
        }
    }
    if (!best)
        return pgrst<107>(fmt::format("None of these media types are available: {}", accept));
    return std::move(*best);
}

Result<RowRange> restrict_range(RowRange range, std::string_view header) {
    if (header.starts_with("items=")) header = split_once(header, '=').second;
    const auto [from, to] = split_once(header, '-');
    const std::optional<std::int64_t> first = exact_number(from), last = exact_number(to);
    if (!first || (!last && !header.ends_with('-'))) return range;
    if (last && *last < *first)
        return pgrst<103>("Requested range not satisfiable")
            .detail(
                "The lower boundary must be lower than or equal to the upper boundary in the Range "
                "header.");
    RowRange result{std::max(range.offset, *first)};
    if (range.limit) result.limit = *range.limit - (result.offset - range.offset);
    if (last && *last - result.offset < result.limit.value_or(INT64_MAX))
        result.limit = *last - result.offset + 1;
    if (result.limit && *result.limit < 0) result.limit = 0;
    return result;
}

}  // namespace aerolith::api::rest
