#include "features/logical_decoding/output/pgoutput_options.h"

#include <algorithm>

#include "features/logical_decoding/sender/command_reader.h"
#include "session/settings/settings.h"

namespace aerolith {
namespace {

constexpr std::int64_t kMaxPgOutputVersion = 4;

Result<std::vector<std::string>> parse_publication_names(std::string_view text) {
    Error invalid(SqlState::kInvalidName, "invalid publication_names syntax");
    std::vector<std::string> names;
    if (text.empty()) return names;
    CommandReader reader(text);
    do {
        Result<std::string> name = reader.list_element();
        if (!name.ok()) return invalid;
        names.push_back(std::move(*name));
    } while (reader.accept(','));
    if (!reader.finish().ok()) return invalid;
    return names;
}

Result<bool> pgoutput_flag(const OutputOption& option) {
    Result<bool> truth = option.boolean();
    if (truth.ok()) return truth;
    return error(SqlState::kSyntaxError, "{} requires a Boolean value", option.name);
}

Status check_pgoutput_version(std::int64_t version, bool streams) {
    constexpr SqlState kState = SqlState::kFeatureNotSupported;
    if (version > kMaxPgOutputVersion)
        return error(kState,
                     "client sent proto_version={} but we only support protocol {} or lower",
                     version, kMaxPgOutputVersion);
    if (version < 1)
        return error(kState,
                     "client sent proto_version={} but we only support protocol 1 or higher",
                     version);
    if (streams && version < 2)
        return error(SqlState::kInvalidParameterValue,
                     "requested proto_version={} does not support streaming, need 2 or higher",
                     version);
    return {};
}

}  // namespace

Result<PgOutputOptions> PgOutputOptions::parse(const OutputOptions& options) {
    constexpr SqlState kInvalid = SqlState::kInvalidParameterValue;
    TRY(check_distinct_options(options));
    PgOutputOptions parsed;
    std::int64_t version = 0;
    bool streams = false;
    for (const OutputOption& option : options) {
        const std::string value = option.value.value_or("");
        if (option.name == "proto_version") {
            version = option.integer().value_or(-1);
            if (version < 0) return Error(kInvalid, "invalid proto_version");
        } else if (option.name == "publication_names") {
            parsed.publications = TRY(parse_publication_names(value));
        } else if (option.name == "binary") {
            parsed.binary = TRY(pgoutput_flag(option));
        } else if (option.name == "messages") {
            parsed.messages = TRY(pgoutput_flag(option));
        } else if (option.name == "streaming") {
            streams = same_setting_word(value, "parallel") || TRY(pgoutput_flag(option));
        } else if (option.name == "two_phase") {
            if (TRY(pgoutput_flag(option))) return not_supported("two-phase decoding");
        } else if (option.name == "origin") {
            parsed.only_local = same_setting_word(value, "none");
            if (!parsed.only_local && !same_setting_word(value, "any"))
                return error(kInvalid, "unrecognized origin value: \"{}\"", value);
        } else {
            return error(kInvalid, "unrecognized pgoutput option: {}", option.name);
        }
    }
    TRY(check_pgoutput_version(version, streams));
    if (parsed.publications.empty()) return Error(kInvalid, "publication_names parameter missing");
    return parsed;
}

}  // namespace aerolith
