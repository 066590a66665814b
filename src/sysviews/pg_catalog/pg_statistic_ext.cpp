#include "catalog/tree_owners.h"
#include "session/system_view_context.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {
namespace {

std::string statistics_kind_array(const StatisticsDescriptor& object) {
    return fmt::format("{{{}}}",
                       fmt::join(object.kinds + (object.expressions.empty() ? "" : "e"), ","));
}

}  // namespace

Status produce_pg_statistic_ext(SystemViewContext& context, const VirtualTable::Emit& emit) {
    RowBuilder row("pg_catalog", "pg_statistic_ext", emit);
    for (const auto& [oid, object] : context.session.catalog().objects<StatisticsDescriptor>()) {
        row.set("oid", oid).set("stxrelid", object->table).set("stxname", object->name);
        row.set("stxnamespace", object->schema).set("stxowner", object->owner);
        row.set("stxstattarget", object->target).set("stxkeys", vector_text(object->columns));
        if (!object->expressions.empty()) row.set("stxexprs", TreeAddress{oid}.text());
        TRY(row.set("stxkind", statistics_kind_array(*object)).emit());
    }
    return {};
}

}  // namespace aerolith
