#pragma once

#include "planner/bind/binder.h"

namespace aerolith {

/// UPDATE pg_settings SET setting = ..., which is a query that calls set_config() for each of its rows
/// and changes none. Nothing: the statement is about another table.
Result<std::optional<BoundStatement>> bind_settings_update(BindContext& context,
                                                           const ast::Statement& statement);

/// The same as PostgreSQL's catalog says it, in rules.
struct SettingsRule {
    Oid oid;
    std::string_view name;
    bool is_instead;
    std::string_view action;  // behind ON UPDATE TO pg_catalog.pg_settings
};
inline constexpr SettingsRule kSettingsRules[] = {
    {13020, "pg_settings_u", false,
     "\n   WHERE (new.name = old.name) DO  SELECT set_config(old.name, new.setting, false) AS "
     "set_config"},
    {13021, "pg_settings_n", true, " DO INSTEAD NOTHING"}};

}  // namespace aerolith
