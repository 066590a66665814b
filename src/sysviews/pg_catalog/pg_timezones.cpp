#include "session/system_view_context.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "types/datetime/zone.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

std::string interval_of(std::int32_t seconds) {
    return fmt::format("{} seconds", seconds);
}

}  // namespace

Status produce_pg_timezone_names(SystemViewContext& context, RowBuilder& row) {
    const std::int64_t now = context.session.eval().transaction_time();
    for (const ZoneOffsetInfo& zone : zones_at(now)) {
        row.set("name", zone.name)
            .set("abbrev", zone.abbreviation)
            .set("utc_offset", interval_of(zone.seconds));
        TRY(row.set("is_dst", zone.is_daylight_saving).emit());
    }
    return {};
}

Status produce_pg_timezone_abbrevs(SystemViewContext& context, RowBuilder& row) {
    const std::int64_t now = context.session.eval().transaction_time();
    for (const ZoneOffsetInfo& zone :
         abbreviations_at(now, context.session.format().abbreviations)) {
        row.set("abbrev", zone.abbreviation).set("utc_offset", interval_of(zone.seconds));
        TRY(row.set("is_dst", zone.is_daylight_saving).emit());
    }
    return {};
}

}  // namespace aerolith
