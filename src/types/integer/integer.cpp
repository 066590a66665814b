#include "types/integer/integer.h"

#include "common/number_spelling.h"
#include "types/behaviours.h"

namespace aerolith {
namespace {

template <class T>
struct IntegerType {
    static Result<Datum> parse(std::string_view text, std::int32_t, const FormatSettings&,
                               std::string&) {
        Result<T> value = parse_integer<T>(text);
        if (value.ok()) [[likely]]
            return Datum::of(*value);
        const std::optional<std::string> plain = plain_decimal(trim_spaces(text));
        if (!plain) return value.take_error();
        const Result<T> respelled = parse_integer<T>(*plain);
        if (respelled.ok()) return Datum::of(*respelled);
        return respelled.error().state() == SqlState::kNumericValueOutOfRange
                   ? integer_text_out_of_range<T>(text)
                   : value.take_error();
    }
    static void print(Datum value, const FormatSettings&, std::string& out) {
        print_integer(value.as<T>(), out);
    }
    static Result<Datum> receive(std::string_view wire, std::int32_t, std::string&) {
        return Datum::of(TRY(receive_integer<T>(wire)));
    }
    static void send(Datum value, std::string& out) { append_big(out, value.as<T>()); }
    /// Equal integers of different widths have the same hash.
    static std::uint64_t hash(Datum value) {
        return hash_integer(static_cast<std::uint64_t>(static_cast<std::int64_t>(value.as<T>())));
    }
    static void encode_key(Datum value, std::string& out) { append_signed_key(value.as<T>(), out); }

    static void describe(TypeInfo& type) {
        type.physical = physical_of<T>();
        type.parse = parse;
        type.print = print;
        type.receive = receive;
        type.send = send;
        type.compare = compare_scalars<T>;
        type.hash = hash;
        type.encode_key = encode_key;
    }
};

}  // namespace

void describe_int2(TypeInfo& type) {
    IntegerType<std::int16_t>::describe(type);
}
void describe_int4(TypeInfo& type) {
    IntegerType<std::int32_t>::describe(type);
}
void describe_int8(TypeInfo& type) {
    IntegerType<std::int64_t>::describe(type);
}

}  // namespace aerolith
