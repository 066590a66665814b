#include "api/core/errors.h"

#include <algorithm>
#include <charconv>

#include "api/core/json.h"

namespace aerolith::api {
namespace {

/// The first entry that is a prefix of the SQLSTATE applies.
constexpr std::pair<std::string_view, int> kStatusBySqlState[] = {
    {"08P01", 400}, {"08", 503},    {"0L", 403},    {"0P", 403},    {"23001", 409}, {"23503", 409},
    {"23505", 409}, {"23P01", 409}, {"25006", 405}, {"28", 401},    {"2BP01", 409}, {"3D", 503},
    {"3F", 404},    {"40003", 503}, {"40", 409},    {"42501", 403}, {"42710", 409}, {"42883", 404},
    {"42P01", 404}, {"42P07", 409}, {"53400", 429}, {"53", 503},    {"54000", 413}, {"55006", 409},
    {"55P03", 409}, {"57014", 504}, {"57", 503},    {"58", 500},    {"72000", 410}, {"F0", 500},
    {"HV", 502},    {"P0002", 404}, {"XX", 500}};

/// A message may quote input that is not UTF-8.
Json diagnostic_field(std::string text) {
    if (!check_request_text(text).ok())
        std::ranges::replace_if(
            text, [](unsigned char byte) { return byte >= 0x80; }, '?');
    return text.empty() ? Json::null() : Json::string(text);
}

}  // namespace

int http_status(const Error& error) {
    const std::string_view code = code_of(error.diagnostic());
    int chosen = 0;
    if (code.starts_with("PT")) std::from_chars(code.data() + 2, code.data() + code.size(), chosen);
    if (chosen >= 200 && chosen < 600) return chosen;
    for (const auto& [prefix, status] : kStatusBySqlState)
        if (code.starts_with(prefix)) return status;
    return 400;
}

std::string error_json(const Error& error) {
    const Diagnostic& diagnostic = error.diagnostic();
    Json body = Json::object();
    body.members = {{"code", Json::string(code_of(diagnostic))},
                    {"message", diagnostic_field(diagnostic.message)},
                    {"details", diagnostic_field(diagnostic.detail)},
                    {"hint", diagnostic_field(diagnostic.hint)}};
    if (diagnostic.position >= 0)
        body.members.emplace_back("position",
                                  Json::number(std::to_string(diagnostic.position + 1)));
    return json_text(body);
}

}  // namespace aerolith::api
