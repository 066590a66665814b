#include "functions/families.h"
#include "functions/json/populate.h"
#include "functions/spec.h"
#include "types/record/record.h"

// json_populate_record, json_to_record and their jsonb and set-returning variants, which convert JSON objects to rows.
namespace aerolith {
namespace {

using RowShape = std::vector<RowTypeField>;

/// Returns the fields of the rows that `function` produces for the first argument `base`.
Result<RowShape> shape_of(const Value& base, std::string_view function) {
    const TypeInfo& type = type_info(base_type(base.type()).oid);
    if (type.kind == 'c') return row_type_fields(type);
    if (type.oid != type_oid::kRecord)
        return error(SqlState::kDatatypeMismatch, "first argument of {} must be a row type",
                     function);
    if (base.is_null())
        return error(SqlState::kFeatureNotSupported,
                     "could not determine row type for result of {}", function)
            .hint(
                "Provide a non-null record argument, or call the function in the FROM clause using "
                "a column definition list.");
    RowShape shape;
    for (const RecordField& field : read_record(base.as<std::string_view>()))
        shape.push_back({std::string(field.name), {field.type}});
    return shape;
}

Status check_same_shape(const RowShape& made, const RowShape& wanted) {
    Error other(SqlState::kDatatypeMismatch,
                "function return row and query-specified return row do not match");
    if (made.size() != wanted.size())
        return std::move(other).detail(
            fmt::format("Returned row contains {} attribute{}, but query expects {}.", made.size(),
                        made.size() == 1 ? "" : "s", wanted.size()));
    for (std::size_t i = 0; i < made.size(); ++i) {
        if (made[i].type.oid == wanted[i].type.oid) continue;
        return std::move(other).detail(
            fmt::format("Returned type {} at ordinal position {}, but query expects {}.",
                        format_type(made[i].type), i + 1, format_type({wanted[i].type.oid})));
    }
    return {};
}

/// Produces the rows of one call, either as one composite value each or as the columns of the query's column definition
/// list.
class JsonRecords final : public SetSource {
  public:
    /// `arguments` is a document, or a base row followed by a document.
    JsonRecords(std::span<const Value> arguments, bool is_set)
        : base_(arguments.size() > 1 ? arguments[0] : Value::null({type_oid::kRecord})),
          json_(arguments[arguments.size() > 1]),
          is_set_(is_set),
          name_(fmt::format("{}_{}_record{}", type_info(json_.type().oid).name,
                            arguments.size() > 1 ? "populate" : "to", is_set ? "set" : "")) {}

    template <bool is_set>
    static Result<std::unique_ptr<SetSource>> open(EvalContext&, std::span<const Value> arguments) {
        return std::unique_ptr<SetSource>(std::make_unique<JsonRecords>(arguments, is_set));
    }

    void define_column(std::string_view name, Type type) override {
        columns_.push_back({std::string(name), type});
    }
    Status next(EvalContext& context, Chunk& out) override {
        if (at_ == 0) TRY(start());
        for (out.size = 0; at_ < objects_.size() && out.size < kVectorSize; ++out.size) {
            const std::vector<Value> row = TRY(row_of(objects_[at_++], context));
            for (std::size_t i = 0; i < row.size(); ++i) out.columns[i].set_value(out.size, row[i]);
        }
        return {};
    }
    Result<Value> only_row(EvalContext& context) {
        TRY(start());
        return json_.is_null() ? base_ : TRY(row_of(objects_[0], context))[0];
    }

  private:
    Status start() {
        shape_ = base_.is_null() && !columns_.empty() ? columns_ : TRY(shape_of(base_, name_));
        if (!columns_.empty()) TRY(check_same_shape(shape_, columns_));
        const AnyJson json =
            TRY(json_.is_null() ? AnyJson::of(type_oid::kJson, is_set_ ? "[]" : "{}")
                                : AnyJson::of(json_.type().oid, json_.as<std::string_view>()));
        if (is_set_ && json.kind() != JsonKind::kArray)
            return error(SqlState::kInvalidParameterValue, "cannot call {} on {}", name_,
                         json.is_jsonb()                    ? "a non-array"
                         : json.kind() == JsonKind::kObject ? "an object"
                                                            : "a scalar");
        objects_ = is_set_ ? json.elements() : std::vector{json};
        return {};
    }
    Result<std::vector<Value>> row_of(AnyJson object, EvalContext& context) const {
        if (is_set_ && object.kind() != JsonKind::kObject)
            return error(SqlState::kInvalidParameterValue,
                         "argument of {} must be an array of objects", name_);
        std::vector<Value> row;
        if (columns_.empty())
            row.push_back(TRY(populate_row(object, shape_, base_, context.format())));
        else
            row = TRY(populate_fields(object, shape_, base_, context.format()));
        for (const Value& value : row) TRY(check_domains(value, context));
        return row;
    }

    const Value base_, json_;
    const bool is_set_;
    const std::string name_;
    RowShape columns_, shape_;
    std::vector<AnyJson> objects_;
    std::size_t at_ = 0;
};

template <bool only_asks>
Status json_as_record(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                      Vector& out) {
    for (std::size_t row = 0; row < count; ++row) {
        std::vector<Value> values;
        for (const Vector& argument : arguments) values.push_back(argument.value(row));
        if (only_asks) TRY(shape_of(values[0], "jsonb_populate_record"));
        Result<Value> record = JsonRecords(values, false).only_row(context);
        if (only_asks && (record.ok() || is_conversion_error(record.error())))
            out.set_value(row, Value::boolean(record.ok()));
        else
            out.set_value(row, TRY(std::move(record)));
    }
    return {};
}

constexpr FunctionSpec record_function(Oid oid, std::string_view signature) {
    return on_null(stable(function(oid, signature, json_as_record<false>, "Converts a JSON object to a row, matching keys to column names.")));
}
template <bool is_set>
constexpr SetFunctionSpec record_source(Oid oid, std::string_view signature) {
    return {.oid = oid,
            .signature = signature,
            .summary = "Converts JSON objects to rows, matching keys to column names.",
            .volatility = Volatility::kStable,
            .nulls = Nulls::kCalled,
            .takes_definitions = true,
            .open = JsonRecords::open<is_set>};
}

constexpr FunctionSpec kJsonRecordFunctions[] = {
    record_function(3960, "json_populate_record(anyelement, json, boolean = false) -> anyelement"),
    record_function(3209, "jsonb_populate_record(anyelement, jsonb) -> anyelement"),
    record_function(3204, "json_to_record(json) -> record"),
    record_function(3490, "jsonb_to_record(jsonb) -> record"),
    on_null(stable(function(6338, "jsonb_populate_record_valid(anyelement, jsonb) -> boolean",
                            json_as_record<true>, "Tests whether jsonb_populate_record would succeed for the given JSON object."))),
};

constexpr SetFunctionSpec kJsonRecordSources[] = {
    record_source<true>(
        3961, "json_populate_recordset(anyelement, json, boolean = false) -> setof anyelement"),
    record_source<true>(3475, "jsonb_populate_recordset(anyelement, jsonb) -> setof anyelement"),
    record_source<true>(3205, "json_to_recordset(json) -> setof record"),
    record_source<true>(3491, "jsonb_to_recordset(jsonb) -> setof record"),
    // Used for the functions of the same names when they appear in FROM with a column definition list.
    record_source<false>(15233, "aerolith.json_populate_record(record, json) -> setof record"),
    record_source<false>(15234, "aerolith.jsonb_populate_record(record, jsonb) -> setof record"),
    record_source<false>(15235, "aerolith.json_to_record(json) -> setof record"),
    record_source<false>(15236, "aerolith.jsonb_to_record(jsonb) -> setof record"),
};

}  // namespace

std::span<const FunctionSpec> json_record_functions() {
    return kJsonRecordFunctions;
}
std::span<const SetFunctionSpec> json_record_set_functions() {
    return kJsonRecordSources;
}

}  // namespace aerolith
