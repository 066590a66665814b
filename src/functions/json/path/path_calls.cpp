#include "functions/json/path/path_calls.h"

#include "functions/json/to_json.h"

namespace aerolith {
namespace {

/// Returns a PASSING value of a date/time type as a PathDateTime, so that it keeps its type. Returns nullopt for other
/// values.
std::optional<PathDateTime> passed_moment(const Vector& values, std::size_t row) {
    if (values.is_null(row)) return std::nullopt;
    const Datum datum = values.at(row);
    switch (const Oid type = values.type().oid) {
        case type_oid::kDate:
            return PathDateTime{type, datum.as<std::int32_t>()};
        case type_oid::kTime:
        case type_oid::kTimestamp:
        case type_oid::kTimestamptz:
            return PathDateTime{type, datum.as<std::int64_t>()};
        case type_oid::kTimetz:
            return PathDateTime{type, datum.as<Interval>().microseconds,
                                -datum.as<Interval>().days};
        default:
            return std::nullopt;
    }
}

}  // namespace

PathCalls::PathCalls(EvalContext& context, std::span<const Vector> arguments, bool with_zones)
    : PathCalls(context, arguments[1], {}, arguments.subspan(2), true) {
    options_ = {.silent = true, .with_zones = with_zones};
}

PathCalls::PathCalls(EvalContext& context, const Vector& path, std::span<const std::string> names,
                     std::span<const Vector> values, bool silent)
    : context_(context),
      paths_(path),
      names_(names),
      values_(values),
      is_constant_(path.is_constant() && std::ranges::all_of(values, &Vector::is_constant)),
      options_{.silent = silent, .with_zones = true, .passed = std::span<const PathVariable>()} {}

Status PathCalls::prepare(std::size_t row) {
    if (!path_ || !paths_.is_constant())
        path_ = TRY(CompiledPath::of(paths_.at(row).as<std::string_view>()));
    if (options_.passed) {
        passed_.clear();
        passed_bytes_.assign(names_.size(), {});
        for (std::size_t i = 0; i < names_.size(); ++i) {
            const std::optional<PathDateTime> moment = passed_moment(values_[i], row);
            if (!moment)
                encode_jsonb(TRY(tree_of(context_.format(), values_[i], row)), passed_bytes_[i]);
            passed_.push_back(
                {names_[i], moment ? PathItem(*moment) : PathItem(JsonbView(passed_bytes_[i]))});
        }
        options_.passed = passed_;
    } else if (!values_.empty()) {
        options_.variables = values_[0].at(row).as<std::string_view>();
        options_.silent = values_[1].at(row).as<bool>();
    }
    evaluator_.emplace(context_, *path_, options_);
    return {};
}

bool is_part_of(std::string_view bytes, JsonbView document) {
    const std::less<const char*> before;
    return !before(bytes.data(), document.bytes().begin()) &&
           before(bytes.data(), document.bytes().end());
}

std::string_view keep_item(const PathItem& item, JsonbView document, Vector& out) {
    if (is_part_of(item.bytes, document)) return item.bytes;
    std::string bytes;
    append_item(item, bytes);
    return out.copy_bytes(bytes);
}

}  // namespace aerolith
