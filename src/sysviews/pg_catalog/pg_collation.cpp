#include "session/system_view_context.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {

Status produce_pg_collation(SystemViewContext& context, RowBuilder& row) {
    const auto add = [&](const ObjectHead& head, const LocaleOptions& options) {
        row.set("oid", head.oid).set("collname", head.name);
        row.set("collnamespace", head.schema).set("collowner", head.owner);
        row.set("collprovider", options.provider).set("collencoding", -1);
        row.set("collisdeterministic", options.is_deterministic);
        if (options.provider == 'c')
            row.set("collcollate", options.locale)
                .set("collctype", options.ctype.empty() ? options.locale : options.ctype);
        else if (options.provider != 'd')
            set_locale(row, "colllocale", "collicurules", options.locale);
        return row.emit();
    };
    for (const Collation& each : all_collations())
        TRY(add({each.oid, kPgCatalogSchema, each.name, kBootstrapRole, {}, {}},
                {each.provider, built_in_locale(each)}));
    for (const auto& [oid, each] : context.session.catalog().objects<CollationDescriptor>()) {
        if (!each->version.empty()) row.set("collversion", each->version);
        TRY(add(*each, {each->provider, each->locale, each->ctype,
                        find_collation(each->key())->is_deterministic}));
    }
    return {};
}

}  // namespace aerolith
