#include "functions/json/path/item.h"

#include "types/datetime/datetime_text.h"
#include "types/type_info.h"

namespace aerolith {

namespace {

constexpr std::int64_t utc_of_day(const PathDateTime& moment) {
    return moment.value - moment.zone * kMicrosPerSecond;
}

/// Ranks types in the order of implicit promotion: date, timestamp, timestamptz; and time, timetz.
int rank(Oid type) {
    switch (type) {
        case type_oid::kDate:
            return 0;
        case type_oid::kTimestamp:
            return 1;
        case type_oid::kTimestamptz:
            return 2;
        case type_oid::kTime:
            return 3;
        default:
            return 4;
    }
}

template <class T>
int order_of(T left, T right) {
    return left < right ? -1 : left > right;
}

}  // namespace

std::string_view datetime_type_name(Oid type) {
    return type_info(type).name;
}

Result<PathDateTime> zoned(const PathDateTime& moment, Oid type, const FormatSettings* zones) {
    if (!zones) {
        return error(SqlState::kFeatureNotSupported,
                     "cannot convert value from {} to {} without time zone usage",
                     datetime_type_name(moment.type), datetime_type_name(type))
            .hint("Use *_tz() function for time zone support.");
    }
    Zone zone = session_zone(*zones);
    if (moment.type == type_oid::kTime)
        return PathDateTime{type, moment.value, zone.offset_at(zones->now)};
    std::int64_t local =
        moment.type == type_oid::kDate ? moment.value * kMicrosPerDay : moment.value;
    std::int64_t utc = zone.to_utc(local);
    return PathDateTime{type, utc, zone.offset_at(utc)};
}

Result<std::optional<int>> compare_path_datetimes(const PathDateTime& left,
                                                  const PathDateTime& right,
                                                  const FormatSettings* zones) {
    if (rank(left.type) > rank(right.type)) {
        auto order = TRY(compare_path_datetimes(right, left, zones));
        return order ? std::optional(-*order) : std::nullopt;
    }
    bool left_is_time = rank(left.type) >= rank(type_oid::kTime);
    if (left_is_time != (rank(right.type) >= rank(type_oid::kTime))) return std::optional<int>();
    if (left.type == right.type) {
        if (left.type != type_oid::kTimetz) return std::optional(order_of(left.value, right.value));
        int order = order_of(utc_of_day(left), utc_of_day(right));
        return std::optional(order ? order : order_of(right.zone, left.zone));
    }
    // The range of date extends beyond that of timestamp.
    if (left.type == type_oid::kDate && left.value >= kTimestampEnd / kMicrosPerDay)
        return std::optional(1);
    if (right.type == type_oid::kTimestamp)
        return std::optional(order_of(left.value * kMicrosPerDay, right.value));
    return compare_path_datetimes(TRY(zoned(left, right.type, zones)), right, zones);
}

std::string path_datetime_text(const PathDateTime& moment) {
    std::string text;
    FormatSettings iso;
    std::int64_t zone = moment.zone * kMicrosPerSecond;
    switch (moment.type) {
        case type_oid::kDate:
            print_date(static_cast<std::int32_t>(moment.value), iso, text);
            return text;
        case type_oid::kTime:
        case type_oid::kTimetz:
            print_time_of_day(moment.value, text);
            break;
        default:
            print_timestamp(moment.value + zone, iso, text);
            text[text.find(' ')] = 'T';
    }
    if (moment.type == type_oid::kTime || moment.type == type_oid::kTimestamp) return text;
    std::string offset;
    print_offset(moment.zone, offset);
    if (offset.find(':') == offset.npos) offset += ":00";
    std::size_t era = text.find(" BC");
    text.insert(era == text.npos ? text.size() : era, offset);
    return text;
}

std::string_view path_type_name(const PathItem& item) {
    return item.is_datetime() ? type_info(item.moment.type).sql_name
                              : json_kind_name(item.json().kind());
}

void append_item(const PathItem& item, std::string& out) {
    if (!item.is_datetime()) {
        out += item.bytes;
        return;
    }
    out += static_cast<char>(JsonKind::kString);
    out += path_datetime_text(item.moment);
}

void append_items(const PathSequence& found, std::string& out) {
    std::vector<std::string> texts;
    boost::container::small_vector<JsonbView, 16> items;
    texts.reserve(static_cast<std::size_t>(std::ranges::count_if(found, &PathItem::is_datetime)));
    for (const PathItem& item : found) {
        if (item.is_datetime()) append_item(item, texts.emplace_back());
        items.push_back(item.is_datetime() ? JsonbView(texts.back()) : item.json());
    }
    encode_jsonb_array({items.data(), items.size()}, out);
}

}  // namespace aerolith
