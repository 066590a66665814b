// The tdigest extension (github.com/tvondra/tdigest): approximate percentiles and trimmed means.
#include "extensions/support/aggregates.h"
#include "extensions/support/definitions.h"
#include "extensions/tdigest/digest.h"
#include "types/array/array.h"
#include "types/behaviours.h"

namespace aerolith {
namespace tdigest {
namespace {

using Bytes = std::string_view;

void describe_digest(TypeInfo& type) {
    type.parse = [](Bytes text, std::int32_t, const FormatSettings&,
                    std::string& bytes) -> Result<Datum> {
        Arena arena;
        TRY(Digest::parse(text, arena)).encode(bytes);
        return Datum();
    };
    type.receive = [](Bytes wire, std::int32_t, std::string& bytes) -> Result<Datum> {
        Arena arena;
        TRY(Digest::decode(wire, arena)).encode(bytes);
        return Datum();
    };
    type.print = [](Datum value, const FormatSettings&, std::string& out) {
        Arena arena;
        if (const Result<Digest> digest = Digest::decode(value.as<Bytes>(), arena); digest.ok())
            digest->print(out);
    };
    type.send = [](Datum value, std::string& out) { out += value.as<Bytes>(); };
}

Value digest_value(const Digest& digest) {
    std::string bytes;
    digest.encode(bytes);
    return Value::of<Bytes>({type_oid::kBytea}, bytes);
}

/// Returns the number or the elements of the array, which must not be NULL.
Result<std::vector<double>> numbers_of(const Value& value) {
    const auto missing = [] {
        return Error(SqlState::kNullValueNotAllowed,
                     "NULL not allowed as an argument of a t-digest function");
    };
    if (value.is_null()) return missing();
    if (value.type().oid == type_oid::kFloat8) return std::vector{value.as<double>()};
    std::vector<double> numbers;
    const ArrayView array(value.as<Bytes>());
    for (auto element = array.elements(); element.next();
         numbers.push_back(element.datum().as<double>()))
        if (element.is_null()) return missing();
    return numbers;
}

Status check_fraction(double fraction, std::string_view name) {
    if (fraction >= 0 && fraction <= 1) return {};
    return error(SqlState::kInvalidParameterValue,
                 "invalid {}percentile value {:f}, should be in [0.0, 1.0]", name, fraction);
}

Status check_trimming(double low, double high) {
    TRY(check_fraction(low, "low "));
    TRY(check_fraction(high, "high "));
    if (low < high) return {};
    return error(SqlState::kInvalidParameterValue,
                 "invalid low/high percentile values {:f}/{:f}, should be low < high", low, high);
}

enum class Answer : std::uint8_t { kDigest, kPercentile, kRank, kSum, kAverage };

template <Answer answer>
std::optional<double> trimmed_answer(const Digest& digest, double low, double high) {
    const auto [sum, count] = digest.trimmed(low, high);
    if (count == 0) return std::nullopt;
    return answer == Answer::kSum ? sum : sum / static_cast<double>(count);
}

/// The arguments of an aggregate are a digest, or a value with an optional count and the compression. The parameters of the
/// answer follow, and are taken from the first row.
template <Answer answer>
struct DigestState {
    Digest digest;
    const char* parameters = nullptr;  // doubles
    std::uint32_t parameter_bytes = 0;

    Status add(std::span<const Vector> arguments, std::size_t row, Arena& arena) {
        if (arguments[0].is_null(row)) return {};
        const bool has_digests = arguments[0].physical() == Physical::kBytes;
        const bool has_counts =
            !has_digests && arguments[1].physical() == physical_of<std::int64_t>();
        if (digest.compression == 0) {
            TRY(take_parameters(arguments.subspan(has_digests ? 1 : 2 + has_counts), row, arena));
            if (!has_digests)
                TRY(digest.start(
                    arguments[1 + has_counts].is_null(row)
                        ? 0
                        : arguments[1 + has_counts].at(row).template as<std::int32_t>()));
        }
        if (!has_digests)
            return digest.add_values(
                {arguments[0].at(row).as<double>(), has_counts && !arguments[1].is_null(row)
                                                        ? arguments[1].at(row).as<std::int64_t>()
                                                        : 1},
                arena);
        Arena temporary;
        return digest.merge(TRY(Digest::decode(arguments[0].at(row).as<Bytes>(), temporary)),
                            arena);
    }

    Status take_parameters(std::span<const Vector> arguments, std::size_t row, Arena& arena) {
        std::vector<double> numbers;
        for (const Vector& argument : arguments)
            std::ranges::copy(TRY(numbers_of(argument.value(row))), std::back_inserter(numbers));
        if (answer == Answer::kPercentile)
            for (const double fraction : numbers) TRY(check_fraction(fraction, ""));
        if (answer >= Answer::kSum) TRY(check_trimming(numbers[0], numbers[1]));
        keep_parameters(
            {reinterpret_cast<const char*>(numbers.data()), numbers.size() * sizeof(double)},
            arena);
        return {};
    }
    void keep_parameters(Bytes bytes, Arena& arena) {
        parameters = arena.copy(bytes).data();
        parameter_bytes = static_cast<std::uint32_t>(bytes.size());
    }
    double parameter(std::size_t i) const {
        return load_little<double>(parameters + i * sizeof(double));
    }

    Status merge(const DigestState& other, Arena& arena) {
        if (digest.compression == 0)
            keep_parameters({other.parameters, other.parameter_bytes}, arena);
        return digest.merge(other.digest, arena);
    }

    void finish(Vector& out, std::size_t row) const {
        if (digest.count == 0) return out.set_null(row);
        Arena arena;
        const Digest compact = digest.compacted(arena);
        const auto at = [&](std::size_t i) {
            return answer == Answer::kPercentile ? compact.quantile(parameter(i))
                                                 : compact.rank_of(parameter(i));
        };
        if (answer == Answer::kDigest) return out.set(row, digest_value(compact).datum());
        if (answer >= Answer::kSum) {
            const std::optional<double> result =
                trimmed_answer<answer>(compact, parameter(0), parameter(1));
            return result ? out.set(row, Datum::of(*result)) : out.set_null(row);
        }
        if (out.physical() != Physical::kBytes) return out.set(row, Datum::of(at(0)));
        ArrayBuilder results(type_oid::kFloat8);
        for (std::size_t i = 0; i < parameter_bytes / sizeof(double); ++i)
            results.add(Datum::of(at(i)));
        out.set_value(row, results.to_value(out.type()));
    }

    template <class Archive>
    void fields(Archive& archive) {
        std::string bytes;
        if (digest.count > 0) digest.encode(bytes);
        archive(bytes);
        archive.bytes(parameters, parameter_bytes);
        if constexpr (Archive::kReads) {
            if (bytes.empty()) return;
            const Result<Digest> read = Digest::decode(bytes, archive.arena());
            if (!read.ok()) return archive.fail();
            digest = *read;
        }
    }
};

Result<Value> finished(Digest& digest, const Value& compacts) {
    if (digest.count == 0) return Value::null({type_oid::kBytea});
    if (compacts.is_null() || compacts.as<bool>()) digest.compact();
    return digest_value(digest);
}

Result<Value> add_to_digest(EvalContext&, std::span<const Value> arguments) {
    if (arguments[1].is_null()) return arguments[0];
    Arena arena;
    Digest digest;
    if (!arguments[0].is_null())
        digest = TRY(Digest::decode(arguments[0].as<Bytes>(), arena));
    else if (!arguments[2].is_null())
        TRY(digest.start(arguments[2].as<std::int32_t>()));
    else
        return Error(SqlState::kInvalidParameterValue,
                     "compression value not supplied, but t-digest is NULL");
    for (WorkCounter work; const double value : TRY(numbers_of(arguments[1]))) {
        work.add(64);
        TRY(digest.add({value, 1}, arena));
    }
    return finished(digest, arguments[3]);
}

Result<Value> unite_digests(EvalContext&, std::span<const Value> arguments) {
    if (arguments[0].is_null() || arguments[1].is_null()) return arguments[arguments[0].is_null()];
    Arena arena;
    Digest digest = TRY(Digest::decode(arguments[0].as<Bytes>(), arena));
    TRY(digest.merge(TRY(Digest::decode(arguments[1].as<Bytes>(), arena)), arena));
    return finished(digest, arguments[2]);
}

Result<std::int64_t> digest_count(Bytes value) {
    Arena arena;
    return TRY(Digest::decode(value, arena)).count;
}

template <Answer answer>
Result<std::optional<double>> trim_digest(Bytes value, double low, double high) {
    TRY(check_trimming(low, high));
    Arena arena;
    Digest digest = TRY(Digest::decode(value, arena));
    std::ranges::sort(digest.centroids(), {}, &Centroid::mean);
    return trimmed_answer<answer>(digest, low, high);
}

Status digest_json(Bytes value, std::string& out) {
    Arena arena;
    const Digest digest = TRY(Digest::decode(value, arena));
    std::string means, counts;
    for (const Centroid& centroid : digest.centroids()) {
        means += fmt::format("{}{:g}", means.empty() ? "" : ", ", centroid.mean);
        counts += fmt::format("{}{}", counts.empty() ? "" : ", ", centroid.count);
    }
    out += fmt::format(
        R"({{"flags": 1, "count": {}, "compression": {}, "centroids": {}, "mean": [{}], "count": [{}]}})",
        digest.count, digest.compression, digest.size, means, counts);
    return {};
}

Status digest_array(Bytes value, std::string& out) {
    Arena arena;
    const Digest digest = TRY(Digest::decode(value, arena));
    ArrayBuilder array(type_oid::kFloat8);
    const auto add = [&](auto... numbers) {
        (array.add(Datum::of(static_cast<double>(numbers))), ...);
    };
    add(1, digest.count, digest.compression, digest.size);
    for (const Centroid& centroid : digest.centroids()) add(centroid.mean, centroid.count);
    array.finish(out);
    return {};
}

}  // namespace
}  // namespace tdigest

BuiltInExtension tdigest_extension() {
    using tdigest::Answer, tdigest::DigestState;
    BuiltInExtension extension{"tdigest", "1.4.0", "approximate percentiles and trimmed means"};
    extension.types = {{"tdigest", tdigest::describe_digest}};
    std::vector<NativeFunction>& functions = extension.functions = {
        {"tdigest_count(tdigest) -> int8", vectorise<tdigest::digest_count>},
        {"tdigest_send(tdigest) -> bytea", send_kernel},
        {"tdigest_json(tdigest) -> json", vectorise<tdigest::digest_json>},
        {"tdigest_double_array(tdigest) -> float8[]", vectorise<tdigest::digest_array>},
        {"tdigest_digest_sum(p_digest tdigest, p_low float8 = 0.0, p_high float8 = 1.0) -> float8",
         vectorise<tdigest::trim_digest<Answer::kSum>>},
        {"tdigest_digest_avg(p_digest tdigest, p_low float8 = 0.0, p_high float8 = 1.0) -> float8",
         vectorise<tdigest::trim_digest<Answer::kAverage>>},
        {"tdigest_union(p_digest1 tdigest, p_digest2 tdigest, p_compact bool = true) -> tdigest",
         by_row<tdigest::unite_digests, Nulls::kCalled>,
         {},
         NativeFunction::kCalledOnNull},
    };
    for (const std::string_view added : {"p_element float8", "p_elements float8[]"})
        functions.push_back({fmt::format("tdigest_add(p_digest tdigest, {}, p_compression int4 = "
                                         "NULL, p_compact bool = true) -> tdigest",
                                         added),
                             by_row<tdigest::add_to_digest, Nulls::kCalled>,
                             {},
                             NativeFunction::kCalledOnNull});
    for (const std::string_view input : {"tdigest", "float8, int4", "float8, int8, int4"}) {
        functions.push_back(native_aggregate<DigestState<Answer::kDigest>>(
            fmt::format("tdigest({}) -> tdigest", input)));
        functions.push_back(native_aggregate<DigestState<Answer::kSum>>(
            fmt::format("tdigest_sum({}, float8, float8) -> float8", input)));
        functions.push_back(native_aggregate<DigestState<Answer::kAverage>>(
            fmt::format("tdigest_avg({}, float8, float8) -> float8", input)));
        for (const std::string_view type : {"float8", "float8[]"}) {
            functions.push_back(native_aggregate<DigestState<Answer::kPercentile>>(
                fmt::format("tdigest_percentile({0}, {1}) -> {1}", input, type)));
            functions.push_back(native_aggregate<DigestState<Answer::kRank>>(
                fmt::format("tdigest_percentile_of({0}, {1}) -> {1}", input, type)));
        }
    }
    extension.script = R"(
        CREATE CAST (tdigest AS json) WITH FUNCTION tdigest_json(tdigest) AS ASSIGNMENT;
        CREATE CAST (tdigest AS float8[]) WITH FUNCTION tdigest_double_array(tdigest) AS ASSIGNMENT;)";
    return extension;
}

}  // namespace aerolith
