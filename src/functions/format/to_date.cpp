#include "functions/families.h"
#include "functions/format/template_cache.h"
#include "functions/format/template_reader.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/datetime/calendar.h"
#include "types/datetime/datetime_text.h"
#include "types/datetime/zone.h"

namespace aerolith {
namespace {

Result<TemplateDateTime> read_template(EvalContext& context, std::string_view text,
                                       std::string_view format) {
    return read_by_template(
        text, *TRY(cached_template<std::vector<TemplatePart>>(format, parse_date_template)),
        context.format().abbreviations);
}

Result<std::int32_t> to_date(EvalContext& context, std::string_view text, std::string_view format) {
    DayAndTime placed = TRY(resolve_datetime(TRY(read_template(context, text, format)), text));
    if (!is_valid_date(placed.days))
        return error(SqlState::kDatetimeFieldOverflow, "date out of range: \"{}\"", text);
    return static_cast<std::int32_t>(placed.days);
}

Result<std::int64_t> to_timestamp(EvalContext& context, std::string_view text,
                                  std::string_view format) {
    TemplateDateTime read = TRY(read_template(context, text, format));
    DayAndTime placed = TRY(resolve_datetime(read, text));
    if (std::abs(placed.days) > kTimestampEnd / kMicrosPerDay)
        return Error(SqlState::kDatetimeFieldOverflow, "timestamp out of range");
    std::int64_t local = placed.days * kMicrosPerDay + placed.time;
    std::int64_t moment = 0;
    if (read.has_zone) {
        std::int64_t offset = (read.zone_hours * 60 + read.zone_minutes) * kMicrosPerMinute;
        moment = local - (read.zone_negative ? -offset : offset);
    } else {
        moment = session_zone(context.format()).to_utc(local);
    }
    if (!is_valid_timestamp(moment))
        return Error(SqlState::kDatetimeFieldOverflow, "timestamp out of range");
    return round_to_precision(moment, read.precision);
}

constexpr FunctionSpec kDatetimeReaders[] = {
    format_dependent(function(1780, "to_date(text, text) -> date", vectorise<to_date>,
                              "Parses a date according to a template.",
                              {"SELECT to_date('05 Dec 2000', 'DD Mon YYYY')", "2000-12-05"})),
    format_dependent(function(
        1778, "to_timestamp(text, text) -> timestamp with time zone", vectorise<to_timestamp>,
        "Parses a timestamp according to a template; the default time zone is the session's.")),
};

}  // namespace

std::span<const FunctionSpec> datetime_reader_functions() {
    return kDatetimeReaders;
}

}  // namespace aerolith
