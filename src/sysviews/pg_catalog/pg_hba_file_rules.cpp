#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {

Status produce_pg_hba_file_rules(SystemViewContext& context, RowBuilder& row) {
    const auto& access_rules = context.session.parts().options.access_rules;
    if (!access_rules) return {};
    int number = 0;
    for (const AccessRule& rule : TRY(access_rules())) {
        row.set("line_number", rule.line);
        if (rule.error.empty()) {
            row.set("rule_number", ++number)
                .set("type", rule.type)
                .set("database", array_text(rule.databases))
                .set("user_name", array_text(rule.users));
            if (!rule.address.empty()) row.set("address", rule.address);
            if (!rule.netmask.empty()) row.set("netmask", rule.netmask);
            row.set("auth_method", rule.method);
            if (!rule.options.empty()) row.set("options", array_text(rule.options));
        } else {
            row.set("error", rule.error);
        }
        TRY(row.emit());
    }
    return {};
}

}  // namespace aerolith
