#include "api/rest/settings.h"

#include <algorithm>

#include "api/rest/codes.h"
#include "api/rest/text.h"
#include "types/text/qualified_name.h"

namespace aerolith::api::rest {
namespace {

std::string headers_json(const Request& request) {
    Json object = Json::object();
    // Authorization may hold a password, which functions of other roles must not see.
    for (const auto& [name, value] : request.headers)
        if (!name.ends_with("authorization") && check_request_text(value).ok())
            object.members.emplace_back(name, Json::string(value));
    return json_text(object);
}

std::string cookies_json(const Request& request) {
    Json object = Json::object();
    for (const std::string_view cookie : split_list(request.header("cookie"), ';')) {
        const auto [name, value] = split_once(cookie, '=');
        if (check_request_text(cookie).ok())
            object.members.emplace_back(std::string(name), Json::string(value));
    }
    return json_text(object);
}

Error invalid_configuration(std::string_view name, std::string_view value) {
    return error(SqlState::kConfigFileError, "invalid value for parameter \"{}\": \"{}\"", name,
                 value);
}

bool read_switch(std::string_view text, bool& value) {
    const std::string word = with_ascii_lower(text);
    value = word == "true" || word == "on";
    return value || word == "false" || word == "off";
}

struct ConfigurationParameter {
    std::string_view name;
    bool (*read)(std::string_view value,
                 Configuration& out);  ///< returns whether the value is valid
};

constexpr ConfigurationParameter kConfigurationParameters[] = {
    {"pgrst.db_max_rows",
     [](std::string_view value, Configuration& out) {
         out.limits.max_rows = exact_number(value);
         return out.limits.max_rows > 0;
     }},
    {"pgrst.db_aggregates_enabled",
     [](std::string_view value, Configuration& out) {
         return read_switch(value, out.limits.allows_aggregates);
     }},
    {"pgrst.db_plan_enabled",
     [](std::string_view value, Configuration& out) {
         return read_switch(value, out.allows_plans);
     }},
    {"pgrst.db_tx_end",
     [](std::string_view value, Configuration& out) {
         const auto [end, option] = split_once(value, '-');
         out.rolls_back = end == "rollback";
         out.allows_transaction_override = option == "allow-override";
         return (out.rolls_back || end == "commit") &&
                (out.allows_transaction_override || option.empty());
     }},
    {"pgrst.db_pre_request",
     [](std::string_view value, Configuration& out) {
         const auto parts = split_name(value, NameKind::kInSchema, "");
         if (!parts.ok()) return false;
         Sql name;
         for (const std::string& part : *parts) name.separate(".").name(part);
         out.pre_request.add("SELECT ").add(name).add("()");
         return true;
     }},
};

}  // namespace

Result<Configuration> begin_request(SqlSession& session, const Request& request,
                                    const Operation& operation) {
    Sql list;
    for (const ConfigurationParameter& parameter : kConfigurationParameters)
        list.separate(", ").add(
            compose("pg_catalog.current_setting({}, true)", Sql().literal(parameter.name)));
    const auto set = [&](std::string_view name, std::string_view value) {
        list.add(compose(", pg_catalog.set_config({}, {}, true)", Sql().literal(name),
                         Sql().parameter(value)));
    };
    set("request.method", request.method);
    set("request.path", fmt::format("/{}", fmt::join(request.segments, "/")));
    set("request.headers", headers_json(request));
    set("request.cookies", cookies_json(request));
    if (const std::string_view zone = operation.preferences["timezone"]; !zone.empty())
        set("TimeZone", zone);
    // The default search path already has public, and leaving it unchanged keeps prepared statements valid.
    if (operation.profile->name != "public")
        list.add(
                ", pg_catalog.set_config('search_path', pg_catalog.concat_ws(', ', "
                "pg_catalog.quote_ident(")
            .parameter(operation.profile->name)
            .add("), nullif(pg_catalog.current_setting('search_path'), '')), true)");

    Configuration configuration;
    TRY(session.execute(Sql("SELECT ").add(list), [&](RowView row) -> Status {
        std::size_t at = 0;
        for (const ConfigurationParameter& parameter : kConfigurationParameters) {
            const std::string_view value = row[at++].value_or("");
            if (!value.empty() && !parameter.read(value, configuration))
                return invalid_configuration(parameter.name, value);
        }
        return {};
    }));
    return configuration;
}

Result<ResponseSettings> ResponseSettings::read(SqlSession& session) {
    const std::vector<TextRow> rows =
        TRY(session.rows(Sql("SELECT pg_catalog.current_setting('response.status', true), "
                             "pg_catalog.current_setting('response.headers', true), "
                             "pg_catalog.current_setting('pgrst.updated', true)")));
    const TextRow& row = rows[0];
    return ResponseSettings{row[0].value_or(""), row[1].value_or(""),
                            exact_number(row[2].value_or("")).value_or(0)};
}

Status ResponseSettings::apply(Response& response) const {
    if (!status.empty() && !response.set_status(status))
        return pgrst<112>("response.status guc must be a valid status code");
    if (headers.empty()) return {};
    const Result<Json> list = parse_request_json(headers);
    if (list.ok() && list->kind == JsonKind::kArray &&
        std::ranges::all_of(list->items,
                            [&](const Json& item) { return response.add_headers(item); }))
        return {};
    return pgrst<111>(
        "response.headers guc must be a JSON array composed of objects with a single key and a "
        "string value");
}

}  // namespace aerolith::api::rest
