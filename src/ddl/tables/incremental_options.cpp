#include "ddl/tables/incremental_options.h"

#include "catalog/incremental_view.h"
#include "ddl/access/check_access.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/sharding/storage_id.h"
#include "planner/bind/stored/stored_trees.h"
#include "planner/incremental/incremental_query.h"
#include "types/boolean/boolean.h"

namespace aerolith {
namespace {

/// Also records the session's time zone if the query depends on it.
Status check_incremental_view(RelationDescriptor& view, StatementContext& context) {
    const ScopedRoleSwitch owner(view.owner, context);
    BindEnvironment environment = context.bind_environment();
    BoundStatement bound = TRY(bind_stored_statement(*view.query, environment));
    TRY(check_incremental_sources(bound, context));
    if (TRY(analyze_incremental_query(bound)).uses_time_zone &&
        view.option(kViewTimeZoneOption).empty())
        view.options.push_back(
            fmt::format("{}={}", kViewTimeZoneOption, context.format().time_zone_name));
    return use_view_time_zone(view, context);
}

}  // namespace

Status change_incremental_options(ast::List<ast::Option> changed, RelationDescriptor& relation,
                                  StatementContext& context) {
    const auto named = std::ranges::find_if(changed, [](const ast::Option& option) {
        return option.name == "incremental" || option.name == "keep_dropped" ||
               is_continuous_option(option) || option.name == kViewTimeZoneOption;
    });
    if (named == changed.end()) return {};
    if (relation.kind != RelationKind::kMaterializedView)
        return error(SqlState::kInvalidParameterValue,
                     "parameter \"{}\" applies only to materialized views", named->name);
    const bool is_incremental = parse_boolean_word(relation.option("incremental")).value_or(false);
    if (is_incremental)
        TRY(check_incremental_view(relation, context));
    else if (!relation.option(kViewTimeZoneOption).empty())
        return Error(SqlState::kInvalidParameterValue,
                     "parameter \"timezone\" applies only to incremental materialized views")
            .hint("Use RESET (incremental, timezone) to stop maintaining a view.");
    TRY(context.transaction().lock_relation(relation.oid, RelationLockMode::kAccessExclusive));
    if (const IndexId old = view_state_storage(relation))
        context.transaction().drop_index_on_commit(old);
    if (!is_incremental) set_kept_rows(relation, std::nullopt);
    set_view_state_storage(relation, is_incremental ? TRY(new_storage_id(context)) : 0);
    return {};
}

Status use_view_time_zone(const RelationDescriptor& view, StatementContext& context) {
    if (const std::string_view zone = view.option(kViewTimeZoneOption); !zone.empty())
        TRY(context.eval().set_setting("timezone", zone, true));
    return {};
}

Status check_has_no_kept_rows(const RelationDescriptor& view) {
    if (!kept_rows(view)) return {};
    return error(SqlState::kObjectNotInPrerequisiteState, "cannot refresh materialized view \"{}\"",
                 view.name)
        .detail(
            "It summarizes partitions that have been dropped, and a refresh would lose those rows.")
        .hint(
            "The view is maintained without REFRESH. To refresh it anyway, run ALTER MATERIALIZED "
            "VIEW ... RESET (incremental, timezone) first.");
}

Status invalidate_view_state(const RelationDescriptor& view, StatementContext& context) {
    if (view_state_storage(view) == 0) return {};
    const std::string key = view_header_key(view);
    TRY(context.transaction().lock_row(key, RowLockMode::kUpdate));
    return context.transaction().erase(key);
}

}  // namespace aerolith
