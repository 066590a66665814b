#include "catalog/built_in_access.h"
#include "session/names.h"
#include "session/settings/settings.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {

/// Lists every built-in function, system table and setting with its initial access rule.
Status produce_access_rules(SystemViewContext&, RowBuilder& row) {
    const auto add = [&](std::string_view kind, std::string_view name, BuiltInRule rule) {
        if (rule != BuiltInRule::kUndeclared) row.set("rule", rule_name(rule));
        return row.set("kind", kind).set("name", name).emit();
    };
    for (const BuiltInFunction& function : built_in_functions()) {
        const std::string_view schema = function.signature->schema;
        row.set("oid", function.oid);
        TRY(add("function",
                fmt::format("{}.{}", schema.empty() ? "pg_catalog" : schema,
                            function_signature(function.oid)),
                function_rule(function.oid)));
    }
    for (const VirtualTable& table : VirtualTables::all()) {
        row.set("oid", table.oid);
        TRY(add("relation", table.schema + "." + table.name, relation_rule(table)));
    }
    for (const SettingSpec& spec : all_settings())
        TRY(add("setting", spec.name, setting_rule(spec.name)));
    return {};
}

}  // namespace aerolith
