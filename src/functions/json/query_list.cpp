#include "functions/families.h"
#include "functions/json/path/path_calls.h"
#include "functions/json/populate.h"
#include "functions/json/query_call.h"
#include "functions/json/query_options.h"
#include "functions/json/to_json.h"
#include "functions/spec.h"
#include "types/text/unicode_text.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

using Behavior = JsonQueryOptions::Behavior;
using Wrapper = JsonQueryOptions::Wrapper;
using Bytes = std::string_view;

enum class Ask { kExists, kValue, kQuery };

/// Evaluates JSON_EXISTS, JSON_VALUE or JSON_QUERY for a batch. The arguments are the document, the path, the options,
/// the PASSING values and the DEFAULT expressions.
template <Ask ask>
class JsonQueryCall {
  public:
    JsonQueryCall(EvalContext& context, std::span<const Vector> arguments, Vector& out,
                  const JsonDefault* compute_default = nullptr)
        : context_(context),
          compute_default_(compute_default),
          arguments_(arguments),
          out_(out),
          type_(out.type()),
          base_(base_type(type_)),
          info_(type_info(base_.oid)),
          options_(JsonQueryOptions::parse(arguments[2].at(0).as<Bytes>())),
          path_(context, arguments[1], options_.names, arguments.subspan(3, options_.names.size()),
                options_.on_error != Behavior::kError) {}

    Status run(std::size_t count) {
        const VectorView documents = arguments_[0].view(), paths = arguments_[1].view();
        for (row_ = 0; row_ < count; ++row_) {
            if (!documents.is_null(row_) && !paths.is_null(row_))
                TRY(answer(JsonbView(documents.get<Bytes>(row_))));
            else if (options_.column.empty())
                TRY(or_on_error(set(Value::null(type_))));
            else
                out_.set_null(row_);
        }
        return {};
    }

  private:
    Status answer(JsonbView document) {
        PathEvaluator& path = *TRY(path_.of_row(row_));
        const PathOutcome outcome =
            TRY(ask == Ask::kExists ? path.exists(document) : path.query(document, found_));
        if (outcome == PathOutcome::kError) return fall_back(false);
        if (ask == Ask::kExists) return or_on_error(set_truth(outcome == PathOutcome::kFound));
        if (!found_.empty()) return or_on_error(ask == Ask::kValue ? set_scalar() : set_wrapped());
        if (options_.on_empty != Behavior::kError) return fall_back(true);
        return error(
            SqlState::kNoSqlJsonItem, "no SQL/JSON item found for specified path{}",
            options_.column.empty() ? "" : fmt::format(" of column \"{}\"", options_.column));
    }
    Status or_on_error(Status done) {
        if (done.ok() || !path_.is_silent() || !is_conversion_error(done.error())) return done;
        return fall_back(false);
    }
    /// Applies the ON EMPTY or ON ERROR behavior.
    Status fall_back(bool is_empty) {
        const Behavior behavior = is_empty ? options_.on_empty : options_.on_error;
        Status done = behavior == Behavior::kDefault ? set_default(TRY(default_value(is_empty)))
                                                     : behave(behavior);
        if (done.ok() || !path_.is_silent() || !is_conversion_error(done.error())) return done;
        return error(SqlState::kDatatypeMismatch,
                     "could not coerce ON {} expression ({}) to the RETURNING type",
                     is_empty ? "EMPTY" : "ERROR", JsonQueryOptions::words(behavior))
            .detail(std::string(done.error().message()));
    }
    Status behave(Behavior behavior) {
        if (behavior == Behavior::kNull) return set(Value::null(type_));
        if (ask == Ask::kExists) return set_truth(behavior == Behavior::kTrue);
        std::string empty;
        encode_jsonb(behavior == Behavior::kEmptyArray ? JsonTree::array() : JsonTree::object(),
                     empty);
        return set_json(JsonbView(empty));
    }
    Result<Value> default_value(bool is_empty) const {
        const bool is_second = !is_empty && options_.on_empty == Behavior::kDefault;
        const std::size_t argument = 3 + options_.names.size() + is_second;
        if (compute_default_) return (*compute_default_)(argument, row_);
        return arguments_[argument].value(row_);
    }
    Status set_default(Value value) {
        if (!value.is_null() && value.type().oid == type_oid::kJsonb)
            return set_json(JsonbView(value.as<Bytes>()));
        value.set_type(type_);
        return set(value);
    }

    std::string place(std::string_view function) const {
        return options_.column.empty() ? fmt::format("in {}", function)
                                       : fmt::format("for column \"{}\"", options_.column);
    }
    Status set_scalar() {
        const PathItem& item = found_[0];
        if (found_.size() > 1 || !(item.is_datetime() || item.json().is_scalar())) {
            return error(found_.size() > 1 ? SqlState::kMoreThanOneSqlJsonItem
                                           : SqlState::kSqlJsonScalarRequired,
                         "JSON path expression {} must return single scalar item",
                         place("JSON_VALUE"));
        }
        if (item.is(JsonKind::kNull)) return set(Value::null(type_));
        if (type_.oid == type_oid::kJson || type_.oid == type_oid::kJsonb) return set_wrapped();
        if (item.is_datetime()) return set_text(moment_as_value(item.moment));
        if (type_.oid != base_.oid) return set_text(AnyJson(item.json()).text());
        if (item.is(JsonKind::kTrue)) return set_text("t");
        return set_text(item.is(JsonKind::kFalse) ? "f" : item.json().text());
    }

    /// Formats a date/time with its type's output function instead of in JSON's ISO 8601 form.
    std::string moment_as_value(const PathDateTime& moment) const {
        std::string text;
        Datum datum =
            moment.type == type_oid::kDate     ? Datum::of(static_cast<std::int32_t>(moment.value))
            : moment.type == type_oid::kTimetz ? Datum::of(Interval{moment.value, -moment.zone, 0})
                                               : Datum::of(moment.value);
        type_info(moment.type).print(datum, format(), text);
        return text;
    }

    Status set_wrapped() {
        const bool wraps = options_.wrapper == Wrapper::kAlways ||
                           (options_.wrapper == Wrapper::kConditional && found_.size() > 1);
        if (found_.size() > 1 && !wraps) {
            return error(SqlState::kMoreThanOneSqlJsonItem,
                         "JSON path expression {} must return single item when no wrapper is "
                         "requested",
                         place("JSON_QUERY"))
                .hint("Use the WITH WRAPPER clause to wrap SQL/JSON items into an array.");
        }
        std::string bytes;
        if (wraps)
            append_items(found_, bytes);
        else
            append_item(found_[0], bytes);
        return set_json(JsonbView(bytes));
    }
    Status set_json(AnyJson json) {
        if (options_.omits_quotes) return set_text(json.text());
        if (base_.oid == type_oid::kJsonb) return set(Value::of(type_, json.bytes()));
        if (base_.oid == type_oid::kBytea) {
            const std::string printed = json.json_text();
            std::string buffer;
            const Bytes unicode = TRY(unicode_of_text(printed, buffer));
            return set(Value::of<Bytes>(type_, unicode));
        }
        if (info_.kind == 'c')
            return set(
                TRY(populate_row(json, row_type_fields(info_), Value::null(type_), format())));
        if (info_.category != 'A') return set_text(json.json_text());
        if (json.kind() == JsonKind::kArray) return set(TRY(populate(json, type_, format())));
        return Error(SqlState::kInvalidTextRepresentation, "expected JSON array");
    }
    Status set_truth(bool truth) {
        if (base_.oid == type_oid::kInt4) return set_text(truth ? "1" : "0");
        return set_text(truth ? "true" : "false");
    }
    Status set_text(Bytes text) {
        if (type_.oid >= kFirstCatalogType || !info_.parse)
            return set(TRY(value_of_text(text, type_, format())));
        parsed_.clear();
        const Datum datum = TRY(info_.parse(text, type_.typmod, format(), parsed_));
        out_.set(row_, info_.result_datum(datum, parsed_));
        return {};
    }
    Status set(const Value& value) {
        TRY(check_domains(value, context_));
        out_.set_value(row_, value);
        return {};
    }
    const FormatSettings& format() const { return context_.format(); }

    EvalContext& context_;
    const JsonDefault* compute_default_;  // null if the DEFAULT values are among the arguments
    const std::span<const Vector> arguments_;
    Vector& out_;
    const Type type_, base_;
    const TypeInfo& info_;  // of base_
    const JsonQueryOptions options_;
    PathCalls path_;
    std::size_t row_ = 0;
    PathSequence found_;
    std::string parsed_;
};

template <Ask ask>
Status ask_json(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                Vector& out) {
    return count ? JsonQueryCall<ask>(context, arguments, out).run(count) : Status();
}

constexpr FunctionSpec kExists =
    on_null(internal(json_function::kExists,
                     "aerolith.json_exists(jsonb, jsonpath, internal, variadic \"any\") -> boolean",
                     ask_json<Ask::kExists>));
constexpr FunctionSpec kValue =
    on_null(internal(json_function::kValue,
                     "aerolith.json_value(jsonb, jsonpath, internal, variadic \"any\") -> \"any\"",
                     ask_json<Ask::kValue>));
constexpr FunctionSpec kQuery =
    on_null(internal(json_function::kQuery,
                     "aerolith.json_query(jsonb, jsonpath, internal, variadic \"any\") -> \"any\"",
                     ask_json<Ask::kQuery>));

constexpr FunctionSpec stable_one(FunctionSpec spec) {
    spec.oid += json_function::kStable;
    return format_dependent(spec);
}

constexpr FunctionSpec kQueryFunctions[] = {

    kExists, kValue, kQuery, stable_one(kExists), stable_one(kValue), stable_one(kQuery),
};

}  // namespace

Status call_json_query(Oid function, EvalContext& context, std::span<const Vector> arguments,
                       const JsonDefault& compute_default, std::size_t count, Vector& out) {
    if (count == 0) return {};
    if (function == json_function::kValue ||
        function == json_function::kValue + json_function::kStable)
        return JsonQueryCall<Ask::kValue>(context, arguments, out, &compute_default).run(count);
    return JsonQueryCall<Ask::kQuery>(context, arguments, out, &compute_default).run(count);
}

std::span<const FunctionSpec> json_query_functions() {
    return kQueryFunctions;
}

}  // namespace aerolith
