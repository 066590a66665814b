#include "session/state/portals.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

const std::string& shown_text(const Prepared& prepared) {
    if (!prepared.query_string.empty()) return prepared.query_string;
    return prepared.declaration.empty() ? prepared.text : prepared.declaration;
}

}  // namespace

Status produce_pg_prepared_statements(SystemViewContext& context, RowBuilder& row) {
    for (const auto& [name, statement] : context.prepared_statements.all()) {
        if (name.empty()) continue;
        row.set("name", name)
            .set("statement", shown_text(*statement))
            .set("prepare_time", statement->prepare_time);
        row.set("parameter_types", array_text(statement->parameters))
            .set("from_sql", statement->from_sql);
        std::vector<Oid> results;
        for (const ResultField& field : statement->fields) results.push_back(field.type.oid);
        if (!results.empty()) row.set("result_types", array_text(results));
        TRY(row.set("generic_plans", statement->generic_runs)
                .set("custom_plans", statement->custom_runs)
                .emit());
    }
    return {};
}

Status produce_pg_cursors(SystemViewContext& context, RowBuilder& row) {
    for (const auto& [name, portal] : context.portals.all()) {
        if (!portal->is_cursor) continue;
        row.set("name", name)
            .set("statement", shown_text(*portal->statement))
            .set("is_holdable", portal->holdable);
        row.set("is_binary", !portal->formats.empty())
            .set("is_scrollable", portal->scrollable)
            .set("creation_time", portal->creation_time);
        TRY(row.emit());
    }
    return {};
}

}  // namespace aerolith
