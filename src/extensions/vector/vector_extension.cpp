#include "extensions/support/definitions.h"
#include "extensions/vector/distances.h"
#include "extensions/vector/embedding.h"
#include "extensions/vector/index_classes.h"
#include "types/array/array.h"
#include "types/bits/bits.h"
#include "types/floating/floating.h"

namespace aerolith {
namespace embedding {
namespace {

Error out_of_range(std::string_view how) {
    return error(SqlState::kNumericValueOutOfRange, "value out of range: {}", how);
}

std::int32_t dimensions(std::string_view value) {
    return static_cast<std::int32_t>(Embedding(value).dimensions);
}

double norm(std::string_view value) {
    const Embedding from(value);
    double squares = 0;
    for (const double element : from.values) squares += element * element;
    return std::sqrt(squares);
}

Status normalize(std::string_view value, std::string& out) {
    Embedding result(value);
    const double length = norm(value);
    for (float& element : result.values)
        element = length > 0 ? static_cast<float>(element / length) : 0;
    return result.store(out);
}

void quantize(std::string_view value, std::string& out) {
    const Embedding from(value);
    Bits signs(from.dimensions);
    for (std::size_t i = 0; i < from.dimensions; ++i) signs.set(i, from.values[i] > 0);
    signs.store(out);
}

Status subvector(std::string_view value, std::int32_t start, std::int32_t count, std::string& out) {
    const Embedding from(value);
    const std::int64_t first = std::max(start, 1) - 1;
    const auto end =
        std::min<std::int64_t>(std::int64_t{start} - 1 + count, std::ssize(from.values));
    TRY(check_dimensions(from.kind, end - first));
    Embedding result(from.kind, static_cast<std::size_t>(end - first));
    result.values.assign(from.values.begin() + first, from.values.begin() + end);
    return result.store(out);
}

Status concatenate(std::string_view left, std::string_view right, std::string& out) {
    Embedding result(left);
    const Embedding more(right);
    result.values.insert(result.values.end(), more.values.begin(), more.values.end());
    result.dimensions += more.dimensions;
    return result.store(out);
}

template <char op>
Status arithmetic(std::string_view left, std::string_view right, std::string& out) {
    Embedding result(left);
    const Embedding other(right);
    TRY(result.check_same_dimensions(other));
    for (std::size_t i = 0; i < result.dimensions; ++i) {
        const float a = result.values[i], b = other.values[i];
        const float element = result.rounded(op == '+' ? a + b : op == '-' ? a - b : a * b);
        if (std::isinf(element)) return out_of_range("overflow");
        if (op == '*' && element == 0 && a != 0 && b != 0) return out_of_range("underflow");
        result.values[i] = element;
    }
    return result.store(out);
}

template <Kind kind>
Status convert(std::string_view value, std::int32_t typmod, bool, std::string& out) {
    Embedding result(value);
    result.kind = kind;
    return result.store(out, typmod);
}

Result<float> as_float(const TypeInfo& type, Datum value) {
    if (type.oid == type_oid::kFloat4) return value.as<float>();
    if (type.oid == type_oid::kFloat8) return static_cast<float>(value.as<double>());
    return parse_float<float>(printed_text(type.oid, value, FormatSettings()));
}

template <Kind kind>
Status from_array(std::string_view value, std::int32_t typmod, bool, std::string& out) {
    const ArrayView array(value);
    if (array.dimension_count() > 1) return Error(SqlState::kDataException, "array must be 1-D");
    TRY(check_dimensions(kind, static_cast<std::int64_t>(array.size())));
    Embedding result(kind, array.size());
    for (auto element = array.elements(); element.next();) {
        if (element.is_null())
            return Error(SqlState::kNullValueNotAllowed, "array must not contain nulls");
        result.values.push_back(TRY(as_float(array.element_info(), element.datum())));
    }
    return result.store(out, typmod);
}

void to_array(std::string_view value, std::int32_t, bool, std::string& out) {
    const Embedding from(value);
    ArrayBuilder array(type_oid::kFloat4);
    for (const float element : from.values) array.add(Datum::of(element));
    array.finish(out);
}

/// Decodes the state of avg(): the number of rows, followed by the sum of each dimension.
Result<std::vector<double>> average_state(std::string_view value) {
    const ArrayView array(value);
    std::vector<double> state;
    for (auto element = array.elements(); element.next() && !element.is_null();)
        state.push_back(element.datum().as<double>());
    if (array.dimension_count() == 1 && state.size() == array.size()) return state;
    return Error(SqlState::kInvalidParameterValue,
                 "the state of a vector average must be a one-dimensional array without nulls");
}

Status add_states(std::vector<double> sums, std::vector<double> more, std::string& out) {
    if (sums.size() == 1) sums.resize(more.size());
    if (more.size() == 1) more.resize(sums.size());
    if (sums.size() != more.size())
        return error(SqlState::kDataException, "expected {} dimensions, not {}", sums.size() - 1,
                     more.size() - 1);
    ArrayBuilder array(type_oid::kFloat8);
    for (std::size_t i = 0; i < sums.size(); ++i) {
        if (std::isinf(sums[i] += more[i])) return out_of_range("overflow");
        array.add(Datum::of(sums[i]));
    }
    array.finish(out);
    return {};
}

Status accumulate(std::string_view state, std::string_view value, std::string& out) {
    const Embedding from(value);
    std::vector<double> one_row{1};
    one_row.insert(one_row.end(), from.values.begin(), from.values.end());
    std::vector<double> sums = TRY(average_state(state));
    return add_states(std::move(sums), std::move(one_row), out);
}

Status combine(std::string_view left, std::string_view right, std::string& out) {
    std::vector<double> sums = TRY(average_state(left)), more = TRY(average_state(right));
    return add_states(std::move(sums), std::move(more), out);
}

template <Kind kind>
Result<bool> average(std::string_view value, std::string& out) {
    const std::vector<double> state = TRY(average_state(value));
    if (state[0] == 0) return false;
    Embedding result(kind, state.size() - 1);
    for (std::size_t i = 1; i < state.size(); ++i)
        result.values.push_back(static_cast<float>(state[i] / state[0]));
    TRY(result.store(out));
    return true;
}

/// Adds the members for one of the three types to the extension. In a declaration, {0} stands for that type.
class TypeMembers {
  public:
    TypeMembers(Kind kind, BuiltInExtension& extension)
        : kind_(kind), type_(name_of(kind)), extension_(extension) {}

    void add_common(void (*describe_type)(TypeInfo&), ScalarKernel from_embedding,
                    ScalarKernel from_numbers) {
        extension_.types.push_back({type_, describe_type});
        add("l1_distance({0}, {0}) -> float8", vectorise<l1_distance>, "<+>");
        add("l2_distance({0}, {0}) -> float8", vectorise<l2_distance>, "<->");
        add("cosine_distance({0}, {0}) -> float8", vectorise<cosine_distance>, "<=>");
        add("inner_product({0}, {0}) -> float8", vectorise<inner_product>);
        add("{0}_negative_inner_product({0}, {0}) -> float8", vectorise<negative_inner_product>,
            "<#>");
        add("{0}_l2_squared_distance({0}, {0}) -> float8", vectorise<l2_squared_distance>);
        add(kind_ == Kind::kVector ? "vector_norm({0}) -> float8" : "l2_norm({0}) -> float8",
            vectorise<norm>);
        add("l2_normalize({0}) -> {0}", vectorise<normalize>);
        add("{0}_send({0}) -> bytea", send_kernel);
        add("{0}({0}, int4, bool) -> {0}", from_embedding);
        add_comparisons(extension_, type_);
        for (const Kind source : {Kind::kVector, Kind::kHalf, Kind::kSparse})
            if (source != kind_)
                add_cast(fmt::format("{}_to_{}", name_of(source), type_), name_of(source), type_,
                         from_embedding, source < kind_);
        for (const char* array : {"int4[]", "float4[]", "float8[]", "numeric[]"})
            add_cast(fmt::format("array_to_{}", type_), array, type_, from_numbers, false);
    }

    void add_dense(ScalarKernel final_average) {
        add("vector_dims({0}) -> int4", vectorise<dimensions>);
        add("binary_quantize({0}) -> bit", vectorise<quantize>);
        add("subvector({0}, int4, int4) -> {0}", vectorise<subvector>);
        add("{0}_add({0}, {0}) -> {0}", vectorise<arithmetic<'+'>>, "+");
        add("{0}_sub({0}, {0}) -> {0}", vectorise<arithmetic<'-'>>, "-", false);
        add("{0}_mul({0}, {0}) -> {0}", vectorise<arithmetic<'*'>>, "*");
        add("{0}_concat({0}, {0}) -> {0}", vectorise<concatenate>, "||", false);
        add("{0}_spherical_distance({0}, {0}) -> float8", vectorise<spherical_distance>);
        add("{0}_accum(float8[], {0}) -> float8[]", vectorise<accumulate>);
        add("{0}_combine(float8[], float8[]) -> float8[]", vectorise<combine>);
        add("{0}_avg(float8[]) -> {0}", final_average);
        add_cast(fmt::format("{}_to_float4", type_), type_, "float4[]", vectorise<to_array>,
                 kind_ == Kind::kVector);
        extension_.script += fmt::format(
            "CREATE AGGREGATE sum({0}) (STYPE = {0}, SFUNC = {0}_add, COMBINEFUNC = {0}_add);"
            "CREATE AGGREGATE avg({0}) (STYPE = float8[], INITCOND = '{{0}}', SFUNC = {0}_accum,"
            " COMBINEFUNC = {0}_combine, FINALFUNC = {0}_avg);",
            type_);
    }

  private:
    void add(std::string_view declaration, ScalarKernel kernel, const char* op = nullptr,
             bool commutes = true) {
        extension_.functions.push_back({fmt::format(fmt::runtime(declaration), type_), kernel});
        if (op) extension_.functions.back().operators = {{op, commutes ? op : ""}};
    }
    void add_cast(const std::string& function, std::string_view source, std::string_view target,
                  ScalarKernel kernel, bool is_implicit) {
        const std::string signature = fmt::format("{}({}, int4, bool)", function, source);
        add(fmt::format("{} -> {}", signature, target), kernel);
        extension_.script +=
            fmt::format("CREATE CAST ({} AS {}) WITH FUNCTION {} AS {};", source, target, signature,
                        is_implicit ? "IMPLICIT" : "ASSIGNMENT");
    }

    const Kind kind_;
    const std::string_view type_;
    BuiltInExtension& extension_;
};

template <Kind kind>
void add_type(BuiltInExtension& extension, std::string_view operator_class) {
    TypeMembers members(kind, extension);
    members.add_common(describe<kind>, vectorise<convert<kind>>, vectorise<from_array<kind>>);
    if constexpr (kind != Kind::kSparse) members.add_dense(vectorise<average<kind>>);
    extension.operator_classes.push_back(ordered_class(operator_class, "btree", name_of(kind)));
}

}  // namespace
}  // namespace embedding

BuiltInExtension vector_extension() {
    using enum embedding::Kind;
    BuiltInExtension extension{"vector", "0.8.1", "vector data types, distances and indexes",
                               false};
    extension.functions = {
        {"hamming_distance(bit, bit) -> float8",
         vectorise<embedding::hamming_distance>,
         {{"<~>", "<~>"}}},
        {"jaccard_distance(bit, bit) -> float8",
         vectorise<embedding::jaccard_distance>,
         {{"<%>", "<%>"}}},
    };
    embedding::add_type<kVector>(extension, "vector_ops");
    embedding::add_type<kHalf>(extension, "halfvec_ops");
    embedding::add_type<kSparse>(extension, "sparsevec_ops");
    embedding::add_index_classes(extension.operator_classes);
    return extension;
}

}  // namespace aerolith
