#include <boost/algorithm/string/split.hpp>

#include "session/settings/setting_values.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {
namespace {

constexpr std::string_view kSources[] = {"default", "configuration file", "global", "database",
                                         "user",    "database user",      "client", "session"};

/// Indexed by SettingType and by SettingContext.
constexpr std::string_view kTypeWords[] = {"bool", "integer", "integer", "real", "string", "enum"};
constexpr std::string_view kContextWords[] = {"user",   "superuser",  "backend",
                                              "sighup", "postmaster", "internal"};

std::string limit_text(const SettingSpec& spec, double limit) {
    return spec.type == SettingType::kReal ? fmt::format("{:g}", limit)
                                           : fmt::format("{:.0f}", limit);
}

std::string choices_array(std::string_view choices) {
    std::vector<std::string> words;
    boost::split(words, choices, [](char c) { return c == ','; });
    return array_text(words);
}

}  // namespace

Status produce_pg_settings(SystemViewContext& context, RowBuilder& row) {
    const Settings& settings = context.session.settings();
    const bool sees_files = context.session.roles().may_see(*find_setting("config_file"));
    for (const SettingSpec& spec : all_settings()) {
        if (!is_listed(spec) || !context.session.roles().may_see(spec)) continue;
        const std::string value = settings.effective_value(spec);
        row.set("name", spec.name)
            .set("setting", value)
            .set("category", spec.category)
            .set("short_desc", spec.summary);
        if (!spec.unit.empty()) row.set("unit", spec.unit);
        const std::string_view type = kTypeWords[static_cast<std::size_t>(spec.type)];
        row.set("context", kContextWords[static_cast<std::size_t>(spec.context)])
            .set("vartype", type);
        row.set("source", kSources[static_cast<std::size_t>(settings.source(spec))]);
        if (settings.source(spec) == SettingSource::kFile && sees_files)
            if (const auto line = context.session.parts().setting_files->source_of(spec.name))
                row.set("sourcefile", line->file).set("sourceline", line->line);
        if (type == "integer" || spec.type == SettingType::kReal) {
            row.set("min_val", limit_text(spec, spec.minimum))
                .set("max_val", limit_text(spec, spec.maximum));
        }
        if (spec.type == SettingType::kEnum) row.set("enumvals", choices_array(spec.choices));
        row.set("boot_val", TRY(canonical_setting(spec, spec.default_value)))
            .set("reset_val", settings.initial_value(spec));
        TRY(row.set("pending_restart", false).emit());
    }
    return {};
}

Status produce_pg_file_settings(SystemViewContext& context, RowBuilder& row) {
    int number = 0;
    for (const FileSetting& setting : TRY(context.session.parts().setting_files->read())) {
        row.set("sourcefile", setting.file).set("sourceline", setting.line).set("seqno", ++number);
        if (!setting.name.empty()) row.set("name", setting.name).set("setting", setting.value);
        if (!setting.error.empty()) row.set("error", setting.error);
        TRY(row.set("applied", setting.applied).emit());
    }
    return {};
}

}  // namespace aerolith
