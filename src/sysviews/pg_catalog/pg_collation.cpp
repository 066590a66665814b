#include "session/system_view_context.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {

Status produce_pg_collation(SystemViewContext& context, const VirtualTable::Emit& emit) {
    RowBuilder row("pg_catalog", "pg_collation", emit);
    const auto add = [&](const ObjectHead& head, char provider, std::string_view locale) {
        row.set("oid", head.oid).set("collname", head.name);
        row.set("collnamespace", head.schema).set("collowner", head.owner);
        row.set("collprovider", provider).set("collisdeterministic", true).set("collencoding", -1);
        if (provider == 'c') row.set("collcollate", locale).set("collctype", locale);
        if (provider == 'i') row.set("colliculocale", locale);
        return row.emit();
    };
    for (const Collation& each : all_collations())
        TRY(add({each.oid, kPgCatalogSchema, each.name, kBootstrapRole, {}, {}}, each.provider,
                each.provider == 'i' ? each.locale : each.name));
    for (const auto& [oid, each] : context.session.catalog().objects<CollationDescriptor>()) {
        if (!each->version.empty()) row.set("collversion", each->version);
        TRY(add(*each, each->provider, each->locale));
    }
    return {};
}

}  // namespace aerolith
