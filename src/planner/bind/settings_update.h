#pragma once

#include "planner/bind/binder.h"

namespace aerolith {

/// Binds UPDATE pg_settings SET setting = ... as a query that calls set_config() for each matching row. Returns nullopt
/// if `statement` is not an UPDATE of pg_settings.
Result<std::optional<BoundStatement>> bind_settings_update(BindContext& context,
                                                           const ast::Statement& statement);

/// One of the rules with which PostgreSQL implements UPDATE of pg_settings. These exist only to be shown in the system
/// catalogs.
struct SettingsRule {
    Oid oid;
    std::string_view name;
    bool is_instead;
    std::string_view action;  // the text after ON UPDATE TO pg_catalog.pg_settings
};
inline constexpr SettingsRule kSettingsRules[] = {
    {13020, "pg_settings_u", false,
     "\n   WHERE (new.name = old.name) DO  SELECT set_config(old.name, new.setting, false) AS "
     "set_config"},
    {13021, "pg_settings_n", true, " DO INSTEAD NOTHING"}};

}  // namespace aerolith
