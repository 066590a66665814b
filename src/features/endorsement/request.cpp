#include "features/endorsement/request.h"

#include "security/digest.h"
#include "types/type_info.h"

namespace aerolith {

RecordedParameter RecordedParameter::of(const Value& value) {
    RecordedParameter parameter{value.type().oid};
    if (value.is_null()) return parameter;
    const TypeInfo& info = type_info(parameter.type);
    if (info.send && info.receive)
        info.send(value.datum(), parameter.bytes.emplace());
    else
        parameter.bytes = printed_text(value, FormatSettings());
    return parameter;
}

Result<Value> RecordedParameter::decode() const {
    const TypeInfo* info = find_type(type);
    if (!info) return error(SqlState::kUndefinedObject, "type with OID {} does not exist", type);
    // The binder would deduce another type, and read the bytes as a value of that.
    if (type == type_oid::kUnknown) return not_supported("a parameter of type unknown");
    if (!bytes) return Value::null({type});
    if (!info->send || !info->receive) return parse_typed(*bytes, {type}, FormatSettings());
    std::string buffer;
    const Datum datum = TRY(info->receive(*bytes, -1, buffer));
    return Value::from({type}, info->physical, info->result_datum(datum, buffer));
}

/// The defaults of these settings can differ between nodes, so a request has all of them. The first resets the role.
constexpr std::string_view kAlwaysRecordedSettings[] = {
    "session_authorization",
    "role",
    "array_nulls",
    "bytea_output",
    "client_encoding",
    "DateStyle",
    "default_text_search_config",
    "default_toast_compression",
    "extra_float_digits",
    "IntervalStyle",
    "lc_monetary",
    "lc_numeric",
    "lc_time",
    "max_parallel_maintenance_workers",
    "quote_all_identifiers",
    "row_security",
    "search_path",
    "standard_conforming_strings",
    "TimeZone",
    "timezone_abbreviations",
    "transform_null_equals",
    "xmlbinary",
    "xmloption",
    "application_name",
};

static bool is_setting_of_application(const SettingSpec& spec) {
    return spec.context == SettingContext::kUser && spec.name.find('.') != spec.name.npos &&
           !spec.name.starts_with("aerolith.");
}

bool is_recorded_setting(const SettingSpec& spec) {
    return is_setting_of_application(spec) ||
           std::ranges::count(kAlwaysRecordedSettings, spec.name) > 0;
}

std::vector<RecordedSetting> recorded_settings(const Settings& settings) {
    std::vector<RecordedSetting> recorded;
    for (const std::string_view name : kAlwaysRecordedSettings)
        recorded.push_back({std::string(name), settings.value(name)});
    for (const SettingSpec* spec : settings.chosen())
        if (is_setting_of_application(*spec))
            recorded.push_back({std::string(spec->name), settings.value(spec->name)});
    return recorded;
}

std::string signed_bytes_of_request(std::string_view encoded_request) {
    return std::string("aerolith request to endorse ").append(bytes_of(digest_of(encoded_request)));
}

}  // namespace aerolith
