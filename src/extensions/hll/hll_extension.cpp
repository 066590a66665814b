// The hll extension (github.com/citusdata/postgresql-hll): HyperLogLog sets as a type.
#include <murmurhash.h>

#include "extensions/hll/hll.h"
#include "extensions/support/aggregates.h"
#include "extensions/support/definitions.h"
#include "types/behaviours.h"

namespace aerolith {
namespace hll {
namespace {

using Bytes = std::string_view;

Status check_typmod(Bytes value, std::int32_t typmod) {
    Arena arena(256);
    const Set set = TRY(Set::decode(value, arena));
    return typmod < 0 ? Status() : Parameters::of_typmod(typmod).check_same(set.parameters);
}

Status from_bytes(Bytes value, std::string& out) {
    out += value;
    return check_typmod(value, -1);
}

void describe_set(TypeInfo& type) {
    describe_bytea(type);
    type.compare = nullptr;
    type.hash = nullptr;
    type.encode_key = nullptr;
    type.parse = [](Bytes text, std::int32_t typmod, const FormatSettings& settings,
                    std::string& bytes) -> Result<Datum> {
        const std::size_t start = bytes.size();
        TRY(type_info(type_oid::kBytea).parse(text, -1, settings, bytes));
        TRY(check_typmod(Bytes(bytes).substr(start), typmod));
        return Datum();
    };
    type.apply_typmod = [](Datum value, std::int32_t typmod, bool,
                           std::string& bytes) -> Result<Datum> {
        TRY(check_typmod(value.as<Bytes>(), typmod));
        bytes += value.as<Bytes>();
        return Datum();
    };
    type.receive = [](Bytes wire, std::int32_t typmod, std::string& bytes) -> Result<Datum> {
        TRY(check_typmod(wire, typmod));
        bytes += wire;
        return Datum();
    };
    type.parse_typmod = [](std::span<const std::int32_t> numbers) -> Result<std::int32_t> {
        if (numbers.size() > 4)
            return Error(SqlState::kInvalidParameterValue, "invalid number of type modifiers");
        const Parameters usual;
        const auto at = [&](std::size_t i, std::int64_t otherwise) {
            return i < numbers.size() ? numbers[i] : static_cast<std::int32_t>(otherwise);
        };
        const Parameters given{at(0, usual.log2m), at(1, usual.register_width),
                               at(2, usual.explicit_threshold), at(3, usual.sparse)};
        TRY(given.check());
        return given.typmod();
    };
    type.print_typmod = [](std::int32_t typmod) {
        const Parameters given = Parameters::of_typmod(typmod);
        return fmt::format("({},{},{},{})", given.log2m, given.register_width,
                           given.explicit_threshold, given.sparse);
    };
}

// An hll_hashval is stored as eight little-endian bytes.
std::int64_t hash_of(Bytes value) {
    return value.size() == sizeof(std::int64_t) ? load_little<std::int64_t>(value.data()) : 0;
}
template <class Integer>
void to_hashval(Integer hash, std::string& out) {
    append_little(out, std::int64_t{hash});
}

void describe_hashval(TypeInfo& type) {
    type.parse = [](Bytes text, std::int32_t, const FormatSettings& settings,
                    std::string& bytes) -> Result<Datum> {
        to_hashval(TRY(parse_typed(text, {type_oid::kInt8}, settings)).as<std::int64_t>(), bytes);
        return Datum();
    };
    type.print = [](Datum value, const FormatSettings&, std::string& out) {
        out += std::to_string(hash_of(value.as<Bytes>()));
    };
    type.send = [](Datum value, std::string& out) {
        append_big(out, static_cast<std::uint64_t>(hash_of(value.as<Bytes>())));
    };
    type.receive = [](Bytes wire, std::int32_t, std::string& bytes) -> Result<Datum> {
        to_hashval(TRY(type_info(type_oid::kInt8).receive(wire, -1, bytes)).as<std::int64_t>(),
                   bytes);
        return Datum();
    };
}

template <class T>
void murmur(T value, std::int32_t seed, std::string& out) {
    std::uint64_t halves[2];
    if constexpr (std::is_same_v<T, Bytes>)
        lmmh_x64_128(value.data(), static_cast<unsigned>(value.size()),
                     static_cast<std::uint32_t>(seed), halves);
    else
        lmmh_x64_128(&value, sizeof value, static_cast<std::uint32_t>(seed), halves);
    append_little(out, halves[0]);
}

/// Gives the same hash as in PostgreSQL if the value is stored as there: a string, a UUID or a number of a fixed size.
Result<Value> hash_any(EvalContext&, std::span<const Value> arguments) {
    std::string hash;
    dispatch_physical(physical_of_type(arguments[0].type().oid), [&]<class T>() {
        murmur(arguments[0].as<T>(), arguments[1].as<std::int32_t>(), hash);
    });
    return Value::of<Bytes>({type_oid::kBytea}, hash);
}

/// `given` are the leading parameters; NULL keeps the default.
Result<Set> new_set(std::span<const Value> given) {
    Parameters parameters;
    const auto take = [&](std::size_t i, auto& parameter) {
        if (i < given.size() && !given[i].is_null())
            parameter = given[i].as<std::remove_reference_t<decltype(parameter)>>();
    };
    take(0, parameters.log2m), take(1, parameters.register_width),
        take(2, parameters.explicit_threshold), take(3, parameters.sparse);
    TRY(parameters.check());
    return Set::empty(parameters);
}

Result<Value> empty_set(EvalContext&, std::span<const Value> arguments) {
    std::string bytes;
    TRY(new_set(arguments)).encode(bytes);
    return Value::of<Bytes>({type_oid::kBytea}, bytes);
}

Status add_hash(Bytes value, Bytes hash, std::string& out) {
    Arena arena;
    Set set = TRY(Set::decode(value, arena));
    set.sketch.add(hash_of(hash), arena);
    set.encode(out);
    return {};
}

Status unite(Bytes left, Bytes right, std::string& out) {
    Arena arena;
    Set set = TRY(Set::decode(left, arena));
    TRY(set.unite(TRY(Set::decode(right, arena)), arena));
    set.encode(out);
    return {};
}

Result<std::optional<double>> cardinality(Bytes value) {
    Arena arena;
    return TRY(Set::decode(value, arena)).cardinality();
}

Status print_set(Bytes value, std::string& out) {
    Arena arena;
    out += TRY(Set::decode(value, arena)).describe();
    return {};
}

template <auto field>
Result<std::int32_t> parameter(Bytes value) {
    Arena arena;
    return TRY(Set::decode(value, arena)).parameters.*field;
}

template <bool is_effective>
Result<std::int64_t> threshold(Bytes value) {
    Arena arena;
    const Parameters parameters = TRY(Set::decode(value, arena)).parameters;
    return is_effective ? parameters.max_exact() : parameters.explicit_threshold;
}

template <int shift>
Result<std::int32_t> header_nibble(Bytes value) {
    TRY(check_typmod(value, -1));
    return value[0] >> shift & 15;
}

template <bool is_equal>
bool compare_bytes(Bytes left, Bytes right) {
    return (left == right) == is_equal;
}

/// The state of hll_add_agg or, if `unites`, of hll_union_agg.
template <bool unites>
struct SetState {
    bool has_set = false;
    Set set;

    Status add(std::span<const Vector> arguments, std::size_t row, Arena& arena) {
        if (!unites && !has_set) {
            std::vector<Value> given;
            for (const Vector& argument : arguments.subspan(1))
                given.push_back(argument.value(row));
            set = TRY(new_set(given));
            has_set = true;
        }
        if (arguments[0].is_null(row)) return {};
        const auto value = arguments[0].at(row).as<Bytes>();
        if (!unites) return set.sketch.add(hash_of(value), arena), Status();
        Arena temporary;
        return merge({true, TRY(Set::decode(value, temporary))}, arena);
    }
    Status merge(const SetState& other, Arena& arena) {
        if (!other.has_set) return {};
        if (!std::exchange(has_set, true)) set = Set::empty(other.set.parameters);
        return set.unite(other.set, arena);
    }
    void finish(Vector& out, std::size_t row) const {
        if (!has_set) return out.set_null(row);
        std::string bytes;
        set.encode(bytes);
        out.set(row, Datum::of<Bytes>(bytes));
    }
    void fields(auto& archive) { archive(has_set, set); }
};

}  // namespace
}  // namespace hll

BuiltInExtension hll_extension() {
    using namespace hll;
    BuiltInExtension extension{"hll", "2.17", "type for storing hyperloglog data"};
    extension.types = {{"hll", hll::describe_set}, {"hll_hashval", describe_hashval}};
    extension.functions = {
        {"hll(bytea) -> hll", vectorise<hll::from_bytes>},
        {"hll_hashval(int8) -> hll_hashval", vectorise<to_hashval<std::int64_t>>},
        {"hll_hashval_int4(int4) -> hll_hashval", vectorise<to_hashval<std::int32_t>>},
        {"hll_hash_boolean(bool, int4 = 0) -> hll_hashval", vectorise<murmur<bool>>},
        {"hll_hash_smallint(int2, int4 = 0) -> hll_hashval", vectorise<murmur<std::int16_t>>},
        {"hll_hash_integer(int4, int4 = 0) -> hll_hashval", vectorise<murmur<std::int32_t>>},
        {"hll_hash_bigint(int8, int4 = 0) -> hll_hashval", vectorise<murmur<std::int64_t>>},
        {"hll_hash_bytea(bytea, int4 = 0) -> hll_hashval", vectorise<murmur<hll::Bytes>>},
        {"hll_hash_text(text, int4 = 0) -> hll_hashval", vectorise<murmur<hll::Bytes>>},
        {"hll_hash_any(anyelement, int4 = 0) -> hll_hashval", by_row<hll::hash_any>},
        {"hll_cardinality(hll) -> float8", vectorise<hll::cardinality>, {{"#"}}},
        {"hll_union(hll, hll) -> hll", vectorise<hll::unite>, {{"||"}}},
        {"hll_add(hll, hll_hashval) -> hll", vectorise<add_hash>, {{"||"}}},
        {"hll_add_rev(hll_hashval, hll) -> hll", commuted<vectorise<add_hash>>, {{"||"}}},
        {"hll_print(hll) -> text", vectorise<print_set>},
        {"hll_send(hll) -> bytea", send_kernel},
        {"hll_schema_version(hll) -> int4", vectorise<header_nibble<4>>},
        {"hll_type(hll) -> int4", vectorise<header_nibble<0>>},
        {"hll_log2m(hll) -> int4", vectorise<hll::parameter<&Parameters::log2m>>},
        {"hll_regwidth(hll) -> int4", vectorise<hll::parameter<&Parameters::register_width>>},
        {"hll_sparseon(hll) -> int4", vectorise<hll::parameter<&Parameters::sparse>>},
        {"hll_specified_expthresh(hll) -> int8", vectorise<hll::threshold<false>>},
        {"hll_effective_expthresh(hll) -> int8", vectorise<hll::threshold<true>>},
        native_aggregate<SetState<true>>("hll_union_agg(hll) -> hll"),
    };
    for (const std::string_view type : {"hll", "hll_hashval"}) {
        extension.functions.push_back({fmt::format("{0}_eq({0}, {0}) -> bool", type),
                                       vectorise<hll::compare_bytes<true>>,
                                       {{"=", "=", "<>", "eq"}}});
        extension.functions.push_back({fmt::format("{0}_ne({0}, {0}) -> bool", type),
                                       vectorise<hll::compare_bytes<false>>,
                                       {{"<>", "<>", "=", "neq"}}});
    }
    for (const std::string_view given :
         {"", "int4", "int4, int4", "int4, int4, int8", "int4, int4, int8, int4"}) {
        extension.functions.push_back(
            {fmt::format("hll_empty({}) -> hll", given), by_row<empty_set>});
        extension.functions.push_back(native_aggregate<SetState<false>>(
            fmt::format("hll_add_agg(hll_hashval{}{}) -> hll", given.empty() ? "" : ", ", given)));
    }
    extension.script = R"(
        CREATE CAST (bytea AS hll) WITH FUNCTION hll(bytea);
        CREATE CAST (int8 AS hll_hashval) WITH FUNCTION hll_hashval(int8);
        CREATE CAST (int4 AS hll_hashval) WITH FUNCTION hll_hashval_int4(int4);
        CREATE FUNCTION hll_expthresh(hll, OUT specified int8, OUT effective int8) IMMUTABLE STRICT PARALLEL SAFE
            BEGIN ATOMIC SELECT hll_specified_expthresh($1), hll_effective_expthresh($1); END;)";
    return extension;
}

}  // namespace aerolith
